# Requests the chosen units, all at once or one by one. src/start/gate/parking/pending-starts.ts does that for muster.

start_units() { # UNITS
  find_units_to_hold "$1"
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
  omit_dropped_wants "$1"
  alone=$(only "$pulling $wanting_cluster" "$1")
  if [ -n "$pulled_in_by_others$alone$orders_to_restore" ]; then while_jobs_are_held send_requests "$1"; else send_requests "$1"; fi
}

send_requests() { # UNITS
  if ! may_request; then
    stopped="$stopped $1"
    return 1
  fi
  unrequested=$1 transaction='' marked_early=''
  trap end_requests TERM
  mark_before_request "$1"
  if [ -z "$alone" ]; then request_start fail "$1"; else request_one_by_one "$1"; fi
  requests_status=$?
  trap refuse_again_and_end TERM
  return "$requests_status"
}

# A stop of the cluster ends this script. That must neither lose the stop of a unit that the last request has overruled,
# nor leave a unit marked as queued that has got no job.
end_requests() {
  trap '' TERM
  repeat_crossed_stops "$transaction" "$(watched_units)"
  unrequested=$(without "$(enqueued_units "$transaction")" "$unrequested")
  keep_rest_parked
  refuse_again_and_end
}

request_one_by_one() { # UNITS
  all_requested=$1 refused=0
  left_to_run=$(without "$1" "$(units_left_to_run)")
  # shellcheck disable=SC2086
  set -- $1
  for next_unit; do
    shift
    # The holder cannot delay a start that has begun before it, and it may be missing.
    read_facts "$(show_each "$fact_names" "$next_unit")"
    if [ "$active_state" = activating ] || is_finished_oneshot; then continue; fi
    job_mode=fail
    if has_word "$alone" "$next_unit"; then
      job_mode=$(has_requirements "$next_unit" "$all_requested" "$* $left_to_run" && echo ignore-requirements)
    fi
    if ! may_request; then
      keep_rest_parked
      return 1
    fi
    [ -z "$job_mode" ] || request_start "$job_mode" "$next_unit" || refused=1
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

# Somebody else may have given one of these units a job. If the stop has taken that job, `park_stopped_jobs` parks the unit.
keep_rest_parked() {
  without_job=$(those_down "$unrequested")
  never_queued=$(without "$(with_marker_reached_by_stop "$(only "$(watched_units)" "$without_job")")" "$without_job")
  stopped="$stopped $never_queued"
  wrongly_marked=$(only "$marked_early" "$never_queued")
  [ -z "$wrongly_marked" ] || remove_queued "$wrongly_marked"
}

request_start() { # JOB_MODE UNITS
  transaction=
  if [ -z "$omitted$still_refusing" ] || [ "$1" != fail ]; then
    transaction=$(send_start "$@")
  elif ! transaction=$(send_start_through_targets "$2"); then
    # If systemd refuses a target, the start of that unit matters more than the stop.
    transaction=$transaction$newline$(send_start fail "$(with_refused_target "$2" "$transaction")")
  fi
  request_status=$?
  # A signal would leave the result empty, and the trap runs between these two lines.
  rest_to_request=$(without "$2 $(enqueued_units "$transaction")" "$unrequested")
  unrequested=$rest_to_request
  printf '%s\n' "$transaction" | grep -v -e '^Enqueued ' -e '^$' >&2
  # Each unit may get a request of its own, so a check of all units would keep corosync waiting for minutes.
  repeat_crossed_stops "$transaction" "$2 $(enqueued_units "$transaction")"
  # The failure keeps the units on the list for the next start of the cluster.
  if repeat_stop_of_followed_start "$transaction" || repeat_stop_of_cluster "$transaction"; then return 1; fi
  return "$request_status"
}

# Prints the transaction. A retry leaves out the units that have got their job, because they may have run by then.
send_start() { # JOB_MODE UNITS
  to_start=$2 start_reply=''
  # A stop of the cluster ends this subshell too, and `end_requests` needs the jobs that exist by then.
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
