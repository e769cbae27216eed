# Parks the jobs behind the gate, and opens it.

# Parks what still stands behind the gate. If muster has listed nothing, the units with these roles keep their jobs,
# because a new request could start a dependency that somebody has stopped.
park_gated_jobs() { # [ROLES]
  may_park || return 0
  mkdir -p "$folder"
  gated=$(units_in "$gate" Before | grep -v '\.target$')
  start_daemon_markers
  if [ -e "$parked" ]; then unparked_roles=beyond; else unparked_roles="beyond ${1:-}"; fi
  if [ ! -e "$folder/boot-waits.$boot" ]; then
    was_requested=$(property muster-requested.target ActiveState)
    prepare_parking
    may_park && ! has_new_request || return 0
  fi
  park_stopped_jobs
  park_listed
  park_the_rest
  park_stopped_jobs
}

# Once the daemons have no job, only their markers show that a stop was meant for an unused daemon. muster may not have run yet.
start_daemon_markers() {
  start_stop_markers "$(with_stopped_marker "$(only "$(with_waiting_start)" "$daemons")")"
}

# The request is tested last, because a stop of the daemons would cancel it.
may_park() {
  has_job "$gate" && ! is_in_cluster && ! does_request_win
}

# A timer may have sent a request that comes before muster listens, unless it follows somebody's stop.
does_request_win() {
  if [ -e "$folder/boot-waits.$boot" ]; then
    is_active muster-requested.target
  elif has_stop_job muster-waiting.target; then
    # That job waits for the stop of a muster that hangs.
    is_requested_and_not_held
  else
    is_stopped muster-waiting.target && is_active muster-requested.target
  fi
}

# The marks of a hold may be on a slow disk. So this reads them only if there is a request, and then asks for that again.
is_requested_and_not_held() {
  is_active muster-requested.target || return 1
  [ -z "$(why_held)" ] || return 1
  is_active muster-requested.target
}

has_new_request() {
  [ "$was_requested" = inactive ] && is_active muster-requested.target
}

# Takes the listed jobs, the last one first, because a job runs as soon as the one before it is gone.
park_listed() {
  last_first='' lines=''
  [ -e "$parked" ] || return 0
  waiting=$(with_waiting_start)
  while read -r unit words; do
    if has_word "$waiting" "$unit" && ! has_word "$unparked_roles" "${words%% *}"; then
      words=${words% queued}
      if ! has_word "$words" own && ! has_word "$words" watched && start_stop_markers "$unit"; then words="$words watched"; fi
      is_left_for_later "$unit" "$words" || last_first="$unit $last_first"
    fi
    lines="$lines$unit $words
"
  done <"$parked"
  append_to_record "$folder/parking.$boot" "$(only "$(printf %s "$lines" | sed -n 's/ .* watched$//p')" "$last_first")"
  printf %s "$lines" | save_list
  [ -n "$last_first" ] || return 0
  remove_jobs "$last_first" "$gated"
  settle_stops_during_parking
}

# A unit that refuses its stop would start if the same command went on to take the jobs before it.
remove_jobs() { # UNITS_LAST_FIRST [UNITS_AT_GATE]
  refusing_stop=$(show_each RefuseManualStop "$(without "${2:-}" "$1")" | sed -n 's/ .*=yes$//p')
  batch=
  for queued_unit in $1; do
    if has_word "$refusing_stop" "$queued_unit"; then
      stop_queued "$batch"
      batch=
      cancel_refusing "$queued_unit"
    else
      batch="$batch $queued_unit"
    fi
  done
  stop_queued "$batch"
}

# A retry leaves out the units that no longer wait, because somebody may have started them meanwhile.
stop_queued() { # UNITS
  to_stop=$1
  for stops_left in 2 1 0; do
    stop_alone "$to_stop"
    stop_status=$?
    may_retry "$stop_status" "$stops_left" || return "$stop_status"
    to_stop=$(only "$(with_waiting_start)" "$to_stop")
  done
}

# The services that the cluster may need go after the daemons. muster takes no stop for a request that follows that of a required unit.
is_left_for_later() { # UNIT WORDS
  if has_word "$daemons" "$1"; then return 0; fi
  has_word "$2" own && ! has_word "$2" watched && has_word "$gated" "$1"
}

# Takes the jobs right behind the gate and those that need them, and adds them to the list if it lacks them.
park_the_rest() {
  queued=$(queued_units)
  listed=$(cat "$parked" 2>/dev/null)
  # A service before the daemons may have passed the gate already, and a stop would kill it.
  held_back=$(without "$(without "$daemons" "$(with_start_job running)")" "$gated")
  stop_gated "$(show_each ActiveState,Job "$held_back" | sed -nE '/=active( |$)/d; /Job=[1-9]/ s/ .*//p')"
  for unit in $(printf '%s\n' "$queued" | grep -vxE "$never_listed"); do
    if has_word "$listed" "$unit" || has_job "$unit" || [ "$(property "$unit" ActiveState)" != inactive ]; then continue; fi
    if [ "$unit" != corosync-qdevice.service ] && has_word "$gated" "$unit"; then
      add_to_list "$unit" own
    # systemd forgets a transient unit that has run, such as that of a check.
    elif has_not_run "$unit" && [ "$(property "$unit" LoadState)" != not-found ]; then
      add_to_list "$unit" needs
    fi
  done
  true >"$folder/unpark"
}

# No stop here may reach muster-waiting.target, because it would hide a request to stop the cluster in the same moment.
stop_gated() { # UNITS
  [ -n "$1" ] || return 0
  gated_daemons=$(only "$daemons" "$1")
  needing=$(only "$(with_waiting_start)" "$(without "$1 $listed" "$(units_in "$1" "$passes_stop_to")")")
  # An ordinary stop also takes the jobs of all units that need the stopped one, so no daemon may be among those.
  above=$(without "$(reach "$gated_daemons" "$gets_stop_from")" "$needing")
  was_requested=$(property muster-requested.target ActiveState)
  may_park || return 0
  # shellcheck disable=SC2086
  [ -z "$above" ] || with_retries systemctl stop --no-block -- $above 2>/dev/null || cancel_refusing "$above"
  rest=$(without "$above" "$needing $gated_daemons $1")
  stop_queued "$rest" || cancel_refusing "$rest"
  with_retries repeat_new_request "$gated_daemons"
}

# The stops of parking may have cancelled a request that has come just then.
repeat_new_request() { # DAEMONS
  has_new_request || return 0
  # shellcheck disable=SC2086
  systemctl start --no-block -- $1
}

# Some units refuse a stop, as sbd does. A cancelled job fails those that require it, so they must be gone by now.
cancel_refusing() { # UNITS
  for refusing_job in $(show_each Job,RefuseManualStop "$1" | sed -n '/=yes/ s/.* Job=\([1-9][0-9]*\).*/\1/p'); do
    with_retries systemctl cancel "$refusing_job"
  done
}

add_to_list() { # UNIT ROLE
  [ -z "$(those_enabled "$1")" ] || set -- "$@" enabled
  append_to_record "$parked" "$*"
}

# A job may also have left the queue because it has run meanwhile.
has_not_run() { # UNIT
  tried_at=$(property "$1" ConditionTimestampMonotonic) && ! is_in_this_boot "$tried_at"
}

# The stop of the target tells `gate_ended` that this is meant.
open_gate() {
  with_retries systemctl stop --no-block --job-mode=ignore-dependencies muster-boot.target "$gate" 2>/dev/null
}

# Fails if somebody has stopped the cluster meanwhile.
let_through() {
  request_all
  if ! is_decision_in_force; then
    leave_down follows
    return 1
  fi
  # corosync waits for the rejoin guard, whose own mount may never come.
  if has_job var-lib-muster.mount; then stop_alone muster-guard.service; fi
  open_gate
  return 0
}

# The units that have lost their job stay on the list for the next start of pacemaker.
let_remaining_jobs_through() {
  park_stopped_jobs
  [ ! -e "$parked" ] || true >"$folder/unpark"
  open_gate
}

# The cluster stays down. The units with these roles start, as they do on a disabled node. They stay on the list,
# because they may fail without the cluster.
leave_down() { # ROLES
  stop_before_decision=
  park_gated_jobs 'follows wants'
  open_gate
  [ -e "$parked" ] || return 0
  park_stopped_jobs
  wanting_cluster=$(listed_with 'wants( .*)?')
  start_pending "($1)( late)?( enabled)?( watched)?"
  wanting_cluster=
  mark_queued "($1)( late)?"
}

# `systemctl stop 'muster*'` stops the target too, but it also leaves a job for the fallback, which stops after the gate.
was_opened_on_purpose() {
  ! is_active muster-boot.target || return 1
  # The stops of a pattern come one after the other, so that job may still be to come.
  wait_until 2 is_end_of_gate_clear
  ! has_job muster-fallback.service
}

is_end_of_gate_clear() {
  if is_in_cluster || ! cluster_is has_job; then return 0; fi
  has_job muster-fallback.service || ! is_active muster-fallback.service || is_active muster-requested.target
}

# A gate that is ending either parks the jobs or lets them run. A later poll shows which.
is_gate_ending() {
  [ "$(property "$gate" ActiveState)" = deactivating ]
}

gate_ended() {
  # A restart keeps the gate's job, so the jobs behind it go on waiting.
  case $(job_of "$gate") in 'restart '*) return 0 ;; esac
  if was_opened_on_purpose; then return 0; fi
  # A fallback that cannot run would never start the parked jobs.
  case $(property muster-fallback.service Result) in exit-code | resources) return 0 ;; esac
  # systemd 239 calls a shutdown `starting` if the boot has not ended.
  if [ "$(systemctl is-system-running)" = stopping ] || has_job shutdown.target; then return 0; fi
  find_parked_list || return
  # After a stop of all units of muster, nobody is left to start the units that do not need the cluster.
  if is_active muster-boot.target; then park_gated_jobs; else park_gated_jobs 'follows wants'; fi
}
