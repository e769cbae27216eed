# Finds out whether somebody has stopped the cluster while muster could not see it.

# These targets stop with the daemons and with muster.service, even if those have not started yet.
was_stop_requested() {
  if is_stopped muster-waiting.target && was_stop_meant_for_cluster; then return 0; fi
  if is_takeover_under_way; then return 1; fi
  # This target stops only after muster has ended, and muster may hang.
  if has_stop_job muster-wanted.target; then return 0; fi
  is_stopped muster-wanted.target || has_gate_hidden_stop_of_muster
}

# A restart of the gate starts muster-wanted.target again. An isolate does too, but it begins a new watch.
has_gate_hidden_stop_of_muster() {
  stopped_at=$(property muster-wanted.target ActiveExitTimestampMonotonic)
  read_note watching
  [ -n "$note" ] && [ "${stopped_at:-0}" -gt "$note" ] || return 1
  gate_started_at=$(property "$gate" InactiveExitTimestampMonotonic)
  [ "${gate_started_at:-0}" -gt "$stopped_at" ] && is_muster_down_since "$stopped_at"
}

is_muster_down_since() { # TIME
  read_facts "$(show_each "$fact_names" muster.service)"
  case $active_state in inactive | failed) ;; *) return 1 ;; esac
  [ -z "$job_id" ] && [ "$inactive_enter" -lt "$1" ]
}

was_stop_meant_for_cluster() {
  ! has_stop_spared_daemons && ! has_requirement_stopped_pacemaker
}

# A stop of an unused daemon reaches muster-waiting.target too. src/start/gate/stops/stop-sources.ts reads the same traces.
has_stop_spared_daemons() {
  used=$(listed_daemons)
  have_kept_boot_jobs "$used" || have_markers_outlasted_stop "$used"
}

# The list names no daemon if muster has never run.
have_kept_boot_jobs() { # DAEMONS
  has_job "$gate" && ! is_active muster-requested.target || return 1
  with_job=$(with_waiting_start)
  [ -n "$(only "$with_job" "$cluster")" ] && [ -z "$(without "$with_job" "$1")" ]
}

have_markers_outlasted_stop() { # DAEMONS
  [ -n "$(only "$1" "$cluster")" ] || return 1
  stopped_at=$(property muster-waiting.target ActiveExitTimestampMonotonic)
  for marker in $(stop_marker_names "$1"); do
    read_facts "$(show_each "$fact_names" "$marker")"
    [ "$active_state" = active ] && [ -z "$job_id" ] || return 1
    [ "$active_enter" -lt "${stopped_at:-0}" ] || has_stop_job muster-waiting.target || return 1
  done
}

# Such a stop leaves corosync its job. Somebody may have stopped pacemaker too, so only corosync may start.
has_requirement_stopped_pacemaker() {
  with_job=$(with_waiting_start)
  has_job "$gate" && has_word "$with_job" corosync.service && [ -z "$(only "$with_job" "$cluster")" ] || return 1
  stopped_at=$(property muster-waiting.target ActiveExitTimestampMonotonic)
  for required in $(without "$daemons" "$(reach pacemaker.service "$gets_stop_from")"); do
    read_facts "$(show_each "$fact_names" "$required")"
    if [ "$active_state" = active ] && [ -n "$job_id" ]; then return 0; fi
    if [ "$active_exit" != 0 ] && [ "$active_exit" -ge $((${stopped_at:-0} - 1000000)) ]; then return 0; fi
  done
  return 1
}

may_only_corosync_start() {
  is_last_stop_in_force && has_requirement_stopped_pacemaker
}

# An automatic restart of muster starts muster-waiting.target again, but it overrules no stop.
has_restart_hidden_stop() {
  is_last_stop_in_force && ! is_active muster-requested.target && was_stop_meant_for_cluster
}

is_last_stop_in_force() {
  stopped_at=$(property muster-waiting.target ActiveExitTimestampMonotonic)
  read_note dismissed
  dismissed_by_old_version=$(grep -sxE '[0-9]+' "$folder/no-order")
  for earlier_time in $note $dismissed_by_old_version $overruled_until; do
    [ "${stopped_at:-0}" -gt "$earlier_time" ] || return 1
  done
}

# Call this before the decision to start the cluster, because many queries lie between that and the request.
remember_last_stop() {
  # The script never stops a daemon that ran before its request.
  if is_in_cluster; then return; fi
  stop_before_decision=$(property muster-waiting.target ActiveExitTimestampMonotonic)
}

# Call this right before each request, because a kill could keep the script from repeating a stop that it has overruled.
is_decision_in_force() {
  [ -n "$stop_before_decision" ] && has_stop_come_since_decision || return 0
  is_active muster-requested.target
}

# Stops the daemons if this request has overruled a stop or a conflict, and fails otherwise. The request starts
# muster-requested.target only if nobody else has requested the cluster since that stop.
repeat_stop_of_cluster() { # TRANSACTION
  [ -n "$stop_before_decision" ] || return 1
  if has_word "$1" muster-requested.target/start.; then
    has_stop_come_since_decision || find_conflicting_unit || return 1
  else
    has_conflict_followed_request || return 1
  fi
  # A stop that has come after the request has taken effect by itself.
  is_active muster-requested.target || return 1
  echo 'repeating a stop of the cluster that came with the request'
  # shellcheck disable=SC2046
  with_retries systemctl stop --no-block -- $(listed_daemons)
  return 0
}

has_stop_come_since_decision() {
  latest_stop=$(property muster-waiting.target ActiveExitTimestampMonotonic) || return 1
  # The stop of the target waits for that of a muster that hangs.
  [ "$latest_stop" != "$stop_before_decision" ] || has_stop_job muster-waiting.target || return 1
  ! has_stop_spared_daemons
}

# Sets `overruled_until`, the time up to which no stop counts. Fails if systemd does not answer.
record_overruled_stops() {
  [ -n "$overruled_until" ] || overrule_stops_before_watch || return 1
  overrule_own_stops && overrule_stops_before_invocation
}

# A start of muster.service begins the watch, and overrules earlier stops. A restart of the watch alone overrules nothing.
overrule_stops_before_watch() {
  kills=$(property muster-fallback.service NRestarts) || return 1
  watched_since=$(property muster-fallback.service ActiveEnterTimestampMonotonic) || return 1
  read_note overruled
  if [ -n "$note" ] && { [ "$kills" != 0 ] || was_watch_restarted || has_muster_outlasted_watch; }; then
    overruled_until=$note
    write_note restarted "$watched_since"
    return 0
  fi
  write_note watching "$watched_since"
  overrule_until "$watched_since"
}

# In microseconds.
max_restart_gap=1000000

# systemd does not count a restart by hand, so this takes a short gap for one, unless somebody has started muster.service.
was_watch_restarted() {
  last_watch_ended_at=$(property muster-fallback.service InactiveEnterTimestampMonotonic) || return 1
  [ "$last_watch_ended_at" != 0 ] && [ $((watched_since - last_watch_ended_at)) -le "$max_restart_gap" ] || return 1
  [ "$(property muster.service NRestarts)" = 0 ] || return 0
  read_facts "$(show_each "$fact_names" muster.service)"
  [ -z "$job_id" ] && [ "$inactive_exit" -le "$last_watch_ended_at" ]
}

# A restart of the watch also shows in a muster that has been running long enough to send a heartbeat.
has_muster_outlasted_watch() (
  read_heartbeat
  [ "${heartbeat%% *}" = alive ] && [ "$(property muster.service MainPID)" != 0 ] || return 1
  # A process that hangs in its stop keeps its id, although somebody may have requested a new one.
  [ "$(property muster.service ActiveState)" = activating ] || return 1
  [ "${heartbeat##* }" = "$(property muster.service InvocationID)" ]
)

# Once a process of muster has stopped a daemon, any stop may be its own until that process has ended.
overrule_own_stops() {
  read_note stopping
  stopper=$note
  [ -n "$stopper" ] && ! has_note ended "$stopper" || return 0
  stopped_at=$(property muster-waiting.target ActiveExitTimestampMonotonic) || return 1
  overrule_until "$stopped_at"
  [ "$stopper" = "$pid" ] || write_note ended "$stopper"
}

# A start by hand overrules earlier stops. The note also tells muster, whose run may crash before it has judged them.
overrule_stops_before_invocation() {
  [ "$invocation" != "$earlier" ] || return 0
  read_facts "$(show_each "$fact_names" muster-waiting.target)"
  [ "$active_state" = active ] && [ "$active_exit" != 0 ] || return 0
  was_started_by_hand || return 0
  overrule_until "$active_exit"
  write_note dismissed "$active_exit"
}

was_started_by_hand() {
  read_logged_starts
  [ "$logged_by_hand_at" = 0 ] || [ "$logged_by_hand_at" -lt "$active_enter" ] || return 0
  # A count of restarts that has only now fallen to 0 proves nothing, because `systemctl reset-failed` clears it too.
  [ -z "$is_logged_restart" ] && [ "$restarts" = 0 ] && [ "$earlier_restarts" = 0 ] || return 1
  # An automatic restart may have started the target since the last question about muster.
  [ "$(property muster.service NRestarts)" = 0 ]
}

overrule_until() { # TIME
  overruled_until=$1
  write_note overruled "$1"
}
