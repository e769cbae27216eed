# A request has no condition, so it overrules a stop that has come since the last check. These functions repeat that stop.

# A unit that was stopped since `find_stops` is on its way up now. Its stop marker is down, or was started by this very request.
repeat_crossed_stops() { # TRANSACTION UNITS_TO_CHECK
  marker_times=$(stop_times_of "$(stop_marker_names "$(only "$(watched_units)" "$2")")")
  newly_stopped=$(without "$known_stops" "$marker_times" | tr ' ' '\n' | sed -n 's/^parked-by-muster@\(.*\)\.target=.*/\1/p')
  [ -n "$newly_stopped" ] || return 0
  erased=$(enqueued_units "$1" | sed -n 's/^parked-by-muster@\(.*\)\.target$/\1/p')
  suspects="$(only "$erased" "$newly_stopped") $(with_stopped_marker "$newly_stopped")"
  stopping=$(with_retries systemctl list-jobs --no-legend --full | sed -nE 's/^ *[0-9]+ +([^ ]+) +stop .*/\1/p')
  # systemd itself stops such a unit if it starts before the unit that needs it has a job.
  unneeded=$(show_each StopWhenUnneeded "$suspects" | sed -n 's/ .*=yes$//p')
  overruled=$(without "$indispensable $stopping $unneeded $(those_down "$suspects")" "$suspects")
  [ -n "$overruled" ] || return 0
  printf 'repeating a stop that came with the request: %s\n' "$overruled"
  # shellcheck disable=SC2086
  with_retries systemctl stop --no-block -- $overruled
}

enqueued_units() { # TRANSACTION
  printf '%s\n' "$1" | sed -n 's|^Enqueued .* \(.*\)/start\.$|\1|p'
}

# Call this before each request. It fails if the requests only follow somebody's start of the cluster, and that has ended.
is_followed_start_in_force() {
  [ -n "$follows_start" ] || return 0
  request_state=$(property muster-requested.target ActiveState)
  daemon_jobs=$(show_each Job "$daemons") || return
  cluster_is is_starting_or_up
}

# Fails unless the request has started a stopped daemon. After a crash, or after somebody's new start,
# muster-requested.target would have been active.
repeat_stop_of_followed_start() { # TRANSACTION
  [ -n "$follows_start" ] && [ "$request_state" = active ] && has_word "$1" muster-requested.target/start. || return 1
  restarted=$(printf '%s\n' "$1" | while read -r _ _ _ new_job job_name; do
    has_word "$daemon_jobs" "Job=$new_job" || printf '%s\n' "${job_name%/start.}"
  done)
  restarted=$(only "$daemons" "$restarted")
  [ -n "$restarted" ] || return 1
  printf 'repeating a stop that came with the request: %s\n' "$restarted"
  # shellcheck disable=SC2086
  with_retries systemctl stop --no-block -- $restarted
  return 0
}
