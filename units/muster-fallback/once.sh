# Keeps finished oneshots from running again.

# src/start/gate/parking/finished-oneshots.ts has given each of these units a condition that fails while its mark exists.
once() {
  early_boot=$(property sysinit.target ActiveState) || return 0
  # A soft-reboot keeps the marks and the conditions, but the new boot has to run each oneshot.
  if [ "$early_boot" != active ]; then
    find "$folder" -path "$folder/finished.*" -delete
    rm -f "$folder/once"
    return 0
  fi
  find_parked_list || return 0
  if is_cluster_starting_again; then
    set_oneshots_aside
    return 0
  fi
  # A run decides this itself, because it may only be retrying.
  if ! is_run_in_progress && ! is_active muster-fallback.service && has_daemon_had_start; then allow_oneshots_again; fi
  mark_finished
}

# A stop of a daemon may have undone the work of its oneshots.
is_cluster_starting_again() {
  has_cluster_started && ! cluster_is has_muster_stopped || return 1
  has_job corosync.service || cluster_is has_job
}

# src/start/gate/parking/repeated-start.ts explains this rule.
has_daemon_had_start() {
  for tried_daemon in $(listed_daemons); do
    if has_muster_stopped "$tried_daemon"; then continue; fi
    read_facts "$(show_each "$fact_names" "$tried_daemon")"
    # A daemon that restarts may still be active.
    if [ "$active_state" = active ] && ! job_of "$tried_daemon" | grep -q '^restart '; then continue; fi
    if is_in_this_boot "$active_enter"; then return 0; fi
    if has_failed && is_in_this_boot "$inactive_exit" && ! was_stopped_before_main_process "$tried_daemon"; then return 0; fi
  done
  return 1
}

has_muster_stopped() { # DAEMON
  read_note own-stop
  [ -n "$note" ] && read_facts "$(show_each "$fact_names" "$1")" || return 1
  [ "$active_state" != active ] && [ "$inactive_exit" -le "$active_enter" ] || return 1
  [ "$active_enter" -le "$note" ] && [ "$note" -le "$active_exit" ]
}

allow_oneshots_again() {
  still_skipped=
  if has_muster_stopped corosync.service; then
    of_corosync=$(without "$(units_in pacemaker.service Requires,BindsTo)" "$(requested_with corosync.service)")
    still_skipped=$(only "$of_corosync" "$(cat "$folder/once" 2>/dev/null)" | tr ' ' '\n')
  fi
  set_oneshots_aside
  write_record "$folder/once" "$still_skipped"
  # muster-catch-up.service removes the marks of the failed start only after some seconds.
  rm -rf "$folder/finished.$boot"
}

# A stop kills a running ExecStartPre=, which fails the unit.
was_stopped_before_main_process() { # UNIT
  [ "$(property "$1" Result)" = signal ] && [ "$(property "$1" ExecMainStatus)" = 0 ]
}

# A start of the cluster then runs the oneshots, as on any node. A request for the parked units still uses the list.
set_oneshots_aside() {
  [ -e "$folder/once" ] || return 0
  all_oneshots=$(without '' "$(cat "$folder/once.$boot" "$folder/once" 2>/dev/null)" | tr ' ' '\n')
  write_record "$folder/once.$boot" "$all_oneshots"
  rm -f "$folder/once"
}

mark_finished() {
  oneshots=$(cat "$folder/once" 2>/dev/null) || return 0
  mark_if_finished "$oneshots"
}

mark_if_finished() { # UNITS
  mkdir -p "$folder/finished.$boot" || return 0
  for finished_oneshot in $(those_finished_oneshots "$1"); do true >"$folder/finished.$boot/$finished_oneshot"; done
}

# A request pulls muster-once.service in only through a daemon that is down, so this makes the marks itself.
while_oneshots_are_skipped() { # COMMAND...
  mark_finished
  # A oneshot with a job belongs to somebody's start of the cluster, which has to run it.
  if aside=$(cat "$folder/once.$boot" 2>/dev/null); then mark_if_finished "$(those_down "$aside")"; fi
  "$@"
  status=$?
  [ ! -e "$folder/finished.$boot" ] || with_retries systemctl start --no-block --job-mode=fail muster-catch-up.service
  return "$status"
}

# systemd tests a condition only when the job runs, which may be long after the request.
are_marks_needed() {
  marked=$(find "$folder/finished.$boot" -type f 2>/dev/null | sed 's|.*/||')
  # A systemd that does not answer may still have the jobs.
  job_ids=$(show_each Job "muster-once.service $cluster $marked") || return 0
  case $job_ids in *Job=[1-9]*) ;; *) return 1 ;; esac
}

remove_marks() {
  while are_marks_needed; do sleep 1; done
  rm -rf "$folder/finished.$boot"
}
