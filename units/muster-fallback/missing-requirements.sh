# Decides whether a unit can start alone. src/start/gate/parking/missing-requirements.ts has the same rule, and explains it.

has_requirements() { # UNIT ALL_THAT_GET_A_REQUEST THOSE_AFTER_THE_UNIT
  bound_to_unit=$(only "$2" "$(units_in "$1" BoundBy)")
  upcoming=$(without "$(units_in "$1" After)" "$3")
  passable=$(only "$alone $pulling" "$upcoming")
  starting_alone=$(reach "$1" Requires,BindsTo,Requisite those_passable)
  accepted="$bound_to_unit $(reach "$1" Requires those_passable)"
  for dependent in $starting_alone; do
    needed_first=$(without "$(units_before "$dependent" "$1 $upcoming")" "$(units_in "$dependent" BindsTo,Requisite)")
    requirements="$needed_first $(without "$1 $upcoming" "$(units_in "$dependent" Requires)")"
    for required in $(those_down "$(without "$accepted" "$requirements")"); do
      case $required in *.slice) continue ;; esac
      read_facts "$(show_each "$fact_names" "$required")"
      if was_skipped "$required" && ! has_word "$needed_first" "$required"; then continue; fi
      is_finished_oneshot || return 1
    done
  done
}

units_before() { # UNIT UNITS
  for earlier in $2; do
    [ "$earlier" != "$1" ] || return 0
    printf '%s\n' "$earlier"
  done
}

# This judges the unit of the last `read_facts`.
was_skipped() { # UNIT
  is_in_this_boot "$condition_at" && [ "$(property "$1" ConditionResult)" = no ]
}

# A run requests its services and the late units in their turn.
units_left_to_run() {
  is_run_in_progress && later_lines=$(grep -sE ' (own|late)( |$)' "$parked") || return 0
  find_pending_starts "$later_lines"
}
