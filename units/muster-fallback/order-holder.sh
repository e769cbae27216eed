# Keeps the requested units from starting until all of them have their jobs.
#
# Each unit gets a transaction of its own. If the first unit pulls in the third, that one would not wait for the second.
# It could also have finished before its own request, and run twice.

# Sets `pulled_in_by_others` to the inactive units that these pull in, and `units_to_hold` to all that the requests would start.
# Sets `orders_to_restore` to the result of `lost_orders` for these requests.
# What a daemon pulls in waits for muster-unpark.service, as src/start/gate/parking/order-drop-ins.ts explains.
find_units_to_hold() { # UNITS
  other_units=$(without "$daemons" "$1")
  dependencies=$(units_in "$other_units" Wants,Requires,BindsTo | grep -vxE "$own_units")
  pulled_in_by_others=$(those_not_active "$(without "$daemons" "$dependencies")")
  starting_too=$(requested_with "$pulled_in_by_others")
  starting_with_daemons=$(without "$daemons" "$(requested_with "$(only "$daemons" "$1")")")
  all_dependencies="$starting_too $starting_with_daemons"
  orders_to_restore=$(lost_orders "$all_dependencies" "$1 $all_dependencies")
  awaited_units=$(printf '%s\n' "$orders_to_restore" | sed 's/ .*//')
  units_to_hold=$(without '' "$other_units $(without_devices "$starting_too $awaited_units")")
}

# systemd cannot delay a device, and warns of such an order.
without_devices() { # UNITS
  printf '%s\n' "$1" | tr ' ' '\n' | grep -v '\.device$'
}

while_jobs_are_held() { # COMMAND...
  # The time makes the name new, because systemd would not read the file of a loaded unit again.
  read_uptime
  order_holder=muster-look-at-requests-$$-$now.service
  start_order_holder
  "$@"
  held_status=$?
  with_retries stop_alone "$order_holder"
  rm -f "$runtime_units/$order_holder"
  return "$held_status"
}

# The start of the units matters more than their order, so the requests also follow a full /run or a refusal.
start_order_holder() {
  replace_file "$runtime_units/$order_holder" "$(order_holder_text)" 2>/dev/null || return 0
  with_retries systemctl start --no-block --job-mode=fail -- "$order_holder" || return 0
  restore_lost_orders "$order_holder" "$orders_to_restore"
}

# The holder ends by itself if this script dies or hangs. src/system/systemd/dbus/order-holders.ts has those of muster.
order_holder_text() {
  printf '%s\n' '[Unit]' 'Description=Wait for the requests of the parked units (muster)' "Before=$units_to_hold" \
    DefaultDependencies=no Conflicts=shutdown.target IgnoreOnIsolate=yes CollectMode=inactive-or-failed \
    '[Service]' Type=oneshot TimeoutStartSec=2min Environment=PATH=/usr/sbin:/usr/bin:/sbin:/bin \
    "ExecStart=-/bin/sh -c 'while [ -d /proc/$$ ]; do sleep 1; done'" "ExecStopPost=-/bin/rm -f $runtime_units/$order_holder"
}
