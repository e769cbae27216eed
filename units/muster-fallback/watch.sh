# Follows muster, and steps in if it cannot run.

fall_back() { # REASON
  if is_gate_ending; then return 0; fi
  leave_to_next_start
  remember_last_stop
  only_corosync=$(may_only_corosync_start && echo yes)
  left_down=$(why_left_down)
  # Each further invocation of muster would start this unit again, and hide its failure.
  if is_muster_starting; then with_retries systemctl stop --no-block muster.service; fi
  rm -f "$login_message"
  if [ -n "$left_down" ]; then
    leave_down follows
    report_left_down "$1" "$left_down"
  elif [ -n "$only_corosync" ] || may_only_corosync_start; then
    message="$1, so systemd has started corosync without waiting for any prerequisite"
    message="$message; pacemaker stays down because somebody has stopped a unit that it requires"
    let_remaining_jobs_through
  else
    message="$1, so systemd has started the enabled cluster without waiting for any prerequisite"
    if is_in_cluster; then message="$1, so systemd has started the remaining units"; fi
    let_through || report_left_down "$1" 'somebody has stopped it'
    # muster-catch-up.service has left these units to the run.
    if cluster_is is_active; then request beyond; fi
  fi
  # <2>: critical in the journal.
  echo "<2>$message; see: journalctl -b -u muster"
  { mkdir -p "$folder" && write_record "$folder/fallback" "$message"; } 2>/dev/null
  # A serial line without a reader would hold the write.
  # shellcheck disable=SC2016
  timeout 2 sh -c 'printf "muster: %s; see: journalctl -b -u muster\r\n" "$1" >"$2"' sh "$message" "$root/dev/console" 2>/dev/null
  exit 1
}

# Sets `message`. Somebody may have started the cluster while the script was parking it.
report_left_down() { # REASON CAUSE
  if is_active muster-requested.target && { is_up_or_queued corosync.service || cluster_is is_up_or_queued; }; then
    message="$1, and somebody has started the cluster"
    return
  fi
  message="$1, and the fallback has left the cluster down on this node because $2"
  { mkdir -p "${login_message%/*}" && printf '%s.\n' "$message" >"$login_message"; } 2>/dev/null
}

read_heartbeat() {
  heartbeat=
  { read -r heartbeat <"$folder/life"; } 2>/dev/null
}

# A typed `muster up` stops muster.service to get its lock, and may die before it has started that unit again.
finish_dead_takeover() {
  read_note takeover
  [ -n "$note" ] && [ ! -d "$root/proc/$note" ] || return 0
  with_retries systemctl start --no-block muster.service && remove_note takeover
}

is_takeover_under_way() {
  read_note takeover
  [ -n "$note" ]
}

# Sets `state`: ended, pausing, queued, running or unable.
read_muster_state() {
  shown=$(with_retries systemctl show --property=ActiveState,InvocationID,Job,MainPID,NRestarts muster.service) || return 1
  earlier=$invocation earlier_restarts=$restarts job='' has_died=''
  for line in $shown; do
    case $line in
      ActiveState=*) active=${line#*=} ;;
      InvocationID=*) invocation=${line#*=} ;;
      Job=[1-9]*) job=${line#*=} ;;
      MainPID=*) pid=${line#*=} ;;
      NRestarts=*) restarts=${line#*=} ;;
    esac
  done
  read_heartbeat
  word=${heartbeat%% *}
  if [ -n "$earlier" ] && [ "$invocation" != "$earlier" ]; then count_ended_invocation; fi
  [ "${heartbeat##* }" = "${invocation:-none}" ] || word=
  record_overruled_stops || return 1

  if [ "$pid" != 0 ]; then
    # A muster that crashes again and again may have a process at every poll.
    if [ "$word" = unable ] || [ -n "$has_died" ]; then state=unable; else state=running; fi
  elif [ "$active" = deactivating ]; then
    state=pausing
  elif [ "$active" = activating ]; then
    if [ "$word" = again ]; then state=pausing; else state=unable; fi
  elif [ -n "$job" ]; then
    read_state_of_job
  elif [ "$word" = ended ] || was_stop_requested; then
    state=ended
  else
    state=unable
  fi
}

read_state_of_job() {
  if ! is_other_job_running; then
    state=unable
  elif is_own_mount_late; then
    state=pausing
  else
    state=queued
  fi
}

# Only muster needs that mount, and it may never come. Until the network is online, corosync would not start either.
is_own_mount_late() {
  ! has_job network-online.target || return 1
  for unit in $(property muster.service After); do
    case $unit in usr-local*.mount | var-lib-muster.mount) has_job "$unit" && return 0 ;; esac
  done
  return 1
}

# An invocation that ends cleanly says so in its last heartbeat. After `ended`, only a kill makes systemd start another.
count_ended_invocation() {
  case $heartbeat in
    "again "*" $earlier") crashes=0 ;;
    "ended "*" $earlier") crashes=0 && record_start_by_hand ;;
    "alive "*" $earlier") has_died=yes crashes=$((crashes + 1)) ;;
    *) has_died=yes ;;
  esac
}

# If only the gate's job runs, muster's own job waits for the gate, and would wait for ever.
is_other_job_running() {
  with_retries systemctl list-jobs --no-legend --full | grep -vF -e " $gate " -e ' muster.service ' | grep -q ' running *$'
}

# Sets `step` to the hundredths of a second since the last call.
# Time in which systemd itself hangs does not count against muster.
measure_step() {
  read_uptime
  step=$((now - ${last_tick:-$now}))
  last_tick=$now
  [ "$step" -le $(((pause + 4) * 100)) ] || step=$(((pause + 4) * 100))
}

count_time() {
  measure_step
  [ "$state" != queued ] || return 0
  silent=$((silent + step))
  # The count begins with the first poll that finds muster unable, because it may have run until just before.
  if [ -n "$unable" ]; then unable=$((unable + step)); elif [ "$state" = unable ]; then unable=0; fi
  if [ "$heartbeat" != "$last_heartbeat" ] && [ "${heartbeat%% *}" != unable ]; then silent=0 unable=; fi
  last_heartbeat=$heartbeat
}

# A wait may last for days. So once the jobs are parked, systemd is not asked while the process of muster sends heartbeats.
is_alive() {
  [ -z "$gate_job" ] || return 1
  if is_takeover_under_way; then return 1; fi
  read_heartbeat
  [ "$state" = running ] && [ "$heartbeat" != "${heartbeat#alive }" ] && [ -d "$root/proc/$pid" ] && [ "$silent" -lt 1000 ]
}

# Nothing is left to start. But each restart of muster would start this unit again, which looks like a start by hand.
outlast_restarts_of_muster() {
  read_muster_state || return 0
  [ "$active" = activating ] || exit 0
  crashes=0 silent=0
}

# Fails if there is nothing to judge, as when systemd does not answer. To end the watch then would open the gate.
poll() {
  [ -n "$parked" ] || find_parked_list || return 1
  gate_job=$(property "$gate" Job) || return 1
  [ "$gate_job" != 0 ] || gate_job=
  # muster writes the list before it opens the gate.
  if [ -z "$gate_job" ] && [ ! -e "$parked" ]; then
    outlast_restarts_of_muster
    return 1
  fi
  finish_dead_takeover
  read_muster_state || return 1
  [ -n "$gate_job" ] || return 0
  # The gate has nothing to hold back from a node that votes already.
  if [ "$state" != running ] && is_in_cluster; then open_gate; else handle_start_request; fi
}

# Somebody's start of a daemon waits behind the gate. muster gets one poll's time to let it through by itself.
handle_start_request() {
  if ! is_active muster-requested.target; then
    is_request_old='' listens='' unanswered=0
    # A request in the first seconds may come from a timer. So without muster, only one counts that follows its failure.
    if is_muster_unresponsive; then listens=yes; fi
  elif does_request_count; then
    if [ -n "$is_request_old" ] || [ "$state" != running ]; then grant_request; fi
    is_request_old=yes
  elif is_muster_stuck && [ -z "$(why_held)" ]; then
    grant_request
  fi
}

# The holds come last, because their marks may be on a disk that hangs.
does_request_count() {
  if is_stopped muster-waiting.target || grep -qs "^$gate_job " "$folder/boot-waits.$boot"; then return 0; fi
  [ -n "$listens" ] && [ -z "$(why_held)" ]
}

grant_request() {
  remember_last_stop
  if is_active muster-requested.target && ! has_conflict_followed_request; then let_through; fi
  stop_before_decision=
}

# Counts the polls since an early request. A working muster grants or cancels it within seconds, unless other jobs still run.
is_muster_stuck() {
  [ "$state" = running ] || return 1
  if [ "$silent" -lt 1000 ] && is_other_job_running; then unanswered=0; else unanswered=$((unanswered + 1)); fi
  [ "$unanswered" -ge "$unanswered_limit" ]
}

is_muster_unresponsive() {
  [ "$state" = unable ] || [ "$state" = ended ] || [ "$silent" -ge 1000 ]
}

is_starting_or_up() { # UNIT
  case $(property "$1" ActiveState) in
    active) ! has_job "$1" ;;
    deactivating) false ;;
    # The gate is asked first, because it may park the job as it ends.
    *) ! has_job "$gate" && has_job "$1" ;;
  esac
}

# The exit statuses are those of the outcomes `failed` and `broken`.
has_muster_given_up() {
  [ "$word" = ended ] || return 1
  case $(property muster.service ExecMainStatus) in 1 | 4) ;; *) return 1 ;; esac
}

# An isolate queues the jobs of the boot again. But muster.service gets none if it is still active from an earlier run.
lacks_run() {
  [ "$active" = active ] && has_job "$gate" && cluster_is has_job || return 1
  gate_started_at=$(property "$gate" InactiveExitTimestampMonotonic)
  [ "$(property muster.service ActiveEnterTimestampMonotonic)" -lt "${gate_started_at:-0}" ] && ! was_stop_requested
}

# `muster down` stops the later services first, so the daemons have no stop jobs yet.
is_node_being_stopped() {
  grep -qs '"verb":"down"' "$folder/lock" && is_run_in_progress
}

end_watch() {
  if is_gate_ending || is_takeover_under_way || is_node_being_stopped; then return 0; fi
  if lacks_run && with_retries systemctl restart --no-block muster.service; then return 0; fi
  # Between two invocations, no process of muster learns of a request to stop.
  if was_stop_requested && grep -qs '^muster waits' "$login_message"; then rm -f "$login_message"; fi
  # This comes before the question, because somebody may start the cluster right after the answer.
  leave_to_next_start
  if ! cluster_is is_starting_or_up; then
    # The Restart= of a unit that wants the cluster could overrule a stop or a hold.
    if has_muster_given_up; then leave_down 'follows|wants'; else leave_down follows; fi
    exit 0
  fi
  # That unit requests the same units, and a second request could run a oneshot twice.
  if has_job muster-unpark.service && ! has_job "$gate"; then return 0; fi
  follows_start=yes
  # After a stop and a start, no run is left that would start the services of the file in their turn.
  if is_stopped muster-waiting.target; then request_all; else request '(needs|wants|follows)( late)?'; fi
  if cluster_is is_active; then
    request beyond
    mark_running_services
  fi
  open_gate
  exit 0
}

# A stopped run leaves its services listed as parked, so a restart of pacemaker would start one that somebody has stopped since.
mark_running_services() {
  services=$(without "$daemons" "$(listed_with 'own( enabled)?( watched)?')")
  running=$(without "$(those_not_active "$services")" "$services")
  [ -z "$running" ] || add_queued "$running"
}

watch() {
  state='' heartbeat='' last_heartbeat='' invocation='' parked='' gate_job='' silent=0 unable='' crashes=0
  listens='' is_request_old='' unanswered=0 pause=1 quiet_polls=0
  restarts=0 overruled_until=''
  # The note tells `muster status` of a fallback even without D-Bus, so an old one must go.
  rm -f "$folder/fallback"
  remove_note takeover
  # A later watch asks at once whether it has followed a kill, because `systemctl reset-failed` erases the answer.
  read_note overruled
  [ -z "$note" ] || overrule_stops_before_watch
  measure_step
  while true; do
    # Each pause costs a process. A young invocation gets short ones, so that no crash goes uncounted.
    if [ "$quiet_polls" -ge 20 ]; then pause=5; else pause=1; fi
    sleep "$pause"
    before=$state
    if is_alive; then
      quiet_polls=$((quiet_polls + 1))
    else
      quiet_polls=0
      poll || continue
    fi
    count_time
    # `muster up` and `muster release` stop the unit and start it again, so one poll is no proof.
    if [ "$state" = ended ] && [ "$before" = ended ]; then end_watch; fi
    if [ "$state" = unable ] && [ "${unable:-0}" -ge $((unable_limit * 100)) ]; then fall_back "muster could not run for ${unable_limit}s"; fi
    if [ "$silent" -ge $((silence_limit * 100)) ]; then fall_back "muster has sent no heartbeat for $((silence_limit / 60))min"; fi
    if [ "$crashes" -ge "$crash_limit" ]; then fall_back "muster has crashed $crash_limit times in a row"; fi
  done
}
