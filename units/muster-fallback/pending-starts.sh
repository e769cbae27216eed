# Decides which waiting units still have to start. src/start/gate/parking/pending-starts.ts has the same rules.

# Prints the units that are parked, have lost their job, or have failed without the cluster. Fails if systemd is silent.
find_pending_starts() { # LINES
  described=$(show_each "$fact_names" "$(printf '%s\n' "$1" | sed 's/ .*//')") || return
  printf '%s\n' "$1" | {
    # A here-document would need a writable /tmp in bash, so the arguments hold the facts, one line each.
    blanks=$IFS IFS=$newline
    # shellcheck disable=SC2086
    set -- $described
    IFS=$blanks
    while read -r unit words; do
      read_facts "$1" && shift
      if needs_start "$unit" "$words"; then printf '%s\n' "$unit"; fi
    done
  }
}

# This and the next functions judge the unit of the last `read_facts`.
needs_start() { # UNIT WORDS
  [ -z "$job_id" ] && [ "$load_state" != masked ] || return 1
  if has_word "$2" enabled && [ "$file_state" = disabled ]; then return 1; fi
  if has_failed; then
    ! has_tried_with_cluster "$@"
    return
  fi
  [ "$active_state" = inactive ] || return 1
  if ! has_word "$2" queued; then
    ! is_finished_oneshot
    return
  fi
  if is_in_this_boot "$inactive_exit"; then return 1; fi
  # systemd forgets that a unit has run if no other unit pulls it in.
  [ -n "$(property "$1" WantedBy,RequiredBy,BoundBy,UpheldBy,TriggeredBy)" ] && ! has_tried_with_cluster "$@"
}

# `systemctl reset-failed` makes a failed unit inactive, but by a later change of state.
has_failed() {
  [ "$active_state" != failed ] || return 0
  [ "$active_state" = inactive ] && [ "$inactive_enter" != 0 ] && [ "$state_change" -gt "$inactive_enter" ]
}

is_finished_oneshot() {
  [ "$service_type" = oneshot ] && [ "$active_state" = inactive ] || return 1
  [ "$active_enter" = 0 ] && ! has_failed && is_in_this_boot "$inactive_enter"
}

those_finished_oneshots() { # UNITS
  show_each "$fact_names" "$1" | while read -r described_unit; do
    read_facts "$described_unit"
    if is_finished_oneshot; then printf '%s\n' "${described_unit%% *}"; fi
  done
}

has_tried_with_cluster() { # UNIT WORDS
  [ "$condition_at" != 0 ] || return 1
  for awaited in $(awaited_daemons "$@"); do
    if is_active "$awaited" && [ "$condition_at" -ge "$(property "$awaited" ActiveEnterTimestampMonotonic)" ]; then return 0; fi
    if ! has_word "$2" queued || has_word "$2" own || has_word "$daemons" "$1"; then continue; fi
    first_start=$(first_start_of "$awaited")
    if is_in_this_boot "${first_start:-0}" && [ "$condition_at" -ge "$first_start" ]; then return 0; fi
  done
  return 1
}

# src/start/gate/parking/tried-with-cluster.ts explains the record.
record_first_start() {
  has_cluster_started || write_record "$folder/first-start.$boot" "$(show_each ActiveEnterTimestampMonotonic "$daemons" | sed 's/ .*=/ /')"
}

first_start_of() { # DAEMON
  sed -n "s/^$1 //p" "$folder/first-start.$boot" 2>/dev/null
}

has_cluster_started() {
  for started_daemon in $cluster; do
    first_start=$(first_start_of "$started_daemon")
    if is_in_this_boot "${first_start:-0}"; then return 0; fi
  done
  return 1
}

# A failed pacemaker is ordered after corosync too, but it must get its start, or corosync would vote alone.
awaited_daemons() { # UNIT WORDS
  after=$(property "$1" After)
  if has_word "$2" own || has_word "$daemons" "$1" || has_word "$after" pacemaker.service; then after=; fi
  if has_word "$after" corosync.service; then echo corosync.service; else echo "$cluster"; fi
}

start_pending() { # PATTERN
  start_pending_units "$(listed_with "($1)")"
}

# src/start/gate/parking/triggers.ts lists these units. They come first, because a socket refuses to start after its service.
restart_failed_sockets() {
  sockets=$(grep -s '\.socket beyond' "$parked") || return 0
  start_pending_units "$(find_pending_starts "$sockets")"
}

# Requests these units in the order of the list. Sets `stopped`, and `unstarted` for `mark_before_request`.
start_pending_units() { # UNITS
  stopped=
  due=$(lines_of "$1")
  [ -n "$due" ] || return 0
  ignore_verify_jobs
  find_stops
  # This comes last, so that a silent systemd is not taken for one that knows of no stop.
  units=$(find_pending_starts "$due")
  was_silent=$? ignored_jobs=
  [ "$was_silent" = 0 ] || return 1
  units=$(without "$stopped" "$units")
  [ -n "$units" ] || return 0
  printf 'requesting the parked units: %s\n' "$units"
  unstarted=$(show_each InactiveExitTimestampMonotonic "$units" | sed -n 's/ .*=0$//p')
  # A unit that has failed again and again would be refused for its start limit, and that fails its trigger too.
  triggered=$(units_in "$(printf %s "$units" | tr ' ' '\n' | grep -E '\.(socket|path|automount)$')" Triggers)
  # shellcheck disable=SC2086
  with_retries systemctl reset-failed -- $units $triggered 2>/dev/null
  while_oneshots_are_skipped while_manual_start_is_allowed start_units "$units"
}
