# Applies Conflicts= to the parked daemons. src/start/gate/stops/conflicting-unit.ts has the same rules, and explains them.

pulled_in_by=WantedBy,RequiredBy,BoundBy

conflicting_units() { # UNITS
  without shutdown.target "$(units_in "$1" Conflicts,ConflictedBy)"
}

# Sets `rival` to a conflicting unit that no later start has overruled.
find_conflicting_unit() { # [EARLIEST_TIME]
  find_last_start "${1:-}" || return 1
  for rival in $(conflicting_units "$(listed_daemons)"); do
    is_started_after "$rival" "$last_start" || continue
    belongs_to_start "$rival" || may_spare_daemons "$rival" || return 0
  done
  return 1
}

# Parking may have taken the job of a request, and a conflict then leaves muster-requested.target active.
has_conflict_followed_request() {
  requested_at=$(time_of_request) || return 1
  find_conflicting_unit "$requested_at"
}

# The job comes first, so that none begins unseen.
is_started_after() { # UNIT TIME
  # A job has no time, so in doubt a stop wins.
  case $(job_of "$1") in
    'start waiting' | 'restart '*) return 0 ;;
    'stop '*) return 1 ;;
  esac
  read_facts "$(show_each "$fact_names" "$1")"
  case $active_state in inactive | failed) return 1 ;; esac
  [ "$inactive_exit" -gt "$2" ]
}

belongs_to_start() { # UNIT
  is_any_in_file "$(reach "$1" "$pulled_in_by,UpheldBy")"
}

may_spare_daemons() { # UNIT
  [ -z "$(only "$(listed_daemons)" "$(units_in "$1" Conflicts)")" ] || return 1
  if [ "$(property "$1" UnitFileState)" = transient ] && [ -z "$(units_in "$1" TriggeredBy)" ]; then return 0; fi
  [ -z "$(units_in "$1" UpheldBy)" ] || return 0
  pullers=$(units_in "$(reach "$1" "$pulled_in_by" only_targets)" "$pulled_in_by" | grep -v '\.target$')
  show_each InactiveExitTimestampMonotonic,Job "$pullers" | grep -q '=[1-9]'
}

only_targets() { # UNITS
  for name in $1; do
    case $name in *.target) printf '%s\n' "$name" ;; esac
  done
}

# A request with `--job-mode=fail` would leave such a unit running, or be refused because of its job.
stop_overruled_units() { # UNITS
  candidates=$(conflicting_units "$1")
  stopped_anyway=$(units_in "$1" Conflicts)
  for overruled_unit in $(without "$(those_down "$candidates")" "$candidates"); do
    if ! has_word "$stopped_anyway" "$overruled_unit" && would_stop_harm_file "$overruled_unit"; then continue; fi
    find_conflicting_unit "$(time_of_request)" || with_retries systemctl stop --no-block -- "$overruled_unit"
  done
}

# src/start/gate/stops/service-conflicts.ts explains why only the first start counts.
stop_units_overruled_by_services() { # SERVICES
  for service in $(only "$(units_in_file)" "$1"); do
    for winner in $(with_running_conflict "$(those_down "$(reach "$service" Requires,BindsTo those_not_active)")"); do
      if has_not_run "$service" && may_overrule "$winner" "$service"; then stop_rivals "$winner"; fi
    done
  done
}

may_overrule() { # UNIT SERVICE
  read_facts "$(show_each "$fact_names" "$1")"
  if has_failed || is_finished_oneshot; then return 1; fi
  # systemd would refuse the start, so both units would be down.
  ! show_each LoadState "$(reach "$2" Requires,BindsTo)" | grep -qv '=loaded$'
}

stop_rivals() { # UNIT
  rivals=$(without "$daemons" "$(conflicting_units "$1")")
  for loser in $(without "$(those_down "$rivals")" "$rivals"); do
    would_stop_harm_file "$loser" || is_needed_by_daemon "$loser" || with_retries systemctl stop --no-block -- "$loser"
  done
}

is_needed_by_daemon() { # UNIT
  has_word "$(reach "$daemons" "$gets_stop_from")" "$1"
}

would_stop_harm_file() { # UNIT
  belongs_to_start "$1" || is_any_in_file "$(reach "$1" "$passes_stop_to")"
}
