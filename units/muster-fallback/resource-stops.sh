# Keeps muster's own orders from blocking the stop of a resource.
#
# systemd runs no start or reload of a unit while another unit of its order has a stop job. So a resource that reloads such
# a unit would wait for pacemaker's stop, which waits for that resource, and the failed stop would get the node fenced.

# Only this folder of /run overrides the drop-ins in /etc.
overrides=$root/run/systemd/system.control

# pacemaker stops only once this has ended, so a transient unit follows that stop.
before_stop() {
  has_own_orders || [ -e "$root/etc/systemd/system/muster-stop-order.target.d/60-muster.conf" ] || return 0
  read_jobs && [ -n "$cluster_job" ] || return 0
  # The stop of an unused daemon reaches this unit too, but the running daemon still needs it.
  if cluster_is is_active_without_job; then
    with_retries systemctl start --no-block muster-stop-order.service
    return
  fi
  has_own_orders || return 0
  with_retries systemd-run --quiet --no-block --collect --unit="muster-look-stop-$$" \
    --description='Requests of resources that stop (muster)' \
    --property=DefaultDependencies=no --property=IgnoreOnIsolate=yes --property=SyslogIdentifier=muster-stop-order \
    --property=UnsetEnvironment=POSIXLY_CORRECT --setenv="PATH=$PATH" \
    --property="ExecStopPost=/bin/sh $0 restore-orders" \
    /bin/sh "$0" follow-stop "$cluster_job" "$(jobs_that_keep_order)"
}

is_active_without_job() { # UNIT
  ! has_job "$1" && is_active "$1"
}

has_own_orders() {
  grep -qs '^Before=' "$root/etc/systemd/system/$gate.d/60-muster.conf" "$overrides/$gate.d/60-muster.conf" || [ -n "$(boot_orders)" ]
}

boot_orders() {
  find "$runtime_units" -name 71-muster.conf 2>/dev/null
}

read_jobs() {
  job_list=$(with_retries systemctl list-jobs --no-legend --full) || return
  cluster_job=$(printf '%s\n' "$job_list" | while read -r id unit type _; do
    if has_word "$cluster" "$unit" && is_stopping "$unit" "$type"; then echo "$id" && break; fi
  done)
}

# A start can replace the job of a stop that is under way.
is_stopping() { # UNIT JOB_TYPE
  has_word 'stop restart' "$2" || [ "$(property "$1" ActiveState)" = deactivating ]
}

# No resource has requested the jobs that came with pacemaker's own. But a stop brings only other stops.
jobs_that_keep_order() {
  stop_id=$(printf '%s\n' "$job_list" | while read -r id unit type _; do
    if has_word "$cluster" "$unit" && [ "$type" = stop ]; then echo "$id" && break; fi
  done)
  printf '%s\n' "$job_list" | while read -r id _ type _; do
    if [ -z "$stop_id" ] || [ "$type" = stop ] || [ "$id" -lt "$stop_id" ]; then printf '%s ' "$id"; fi
  done
}

follow_stop() { # CLUSTER_JOB EARLIER_JOBS
  followed_job=$1 earlier_jobs=$2 needs_reload=''
  while sleep 1; do
    read_jobs || continue
    [ -n "$cluster_job" ] || return 0
    [ "$cluster_job" = "$followed_job" ] || followed_job=$cluster_job earlier_jobs=$(jobs_that_keep_order)
    for request in $(waiting_requests); do unblock "$request"; done
    if [ -n "$needs_reload" ] && systemctl daemon-reload; then needs_reload=; fi
  done
}

waiting_requests() {
  printf '%s\n' "$job_list" | while read -r id _ type job_state _; do
    [ "$job_state" = waiting ] || continue
    if [ "$type" = reload ] || ! has_word "$earlier_jobs" "$id"; then echo "$id"; fi
  done
}

unblock() { # JOB_ID
  # shellcheck disable=SC2046
  set -- $(printf '%s\n' "$job_list" | grep "^ *$1 ")
  id=$1 unit=$2 type=$3
  drop_ins=$(orders_that_delay "$unit" "$type")
  [ -n "$drop_ins" ] || return 0
  # At shutdown, muster's order has stopped the unit first. Its reload would wait for basic.target, only to fail.
  if [ "$type" = reload ] && has_word 'inactive failed' "$(property "$unit" ActiveState)"; then
    with_retries systemctl cancel "$id"
    return
  fi
  for drop_in in $drop_ins; do mask_drop_in "$drop_in"; done
}

orders_that_delay() { # UNIT JOB_TYPE
  if has_word "$daemons" "$1" || printf '%s\n' "$1" | grep -qxE "$never_listed"; then return 0; fi
  own_drop_ins=$(units_in "$1" DropInPaths)
  printf '%s\n' "$own_drop_ins" | grep '/71-muster\.conf$'
  # The other files put this unit last, so its stop comes first.
  [ "$2" != stop ] || return 0
  printf '%s\n' "$own_drop_ins" | grep '/60-muster\.conf$'
  for order in $(boot_orders); do
    if has_word "$(sed -n 's/^Before=//p' "$order")" "$1"; then printf '%s\n' "$order"; fi
  done
}

mask_drop_in() { # PATH
  mask=$overrides/${1#*/systemd/system*/}
  [ ! -L "$mask" ] || return 0
  mkdir -p "${mask%/*}" && ln -sf /dev/null "$mask" || return
  echo "<5>The order in $1 is off until pacemaker has stopped, because it delays a request that a resource may wait for."
  needs_reload=yes
}

# systemd runs this even after a kill of `follow_stop`.
restore_orders() {
  masks=$(find "$overrides" -type l \( -name 60-muster.conf -o -name 71-muster.conf \) 2>/dev/null)
  [ -n "$masks" ] || return 0
  # shellcheck disable=SC2086
  rm -f $masks
  with_retries systemctl daemon-reload
}
