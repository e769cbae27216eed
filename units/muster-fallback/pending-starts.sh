# Decides which waiting units still have to start, and requests them. src/start/gate/parking/pending-starts.ts has the same rules.

# Prints the units that are parked, have lost their job, or have failed without the cluster. Fails if systemd is silent.
find_pending_starts() { # LINES
  described=$(show_each "$fact_names" "$(printf '%s\n' "$1" | sed 's/ .*//')") || return
  printf '%s\n' "$1" | {
    # A here-document would need a writable /tmp in bash, so the arguments hold the facts, one line each.
    blanks=$IFS IFS=$newline
    # shellcheck disable=SC2086
    set -- $described
    IFS=$blanks
    while read -r unit words; do
      read_facts "$1" && shift
      if needs_start "$unit" "$words"; then printf '%s\n' "$unit"; fi
    done
  }
}

# This and the next functions judge the unit of the last `read_facts`.
needs_start() { # UNIT WORDS
  [ -z "$job_id" ] && [ "$load_state" != masked ] || return 1
  if has_word "$2" enabled && [ "$file_state" = disabled ]; then return 1; fi
  if has_failed; then
    ! has_tried_with_cluster "$@"
    return
  fi
  [ "$active_state" = inactive ] || return 1
  if ! has_word "$2" queued; then
    ! is_finished_oneshot
    return
  fi
  if is_in_this_boot "$inactive_exit"; then return 1; fi
  # systemd forgets that a unit has run if no other unit pulls it in.
  [ -n "$(property "$1" WantedBy,RequiredBy,BoundBy,UpheldBy,TriggeredBy)" ] && ! has_tried_with_cluster "$@"
}

# `systemctl reset-failed` makes a failed unit inactive, but by a later change of state.
has_failed() {
  [ "$active_state" != failed ] || return 0
  [ "$active_state" = inactive ] && [ "$inactive_enter" != 0 ] && [ "$state_change" -gt "$inactive_enter" ]
}

is_finished_oneshot() {
  [ "$service_type" = oneshot ] && [ "$active_state" = inactive ] || return 1
  [ "$active_enter" = 0 ] && ! has_failed && is_in_this_boot "$inactive_enter"
}

those_finished_oneshots() { # UNITS
  show_each "$fact_names" "$1" | while read -r described_unit; do
    read_facts "$described_unit"
    if is_finished_oneshot; then printf '%s\n' "${described_unit%% *}"; fi
  done
}

has_tried_with_cluster() { # UNIT WORDS
  [ "$condition_at" != 0 ] || return 1
  for awaited in $(awaited_daemons "$@"); do
    if is_active "$awaited" && [ "$condition_at" -ge "$(property "$awaited" ActiveEnterTimestampMonotonic)" ]; then return 0; fi
    if ! has_word "$2" queued || has_word "$2" own || has_word "$daemons" "$1"; then continue; fi
    first_start=$(first_start_of "$awaited")
    if is_in_this_boot "${first_start:-0}" && [ "$condition_at" -ge "$first_start" ]; then return 0; fi
  done
  return 1
}

# src/start/gate/parking/tried-with-cluster.ts explains the record.
record_first_start() {
  has_cluster_started || write_record "$folder/first-start.$boot" "$(show_each ActiveEnterTimestampMonotonic "$daemons" | sed 's/ .*=/ /')"
}

first_start_of() { # DAEMON
  sed -n "s/^$1 //p" "$folder/first-start.$boot" 2>/dev/null
}

has_cluster_started() {
  for started_daemon in $cluster; do
    first_start=$(first_start_of "$started_daemon")
    if is_in_this_boot "${first_start:-0}"; then return 0; fi
  done
  return 1
}

# A failed pacemaker is ordered after corosync too, but it must get its start, or corosync would vote alone.
awaited_daemons() { # UNIT WORDS
  after=$(property "$1" After)
  if has_word "$2" own || has_word "$daemons" "$1" || has_word "$after" pacemaker.service; then after=; fi
  if has_word "$after" corosync.service; then echo corosync.service; else echo "$cluster"; fi
}

start_pending() { # PATTERN
  start_pending_units "$(listed_with "($1)")"
}

# src/start/gate/parking/triggers.ts lists these units. They come first, because a socket refuses to start after its service.
restart_failed_sockets() {
  sockets=$(grep -s '\.socket beyond' "$parked") || return 0
  start_pending_units "$(find_pending_starts "$sockets")"
}

# Requests these units in the order of the list. Sets `stopped`, and `unstarted` for `mark_before_request`.
start_pending_units() { # UNITS
  stopped=
  due=$(lines_of "$1")
  [ -n "$due" ] || return 0
  ignore_verify_jobs
  find_stops
  # This comes last, so that a silent systemd is not taken for one that knows of no stop.
  units=$(find_pending_starts "$due")
  was_silent=$? ignored_jobs=
  [ "$was_silent" = 0 ] || return 1
  units=$(without "$stopped" "$units")
  [ -n "$units" ] || return 0
  printf 'requesting the parked units: %s\n' "$units"
  unstarted=$(show_each InactiveExitTimestampMonotonic "$units" | sed -n 's/ .*=0$//p')
  # A unit that has failed again and again would be refused for its start limit, and that fails its trigger too.
  triggered=$(units_in "$(printf %s "$units" | tr ' ' '\n' | grep -E '\.(socket|path|automount)$')" Triggers)
  # shellcheck disable=SC2086
  with_retries systemctl reset-failed -- $units $triggered 2>/dev/null
  while_oneshots_are_skipped while_manual_start_is_allowed start_units "$units"
}

start_units() { # UNITS
  # On a busy node, the questions since `find_stops` take long enough for another stop.
  for _ in 1 2 3 4 5; do
    [ "$(stop_times)" != "$known_stops" ] || break
    find_stops
  done
  # A run of muster may have requested the same units meanwhile.
  set -- "$(without "$stopped $(those_finished_oneshots "$1")" "$1")"
  [ -n "$1" ] || return 0
  # Without other services, the list lacks the units that pacemaker pulls in.
  # So the daemons go first, because a listed unit waits only for a unit that has a job.
  has_other_services || set -- "$(without '' "$(only "$1" "$daemons") $1")"
  [ -n "$follows_start" ] || stop_overruled_units "$(only "$1" "$daemons")"
  stop_units_overruled_by_services "$(without "$daemons" "$(only "$indispensable" "$1")")"
  find_stopped_wants "$(only "$1" "$daemons")"
  alone="$pulling $wanting_cluster"
  if ! may_request; then
    stopped="$stopped $1"
    return 1
  fi
  mark_before_request "$1"
  if [ "$(without "$alone" "$1")" = "$1" ]; then
    request_start fail "$1"
  else
    request_one_by_one "$1"
  fi
}

request_one_by_one() { # UNITS
  all_requested=$1 refused=0
  # shellcheck disable=SC2086
  set -- $1
  while [ $# -gt 0 ]; do
    job_mode=fail
    if has_word "$alone" "$1"; then job_mode=$(has_requirements "$1" "$all_requested" && echo ignore-requirements); fi
    if ! may_request; then
      keep_parked "$*"
      return 1
    fi
    [ -z "$job_mode" ] || request_start "$job_mode" "$1" || refused=1
    shift
  done
  return "$refused"
}

may_request() {
  is_followed_start_in_force && is_decision_in_force
}

# A stop of the cluster may end this script, and the list must then show that this stop took the jobs.
# Call this as late as possible, because the stop of a marked unit without a job looks like that of the cluster.
mark_before_request() { # UNITS
  # A queued unit that has run before, or that nothing pulls in, would get no further start.
  marked_early=$(only "$1" "$(only "$unstarted" "$(listed_with 'enabled watched')")")
  add_queued "$marked_early"
}

# An earlier request may have pulled one of these units in. If the stop has taken that job, `park_stopped_jobs` parks it.
keep_parked() { # UNREQUESTED_UNITS
  jobless_before_stop=$(without "$(with_marker_reached_by_stop "$(only "$(watched_units)" "$1")")" "$1")
  stopped="$stopped $jobless_before_stop"
  remove_queued "$(only "$marked_early" "$jobless_before_stop")"
}

request_start() { # JOB_MODE UNITS
  transaction=
  trap repeat_crossed_stops_and_end TERM
  if [ -z "$omitted$still_refusing" ] || [ "$1" != fail ]; then
    transaction=$(send_start "$@")
  elif ! transaction=$(send_start_through_targets "$2"); then
    # If systemd refuses a target, the start of that unit matters more than the stop.
    transaction=$transaction$newline$(send_start fail "$(with_refused_target "$2" "$transaction")")
  fi
  request_status=$?
  printf '%s\n' "$transaction" | grep -v -e '^Enqueued ' -e '^$' >&2
  # Each unit may get a request of its own, so a check of all units would keep corosync waiting for minutes.
  repeat_crossed_stops "$transaction" "$2 $(enqueued_units "$transaction")"
  trap - TERM
  # The failure keeps the units on the list for the next start of the cluster.
  if repeat_stop_of_followed_start "$transaction" || repeat_stop_of_cluster "$transaction"; then return 1; fi
  return "$request_status"
}

# Prints the transaction. A retry leaves out the units that have got their job, because they may have run by then.
send_start() { # JOB_MODE UNITS
  to_start=$2 start_reply=''
  # A stop of the cluster ends this subshell too, and `repeat_crossed_stops_and_end` needs the jobs that exist by then.
  trap 'printf "%s\n" "$start_reply"; exit 143' TERM
  for starts_left in 2 1 0; do
    # shellcheck disable=SC2086
    start_reply=$(systemctl start --no-block --show-transaction --job-mode="$1" -- $to_start 2>&1)
    start_status=$?
    may_retry "$start_status" "$starts_left" || break
    printf '%s\n' "$start_reply" | grep '^Enqueued '
    to_start=$(without "$(enqueued_units "$start_reply") $(those_finished_oneshots "$to_start")" "$to_start")
    [ -n "$to_start" ] || return 0
  done
  printf '%s\n' "$start_reply"
  return "$start_status"
}

# A requirement that is bound to the unit can start only once that unit has its job.
has_requirements() { # UNIT THOSE_THAT_GET_A_REQUEST
  bound_to_unit=$(only "$2" "$(units_in "$1" BoundBy)")
  for required in $(those_down "$(without "$bound_to_unit" "$(units_in "$1" Requires,BindsTo,Requisite | grep -v '\.slice$')")"); do
    read_facts "$(show_each "$fact_names" "$required")"
    is_finished_oneshot || return 1
  done
}
