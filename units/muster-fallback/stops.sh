# Finds the waiting units that somebody has stopped. src/gate/stops.ts has the same rules, and explains them.

passes_stop_to=ConsistsOf,RequiredBy,BoundBy,RequisiteOf,PropagatesStopTo
gets_stop_from=PartOf,Requires,BindsTo,Requisite,StopPropagatedFrom

stand_ins_of() { # UNITS
  for each in $1; do printf 'parked-by-muster@%s.target\n' "$each"; done
}

# The job mode keeps them from waiting for a stop of muster-waiting.target, which may wait for this script.
start_stand_ins() { # UNITS
  # shellcheck disable=SC2046
  [ -z "$1" ] || systemctl start --job-mode=ignore-dependencies $(stand_ins_of "$1")
}

with_ended_stand_in() { # UNITS
  show_each ActiveState,Job,LoadState "$(stand_ins_of "$1")" |
    sed -n '/Job=[1-9]/d; /LoadState=loaded/ s/^parked-by-muster@\([^ ]*\)\.target .*ActiveState=inactive.*/\1/p'
}

watched_units() {
  cat "$folder/watched.$boot" 2>/dev/null
  sed -n 's/ .* watched.*//p' "$parked"
}

# Sets `stopped` to the units that stay down, and `pulling` to those whose ordinary start would start one of them.
find_stops() {
  own=$(sed -n 's/ own.*//p' "$parked")
  down=$(those_down "$(without "$own" "$(watched_units)")")
  rivals=$(units_in "$down" Conflicts,ConflictedBy)
  running_rivals=$(without "$(those_down "$rivals")" "$rivals")
  origins=$(with_ended_stand_in "$down")
  for unit in $(units_in "$running_rivals" Conflicts,ConflictedBy); do
    if has_word "$down" "$unit"; then origins="$origins $unit"; fi
  done
  stopped=$(without "$own" "$(reach "$origins" "$passes_stop_to" those_down)")
  pulling=$(without "$own $stopped" "$(reach "$stopped" WantedBy,RequiredBy,BoundBy those_not_active)")
}

# Marks the units that have lost their job to a stop as parked. Their stand-ins start again, unless the stop was theirs.
park_stopped_jobs() {
  [ -e "$parked" ] || return 0
  reached=$(with_ended_stand_in "$(sed -n 's/ .* watched queued$//p' "$parked")")
  jobless=$(show_each InactiveExitTimestampMonotonic "$(those_down "$reached")" | while read -r unit fact; do
    is_in_this_boot "${fact#*=}" || printf '%s\n' "$unit"
  done)
  [ -n "$jobless" ] || return 0
  with_cluster=$(reach "$daemons" "$passes_stop_to")
  start_stand_ins "$(passed_on_to "$jobless" "$with_cluster")"
  while read -r unit role words; do
    if has_word "$jobless" "$unit"; then
      words=${words% queued}
      if [ "$role" != beyond ] && has_word "$with_cluster" "$unit"; then role=needs; fi
    fi
    printf '%s\n' "$unit $role${words:+ $words}"
  done <"$parked" | save_list
}

# Prints those of the units whose stop was meant for the cluster or for a dependency.
passed_on_to() { # UNITS THOSE_THAT_STOP_WITH_THE_CLUSTER
  watched=$(watched_units)
  for unit in $1; do
    stopped_at=$(property "$(stand_ins_of "$unit")" ActiveExitTimestampMonotonic)
    if has_word "$2" "$unit" && was_down_at muster-waiting.target "$stopped_at"; then
      printf '%s\n' "$unit"
      continue
    fi
    for source in $(without "$(reach "$unit" "$passes_stop_to")" "$(reach "$unit" "$gets_stop_from")"); do
      has_word "$watched" "$source" || continue
      if was_down_at "$(stand_ins_of "$source")" "$stopped_at"; then printf '%s\n' "$unit"; fi
    done
  done
}

was_down_at() { # TARGET TIME
  read_facts "$(show_each "$fact_names" "$1")"
  if [ "${2:-0}" = 0 ]; then
    [ "$active_state" != active ] || is_in_this_boot "$active_exit"
    return
  fi
  if [ "$active_exit" -le "$2" ]; then
    [ "$active_state" != active ] || [ "$2" -le "$active_enter" ]
    return
  fi
  [ "$1" = muster-waiting.target ] && [ "$active_enter" -ge "$2" ] || return 1
  read_facts "$(show_each "$fact_names" "$(stand_ins_of "$1")")"
  [ "$active_exit" -le "$2" ] && is_in_this_boot "$active_exit"
}
