# Orders a unit after its requirement if a reached target no longer does. src/start/gate/lost-orders.ts explains why.

# Each requirement costs a search, and the requests must still fit into the two minutes of muster-unpark.service.
search_limit=30

# Prints `REQUIREMENT UNIT...` for the units that have waited for that requirement at boot, and would now start beside it.
lost_orders() { # DEPENDENCIES ALL_STARTING_UNITS
  all_starting=$2
  read_uptime
  search_ends_at=$((now + search_limit * 100))
  # corosync requires sbd without an order on purpose.
  to_await=$(without 'sbd.service sbd_remote.service' "$1")
  direct_requirers=$(only "$2" "$(units_in "$to_await" RequiredBy,BoundBy)")
  unordered=$(without '' "$(unordered_requirements "$to_await" "$direct_requirers")")
  [ -n "$unordered" ] || return 0
  # corosync may be waiting, so one search for all requirements first rules most units out.
  to_await=$(only "$to_await" "$(requirements_of "$unordered")")
  candidates=$(only "$(ordered_at_boot_after "$to_await")" "$(requirers_of "$unordered")")
  for requirement in $(only "$to_await" "$(requirements_of "$candidates")"); do
    has_time_to_search || break
    print_lost_order "$requirement" "$(only "$candidates" "$(requirers_of "$requirement")")"
  done
}

has_time_to_search() {
  read_uptime
  [ "$now" -lt "$search_ends_at" ]
}

print_lost_order() { # REQUIREMENT REQUIRERS
  without_own_order=$(without "$1 $(units_in "$1" Before)" "$2")
  [ -n "$without_own_order" ] || return 0
  having_waited=$(only "$(ordered_at_boot_after "$1")" "$without_own_order")
  [ -n "$having_waited" ] || return 0
  # systemd would refuse the request for an ordering cycle.
  ahead=$(reach_among "$all_starting $daemons $(queued_units)" "$1" After)
  to_order=$(without "$ahead" "$having_waited")
  [ -z "$to_order" ] || printf '%s\n' "$1 $to_order"
}

# Prints those of the dependencies that one of the units requires without an order of its own.
unordered_requirements() { # DEPENDENCIES UNITS
  show_each Requires,BindsTo,After "$2" | sed 's/"//g; s/\\\\/\\/g' | while read -r _ facts; do
    required='' ordered_after=''
    for fact in $facts; do
      case $fact in *=*) setting=${fact%%=*} fact=${fact#*=} ;; esac
      if [ "$setting" = After ]; then ordered_after="$ordered_after $fact"; else required="$required $fact"; fi
    done
    for earlier_unit in $required; do
      if ! has_word "$ordered_after" "$earlier_unit" && has_word "$1" "$earlier_unit"; then printf '%s\n' "$earlier_unit"; fi
    done
  done
}

requirements_of() { # UNITS
  reach_among "$all_starting" "$1" Requires,BindsTo
}

requirers_of() { # UNITS
  reach_among "$all_starting" "$1" RequiredBy,BoundBy
}

# Unlike `reach`, this also enters a daemon.
reach_among() { # ALLOWED_UNITS UNITS PROPERTIES
  found=$2 level=$2
  while [ -n "$level" ]; do
    level=$(without "$found" "$(only "$1" "$(units_in "$level" "$3")")")
    found="$found $level"
  done
  printf '%s\n' "$found"
}

# Follows the orders that an enabled node has too. Only a unit that this boot has started has passed an order on.
ordered_at_boot_after() { # UNITS
  passing_on=$1 level=$1 reached=''
  while [ -n "$level" ] && has_time_to_search; do
    level=$(without "$reached" "$(units_in "$level" Before | grep -vxE "$own_units")")
    level=$(without "$(those_after_only_by_muster "$passing_on" "$level")" "$level")
    reached="$reached $level"
    level=$(those_started "$level")
    passing_on="$passing_on $level"
  done
  printf '%s\n' "$reached"
}

those_started() { # UNITS
  show_each ActiveState,ConditionTimestampMonotonic "$1" | sed -nE '/=(active|[1-9])/ s/ .*//p'
}

# Each order is the job of a target, which waits for the holder until the other jobs are queued. Its file stays, because
# a reload would otherwise drop the order.
restore_lost_orders() { # HOLDER ORDERS
  [ -n "$2" ] || return 0
  order_count=0
  printf '%s\n' "$2" | while read -r earlier_unit later_units; do
    order_target=${1%.service}-$((order_count += 1)).target
    replace_file "$runtime_units/$order_target" "$(order_target_text "$1" "$earlier_unit" "$later_units")" 2>/dev/null || continue
    with_retries systemctl start --no-block --job-mode=fail -- "$order_target"
  done
}

order_target_text() { # HOLDER EARLIER_UNIT LATER_UNITS
  printf '%s\n' '[Unit]' "Description=Wait for the start of $2 (muster)" "After=$1 $2" "Before=$3" \
    DefaultDependencies=no StopWhenUnneeded=yes IgnoreOnIsolate=yes
}
