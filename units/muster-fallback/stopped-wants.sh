# Leaves a stopped unit down although a daemon wants it. src/start/gate/stops/stopped-wants.ts has the same rules, and
# explains them.

# Sets `omitted` to the stopped units that a request would start through these daemons.
find_stopped_wants() { # DAEMONS
  omitted=
  [ -n "$stopped" ] && [ -z "$follows_start" ] || return 0
  pulled_in=$(requested_with "$1")
  for stopped_unit in $(only "$(reach "$pulled_in" "$gets_stop_from")" "$stopped"); do
    may_daemon_lack "$stopped_unit" || continue
    is_stop_harmless "$stopped_unit" || continue
    if has_word "$pulled_in" "$stopped_unit"; then
      omitted="$omitted $stopped_unit"
    elif [ -n "$(with_stopped_marker "$stopped_unit")" ]; then
      omitted="$omitted $(only "$pulled_in" "$(reach "$stopped_unit" "$passes_stop_to")")"
    fi
  done
}

# src/start/gate/stops/dropped-wants.ts explains why a late request leaves these units out.
dropped_wants() { # UNITS_THAT_ARE_DOWN
  all_listed=$(listed_with '.*')
  unlisted=$(without "$all_listed" "$1")
  listed_rivals=$(only "$all_listed" "$(conflicting_units "$unlisted")")
  losers=$(only "$(conflicting_units "$listed_rivals")" "$unlisted")
  for loser in $(without "$losers $(units_that_waited) $(units_in_file)" "$(with_running_conflict "$unlisted")"); do
    if has_not_run "$loser" && [ -n "$(units_in "$loser" "$pulled_in_by")" ]; then losers="$losers $loser"; fi
  done
  for loser in $losers; do
    stopping_too=$(reach "$loser" "$passes_stop_to")
    if [ -z "$(only "$all_listed" "$stopping_too")" ] && is_stop_harmless "$loser"; then printf '%s\n' "$stopping_too"; fi
  done
}

# Adds to `omitted` the dropped units that these requests would start, also through a daemon whose job is still queued.
omit_dropped_wants() { # UNITS
  [ -n "$dropped" ] || return 0
  pulled_in=$(only "$dropped" "$(requested_with "$1 $(only "$daemons" "$(queued_units)")")")
  omitted=$(without '' "$omitted $pulled_in")
}

requested_with() { # UNITS
  reach "$1" Wants,Requires,BindsTo those_not_active
}

may_daemon_lack() { # UNIT
  find_last_start "$(time_of_request)" || return 1
  if has_started_rival "$1"; then return 0; fi
  [ -n "$(with_stopped_marker "$1")" ] || return 1
  if has_not_run "$1"; then was_stopped_while_waiting "$1"; else is_stopped_by_request_since "$1" "$last_start"; fi
}

has_started_rival() { # UNIT
  for other_unit in $(conflicting_units "$1"); do
    if is_started_after "$other_unit" "$last_start" && ! belongs_to_start "$other_unit"; then return 0; fi
  done
  return 1
}

# BindsTo= stops only a running unit, so a dependency that waits too is no cause.
was_stopped_while_waiting() { # UNIT
  stopped_at=$(property "$(stop_marker_names "$1")" ActiveExitTimestampMonotonic) || return 1
  [ "$stopped_at" -gt "$last_start" ] || return 1
  [ -z "$(without "$(units_that_waited)" "$(possible_causes_of_stop "$1" "$stopped_at")")" ]
}

is_stop_harmless() { # UNIT
  stopping_too=$(reach "$1" "$passes_stop_to")
  [ -z "$(only "$daemons $indispensable" "$(units_in "$stopping_too" "$passes_stop_to")")" ] || return 1
  [ -z "$(without "$(those_down "$stopping_too")" "$stopping_too")" ]
}

# Requests each unit through a target of its own, so that the order and the refusals are those of a plain request.
# systemd loads a new file without a reload, so this also starts the units whose RefuseManualStart= is still set.
send_start_through_targets() { # UNITS
  targets=
  for due_unit in $1; do
    target=$(request_target_name "$due_unit")
    replace_file "$runtime_units/$target" "$(request_target_text "$due_unit")"
    targets="$targets $target"
  done
  send_start fail "$targets"
  send_status=$?
  for target in $targets; do rm -f "$runtime_units/$target"; done
  return "$send_status"
}

with_refused_target() { # UNITS TRANSACTION
  for due_unit in $1; do
    has_word "$2" "$(request_target_name "$due_unit")/start." || printf '%s\n' "$due_unit"
  done
}

request_target_name() { # UNIT
  printf 'muster-request-%s-%s.target\n' $$ "$1" | tr @ :
}

request_target_text() { # UNIT
  printf '%s\n' '[Unit]' "Description=Request for $1 (muster)" DefaultDependencies=no StopWhenUnneeded=yes
  printf '%s\n' "Requires=$1" "Conflicts=${omitted# }"
  has_word "$daemons" "$1" || return 0
  # The daemon may pull in a waiting unit only through a stopped one.
  printf 'Wants=%s\n' "$(without "$daemons $stopped" "$(only "$(requested_with "$1")" "$(units_that_waited)")")"
}
