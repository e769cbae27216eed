# Finds the waiting units that somebody has stopped. src/start/gate/stops/stopped-units.ts has the same rules, and explains them.

passes_stop_to=ConsistsOf,RequiredBy,BoundBy,RequisiteOf,PropagatesStopTo
gets_stop_from=PartOf,Requires,BindsTo,Requisite,StopPropagatedFrom

stop_marker_names() { # UNITS
  for marked_unit in $1; do printf 'parked-by-muster@%s.target\n' "$marked_unit"; done
}

# The job mode keeps them from waiting for a stop of muster-waiting.target, which may wait for this script.
start_stop_markers() { # UNITS
  # shellcheck disable=SC2046
  [ -z "$1" ] || with_retries systemctl start --job-mode=ignore-dependencies $(stop_marker_names "$1")
}

with_stopped_marker() { # UNITS
  show_each ActiveState,Job,LoadState "$(stop_marker_names "$1")" |
    sed -n '/Job=[1-9]/d; /LoadState=loaded/ s/^parked-by-muster@\([^ ]*\)\.target .*ActiveState=inactive.*/\1/p'
}

# Unlike `with_stopped_marker`, this also counts a stop that is still queued.
with_marker_reached_by_stop() { # UNITS
  show_each ActiveState,Job "$(stop_marker_names "$1")" |
    sed -nE '/Job=[1-9]|=inactive/ s/^parked-by-muster@([^ ]*)\.target .*/\1/p'
}

watched_units() {
  cat "$folder/watched.$boot" 2>/dev/null
  listed_with '.* watched.*'
}

stop_times() {
  watched=$(without '' "$(watched_units)")
  stop_times_of "$watched $(stop_marker_names "$watched")"
}

# Prints `UNIT=TIME` for each unit.
stop_times_of() { # UNITS
  show_each ActiveExitTimestampMonotonic "$1" | sed 's/ .*=/=/'
}

# Sets `stopped` to the units that stay down, and `pulling` to those whose ordinary start would start one of them.
# Every request has to leave out the units of `dropped`.
find_stops() {
  known_stops=$(stop_times)
  unwatched=$(grep -sv ' watched' "$parked" | sed -n 's/ own.*//p')
  # Until muster has recorded its file, a service may be optional, so a conflicting unit wins.
  displaced=$(with_running_conflict "$(those_down "$(without "$daemons $(units_in_file)" "$unwatched")")")
  indispensable=$(without "$displaced" "$unwatched")
  down=$(those_down "$(without "$indispensable" "$(watched_units)")")
  dropped=$(dropped_wants "$down")
  origins=$(with_stopped_marker "$(without "$dropped" "$down")")
  origins=$(without "$(parts_stopped_with_cluster "$origins")" "$origins")
  in_conflict=$(with_running_conflict "$down")
  idle=$(without "$origins $(listed_with '.*') $(units_that_waited)" "$in_conflict")
  origins="$origins $displaced $(without "$idle" "$in_conflict")"
  stopped=$(without "$indispensable" "$(reach "$origins" "$passes_stop_to" those_down) $(units_needing "$idle")")
  pulling=$(reach "$stopped" "$pulled_in_by" those_not_active)
  pulling="$pulling $(reach "$(queued_daemons_wanting "$pulling")" "$pulled_in_by" those_not_active)"
  pulling=$(without "$indispensable $daemons $stopped" "$pulling")
}

# Prints the units and those that could start only with them. src/start/gate/stops/idle-conflicts.ts explains the rule.
units_needing() { # IDLE_UNITS
  for idle_unit in $1; do
    printf '%s\n' "$idle_unit"
    read_facts "$(show_each "$fact_names" "$idle_unit")"
    if is_in_this_boot "$condition_at" && ! has_failed; then continue; fi
    reach "$idle_unit" RequiredBy,BoundBy,RequisiteOf those_down
  done
}

with_running_conflict() { # UNITS
  conflicting=$(units_in "$1" Conflicts,ConflictedBy)
  only "$(units_in "$(without "$(those_down "$conflicting")" "$conflicting")" Conflicts,ConflictedBy)" "$1"
}

# Prints those of the units that have not waited themselves, and that have stopped with the cluster.
parts_stopped_with_cluster() { # UNITS
  parts=$(without "$(listed_with '.*') $(units_that_waited)" "$1")
  [ -n "$parts" ] || return 0
  for part in $(only "$(reach "$daemons" "$passes_stop_to")" "$parts"); do
    stopped_at=$(property "$(stop_marker_names "$part")" ActiveExitTimestampMonotonic)
    if was_cluster_stopped_at "$stopped_at"; then printf '%s\n' "$part"; fi
  done
}

# muster requests a daemon without the stopped units that it wants. A request that pulls that daemon in would start them.
queued_daemons_wanting() { # UNITS
  wanting=$(only "$daemons" "$(units_in "$1" WantedBy)")
  if has_word "$wanting" corosync.service && has_job corosync.service; then wanting="$wanting pacemaker.service"; fi
  [ -z "$wanting" ] || only "$(queued_units)" "$wanting"
}

# Marks the units that have lost their job to a stop as parked. Their stop markers start again, unless the stop was theirs.
park_stopped_jobs() {
  [ -e "$parked" ] || return 0
  park_bound_units
  park_jobless_units
  settle_stops_during_parking
}

park_jobless_units() {
  reached=$(with_stopped_marker "$(listed_with '.* watched queued')")
  jobless=$(show_each InactiveExitTimestampMonotonic "$(those_down "$reached")" | while read -r unit fact; do
    is_in_this_boot "${fact#*=}" || printf '%s\n' "$unit"
  done)
  [ -n "$jobless" ] || return 0
  with_cluster=$(reach "$daemons" "$passes_stop_to")
  restore_stop_markers "$(passed_on_to "$jobless" "$(reach "$(daemons_reached_by_stop)" "$passes_stop_to")")"
  while read -r unit role words; do
    if has_word "$jobless" "$unit"; then
      words=${words% queued}
      if ! has_word 'own beyond' "$role" && has_word "$with_cluster" "$unit"; then role=needs; fi
    fi
    printf '%s\n' "$unit $role${words:+ $words}"
  done <"$parked" | save_list
}

# A request may have given a stopped daemon a new job.
daemons_reached_by_stop() {
  stopped_daemons=$(without "$(with_start_job waiting) $(with_start_job running)" "$daemons")
  if is_in_this_boot "$(time_of_request)"; then stopped_daemons=$daemons; fi
  printf '%s\n' "$stopped_daemons"
}

# src/start/gate/stops/stops-during-parking.ts explains the file.
settle_stops_during_parking() (
  [ -e "$folder/parking.$boot" ] || return 0
  being_parked=$(cat "$folder/parking.$boot")
  with_job=$(queued_units | sed 's/^parked-by-muster@\(.*\)\.target$/\1/')
  still_queued=$(only "$with_job" "$being_parked")
  reached=$(with_stopped_marker "$being_parked")
  if [ -n "$reached" ]; then
    with_cluster=$(reach "$daemons" "$passes_stop_to")
    restore_stop_markers "$(passed_on_to "$reached" "$with_cluster")" || return
  fi
  write_record "$folder/parking.$boot" "$still_queued"
)

# Marks the units with BindsTo= that have gone down as watched. src/start/gate/stops/bound-units.ts explains the rules.
park_bound_units() {
  unjudged=$(listed_with 'needs( queued)?' | grep -xFf "$folder/watched.$boot" 2>/dev/null) || return 0
  for bound in $(those_down "$unjudged"); do
    if has_job "$(stop_marker_names "$bound")"; then continue; fi
    if [ -n "$(with_stopped_marker "$bound")" ] && ! has_own_stop "$bound"; then restore_stop_markers "$bound"; fi
    while read -r unit words; do
      [ "$unit" != "$bound" ] || words='needs watched'
      printf '%s %s\n' "$unit" "$words"
    done <"$parked" | save_list
  done
}

has_own_stop() { # BOUND_UNIT
  with_cluster=$(reach "$daemons" "$passes_stop_to")
  has_stopped_before_bound_target "$1" || had_its_jobs "$1" "$with_cluster" || return 1
  [ -z "$(passed_on_to "$1" "$with_cluster")" ]
}

has_stopped_before_bound_target() { # BOUND_UNIT
  stopped_at=$(property "$(stop_marker_names "$1")" ActiveExitTimestampMonotonic)
  started_at=$(property "$1" ActiveEnterTimestampMonotonic)
  [ "${stopped_at:-0}" != 0 ] || return 1
  # systemd stops a bound unit at once if its start ends after parking.
  up_for=$((stopped_at - ${started_at:-0}))
  if [ "${started_at:-0}" != 0 ] && [ "$up_for" -ge 0 ] && [ "$up_for" -lt 1000000 ]; then return 1; fi
  ! was_down_at "$(stop_marker_names "bound-like-$1")" "$stopped_at"
}

had_its_jobs() { # BOUND_UNIT THOSE_THAT_STOP_WITH_THE_CLUSTER
  has_job "$gate" && [ -z "$(listed_with 'own( enabled)?')" ] || return 1
  [ -z "$(those_down "$(units_in "$1" BindsTo)")" ] || [ -n "$(source_down_at 0 "$@")" ]
}

# The second test finds a stop that has come between the first one and the start.
restore_stop_markers() { # UNITS
  restored=$(without "$(with_second_stop "$1")" "$1")
  start_stop_markers "$restored"
  start_status=$?
  with_retries stop_alone "$(stop_marker_names "$(with_second_stop "$restored")")"
  return "$start_status"
}

# One name that is too long would fail the query for all of them.
second_stop_marker_names() { # UNITS
  stop_marker_names "$(stop_marker_names "$1")" | grep -vE '.{256}'
}

with_second_stop() { # UNITS
  show_each "$fact_names" "$(second_stop_marker_names "$1")" | while read -r second facts; do
    read_facts "$facts"
    if [ "$active_state" != inactive ] || [ -n "$job_id" ] || [ "$active_exit" = 0 ]; then continue; fi
    unit=${second#*@*@}
    unit=${unit%.target.target}
    stopped_at=$active_exit
    read_facts "$(show_each "$fact_names" "$unit")"
    if [ "$active_state" != deactivating ] && [ "$stopped_at" -gt "$inactive_enter" ]; then printf '%s\n' "$unit"; fi
  done
}

# Prints those of the units whose stop was meant for the cluster, or provably only for a dependency.
passed_on_to() { # UNITS THOSE_THAT_STOP_WITH_THE_CLUSTER
  for unit in $1; do
    stopped_at=$(property "$(stop_marker_names "$unit")" ActiveExitTimestampMonotonic)
    case $(source_down_at "$stopped_at" "$unit" "$2") in
      cluster) printf '%s\n' "$unit" ;;
      dependency) second=$(second_stop_marker_names "$unit") && has_never_stopped "$second" && printf '%s\n' "$unit" ;;
    esac
  done
}

has_never_stopped() { # TARGET
  is_active "$1" && ! is_in_this_boot "$(property "$1" ActiveExitTimestampMonotonic)"
}

# Prints `cluster`, `dependency` or nothing. The time 0 stands for any time of this boot.
source_down_at() { # TIME UNIT THOSE_THAT_STOP_WITH_THE_CLUSTER
  if has_word "$3" "$2" && was_cluster_stopped_at "$1"; then echo cluster && return; fi
  watched=$(watched_units)
  for source in $(without "$(reach "$2" "$passes_stop_to")" "$(reach "$2" "$gets_stop_from")"); do
    if has_word "$watched" "$source" && was_down_at "$(stop_marker_names "$source")" "$1"; then echo dependency && return; fi
  done
}

# Without muster, the target also stays down after a stop of an unused daemon.
was_cluster_stopped_at() { # TIME
  was_down_at muster-waiting.target "$1" || return 1
  is_active muster-waiting.target || ! has_stop_spared_daemons
}

was_down_at() { # TARGET TIME
  read_facts "$(show_each "$fact_names" "$1")"
  if [ "${2:-0}" = 0 ]; then
    [ "$active_state" != active ] || [ -n "$job_id" ] || is_in_this_boot "$active_exit"
    return
  fi
  if [ "$active_exit" -le "$2" ]; then
    [ "$active_state" != active ] || [ "$2" -le "$active_enter" ]
    return
  fi
  [ "$1" = muster-waiting.target ] && [ "$active_enter" -ge "$2" ] || return 1
  read_facts "$(show_each "$fact_names" "$(stop_marker_names "$1")")"
  [ "$active_exit" -le "$2" ] && is_in_this_boot "$active_exit"
}
