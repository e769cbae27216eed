# Brings the waiting units back when the cluster starts after the boot.

still_parked='(own|needs|wants|follows)( late)?( enabled)?( watched)?'
corosync_marker='parked-by-muster@corosync.service.target'

is_muster_starting() {
  [ "$(property muster.service ActiveState)" = activating ]
}

# The lock names the process of a run, also of one by hand. To try the lock itself would disturb a run that begins.
is_run_in_progress() {
  if is_muster_starting; then return 0; fi
  holder=$(sed -n 's/^{"pid":\([0-9]*\),.*/\1/p' "$folder/lock" 2>/dev/null)
  [ -n "$holder" ] && [ -d "$root/proc/$holder" ] && ! is_lock_of_stopped_service
}

# A stopped muster.service requests nothing more, but keeps its lock for minutes if it hangs.
is_lock_of_stopped_service() {
  grep -qs '"trigger":"boot"' "$folder/lock" && ! is_takeover_under_way || return 1
  case $(job_of muster.service) in 'restart '*) return 1 ;; esac
}

unpark() {
  find_parked_list || return 0
  if ! cluster_is is_up_or_queued; then
    request_ahead_of_corosync
  elif is_run_in_progress; then
    request_beside_run
  else
    request_all
  fi
}

# `pcs cluster start` requests corosync alone at first. So does a request for a unit that requires only corosync.
request_ahead_of_corosync() {
  passable=$(without "$daemons" "$(listed_with "$still_parked")")
  after_cluster=$(only "$(reach "$cluster" Before those_passable)" "$passable")
  requested_too=$(without "$daemons $after_cluster" "$(with_waiting_start | grep -vxE "$own_units")")
  ahead=$(without "$after_cluster" "$(find_units_ahead "corosync.service $requested_too" "$cluster" "$after_cluster")")
  [ -n "$ahead$after_cluster" ] && has_job corosync.service || return 0
  premature=$(only "$(requested_with "corosync.service $ahead")" "$after_cluster")
  if [ -n "$ahead" ]; then
    park_stopped_jobs
    start_pending_units "$ahead"
  fi
  # Only a run is sure to request pacemaker later.
  if [ -n "$premature" ] && is_run_in_progress; then park_again "$premature"; fi
  return 0
}

# src/start/gate/parking/order-drop-ins.ts lets the jobs of these units wait for this script.
park_again() { # UNITS_IN_START_ORDER
  # systemd would stop a unit that is bound to one without a job.
  bound=$(without "$1" "$(units_in "$1" BoundBy)")
  [ -z "$(without "$(those_down "$bound")" "$bound")" ] || return 0
  last_first=$(waiting_last_first "$1")
  cluster_is is_up_or_queued || stop_queued "$last_first"
}

waiting_last_first() { # UNITS_IN_START_ORDER
  reversed=
  for unit in $(only "$(with_waiting_start)" "$1"); do reversed="$unit $reversed"; done
  printf '%s\n' "$reversed"
}

# Prints the untried parked units that these, or the units that they pull in, are ordered after. After a request by hand, no
# run can start them in time.
find_units_ahead() { # UNITS [UNREQUESTED_DAEMONS UNITS_THAT_WAIT]
  not_yet=$(reach "${2:-} $(cat "$folder/own-wait.$boot" 2>/dev/null)" "$pulled_in_by" those_not_active)
  candidates=$(without "$daemons $not_yet" "$(listed_with "$still_parked")")
  passable="$candidates $(queued_units)"
  starting=$(without "${3:-}" "$(reach "$1" Wants,Requires,BindsTo those_passable)")
  right_before=$(without "$daemons" "$(those_passable "$(units_in "$starting" After)")")
  for earlier_unit in $(only "$(without "$1" "$candidates")" "$(reach "$right_before" After those_passable)"); do
    if has_not_run "$earlier_unit"; then printf '%s\n' "$earlier_unit"; fi
  done
}

those_passable() { # UNITS
  only "$passable" "$1"
}

# A run starts its other services in their turn, and then the late units that come after them. The requested units stay on
# the list until the cluster is up, because that run may end and a stop of the cluster may then take their jobs.
request_beside_run() {
  [ -e "$parked" ] || return 0
  restart_failed_sockets
  park_stopped_jobs
  with_daemons=$(listed_with '(needs|wants|follows)( enabled)?( watched)?( queued)?')
  postponed=$(late_units_of_daemons)
  start_pending_units "$with_daemons $(find_units_ahead "$(listed_daemons) $with_daemons" '' "$postponed")"
  was_refused=$?
  mark_queued 'needs|wants|follows'
  [ -z "$postponed" ] || remove_jobs "$(waiting_last_first "$(late_units_of_daemons)")"
  [ "$was_refused" = 0 ] || return 0
  # With nothing left to request, this unit must not delay pacemaker once more.
  grep -qsvE "$daemon_line| (needs|wants|follows)( enabled)?( watched)? queued\$" "$parked" || rm -f "$folder/unpark"
}

# A daemon may pull in units that wait with a service of the run. src/start/gate/parking/own-wait.ts picks those.
late_units_of_daemons() {
  late=$(listed_with '(own|needs) late( enabled)?( watched)?')
  [ -n "$late" ] && has_untried_service || return 0
  for late_unit in $(only "$(requested_with "$(listed_daemons)")" "$late"); do
    if has_not_run "$late_unit"; then printf '%s\n' "$late_unit"; fi
  done
}

# After its last service, the run itself requests the late units.
has_untried_service() {
  for own_unit in $(without "$daemons" "$(listed_with 'own( enabled)?( watched)?')"); do
    if has_not_run "$own_unit"; then return 0; fi
  done
  return 1
}

wait_for_parked_units() {
  seconds_left=30
  while [ "$(queued_units | grep -cvxE "$own_units")" != 0 ] && [ $((seconds_left -= 1)) -ge 0 ]; do
    # A resource may pull in one of the oneshots meanwhile.
    are_marks_needed || rm -rf "$folder/finished.$boot"
    sleep 1
  done
}

is_anybody_requesting() {
  is_run_in_progress || is_active muster-fallback.service || has_job muster-unpark.service
}

# A timeout may have ended muster-unpark.service, or the stop of a daemon that this node does not use.
finish_unparking() {
  grep -qsvE "$daemon_line| beyond" "$parked" && ! is_anybody_requesting || return 0
  # If it has finished, it has left the services of the file to a run, which may have kept them down.
  if [ "$(property muster-unpark.service ExecMainStatus)" = 0 ]; then request 'needs|wants|follows'; else request_all; fi
}

# A run does this itself. src/start/gate/parking/stop-when-unneeded.ts explains the marker.
allow_stop_when_unneeded() {
  [ -d "$runtime_units/$corosync_marker.d" ] && ! is_anybody_requesting || return 0
  # A run with a file of `--config` does not record its units.
  [ -n "$(units_in_file)" ] || return 0
  is_any_in_file "$(units_in "$corosync_marker" Wants)" || with_retries stop_alone "$corosync_marker"
}

catch_up() {
  find_parked_list || return 0
  # `pcs cluster start` requests pacemaker while this runs after corosync. systemd merges the two jobs of this unit then.
  wait_until 3 cluster_is is_up_or_queued
  while cluster_is has_job; do sleep 1; done
  until cluster_is is_active; do
    remove_marks
    cluster_is is_up_or_queued || return 0
    # A request has come just now, and its job for this unit has merged with the running one.
    mark_finished
    while cluster_is has_job; do sleep 1; done
  done
  follows_start=yes
  finish_unparking
  if ! is_run_in_progress && grep -qs ' beyond' "$parked"; then
    # No order makes a web server wait for a parked mount any more, because remote-fs.target has been reached.
    wait_for_parked_units
    while cluster_is has_job; do sleep 1; done
    if cluster_is is_active; then request beyond; fi
  fi
  if has_more_than_daemons; then record_first_start; fi
  remove_marks
  allow_stop_when_unneeded
  # A later restart of the cluster runs the oneshots, as on any node. But the watcher may still have units to request.
  if [ -e "$folder/unpark" ]; then set_oneshots_aside; else rm -f "$folder/once" "$folder/once.$boot"; fi
  # A later run would take a list of only the daemons for a boot that still waits.
  has_more_than_daemons || is_anybody_requesting || rm -f "$parked"
  if [ -e "$folder/muster-fallback" ]; then remove_handed_back; fi
}
