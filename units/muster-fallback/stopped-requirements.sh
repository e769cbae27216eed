# Finds a stopped unit that a parked daemon requires. src/start/gate/stops/stopped-requirement.ts has the same rules, and
# explains them.

# In microseconds.
max_propagation=10000000

# Sets `requirement` to such a unit, unless a later start has overruled its stop.
find_stopped_requirement() {
  # Until the gate opens, systemd itself passes the stop on to the jobs of the daemons.
  ! has_job "$gate" || return 1
  # Parking, or a stop of the cluster, may have stopped these.
  dependent="$(listed_with '.*') $(reach "$daemons" "$passes_stop_to")"
  requirements=$(without "$dependent" "$(reach "$(listed_daemons)" "$gets_stop_from")")
  suspects=$(those_down "$(with_stopped_marker "$(only "$(watched_units)" "$requirements")")")
  [ -n "$suspects" ] || return 1
  find_last_start "$(time_of_request)" || return 1
  for requirement in $suspects; do
    if ! is_any_in_file "$requirement" && is_stopped_by_request_since "$requirement" "$last_start"; then return 0; fi
  done
  return 1
}

is_stopped_by_request_since() { # UNIT TIME
  stopped_at=$(property "$(stop_marker_names "$1")" ActiveExitTimestampMonotonic) || return 1
  [ "$stopped_at" != 0 ] || stopped_at=$(time_of_stop "$1") || return 1
  started_at=$(property "$1" InactiveExitTimestampMonotonic) || return 1
  [ "$stopped_at" -gt "$2" ] && [ "$started_at" -le "$stopped_at" ] || return 1
  if units_in "$1" TriggeredBy | grep -q '\.automount$'; then return 1; fi
  [ -z "$(possible_causes_of_stop "$1" "$stopped_at")" ]
}

time_of_stop() { # UNIT
  read_facts "$(show_each "$fact_names" "$1")"
  [ "$active_state" = inactive ] && [ "$inactive_enter" -gt "$active_exit" ] && echo "$active_exit"
}

possible_causes_of_stop() { # UNIT TIME
  reached=$(reach "$1" "$gets_stop_from")
  have_started=$(show_each InactiveExitTimestampMonotonic "$reached" | sed '/=0$/d; s/ .*//')
  devices=$(units_in "$reached" BindsTo,StopPropagatedFrom | grep '\.device$')
  bound="$devices $(units_in "$have_started" BindsTo,StopPropagatedFrom)"
  group=$(only "$(reach "$1" "$passes_stop_to")" "$reached")
  itself="$1 $(those_down "$group")"
  [ -z "$(only "$bound" "$itself")" ] || itself=$1
  watched=$(watched_units)
  show_each "$fact_names" "$(without "$itself" "$reached")" | while read -r unit facts; do
    if is_cause_of_stop "$unit" "$facts" "$2"; then printf '%s\n' "$unit"; fi
  done
}

is_cause_of_stop() { # DEPENDENCY ITS_FACTS TIME
  request=unknown
  if has_word "$watched" "$1"; then request=$(classify_last_request "$1" "$3"); fi
  [ "$request" != same-stop ] || return 0
  read_facts "$2"
  if ! has_word "$bound" "$1"; then
    [ "$request" = unknown ] && has_stopped_around_or_after "$3"
    return
  fi
  ! was_up_around "$3" || return 1
  if [ "$request" != later ] || [ "$active_exit" -le "$3" ]; then return 0; fi
  property "$1" NRestarts | grep -q '^[1-9]'
}

# Prints what the marker of a dependency shows for a stop at this time: same-stop, later, none or unknown.
classify_last_request() { # DEPENDENCY TIME
  read_facts "$(show_each "$fact_names" "$(stop_marker_names "$1")")"
  if [ "$active_state" = active ] && [ "$active_enter" -lt "$2" ]; then
    echo none
  elif [ "$active_exit" = 0 ]; then
    echo unknown
  elif [ "$active_exit" -gt "$2" ] && ! has_word "$group" "$1"; then
    echo later
  elif has_stopped_around_or_after "$2"; then
    echo same-stop
  else
    echo none
  fi
}

# Judges the unit of the last `read_facts`.
has_stopped_around_or_after() { # TIME
  [ "$active_exit" != 0 ] && [ "$active_exit" -gt $(($1 - max_propagation)) ]
}

# Judges the unit of the last `read_facts`.
was_up_around() { # TIME
  [ "$active_enter" -le "$1" ] || return 1
  [ "$active_state" = active ] || [ "$active_exit" -gt $(($1 + max_propagation)) ]
}
