# Keeps the list of waiting units.

daemon_line='^(corosync|pacemaker|pacemaker_remote)\.service own'

# /run outlives a soft-reboot, but sysinit.target starts again.
find_parked_list() {
  boot=$(property sysinit.target InvocationID) && parked=$folder/parked.$boot
}

# The daemons have the role `needs` if muster.yaml lists none of them.
listed_daemons() {
  { grep -sE "$daemon_line" "$parked" || grep -sE "${daemon_line% own} needs" "$parked"; } | sed 's/ .*//'
}

units_that_waited() {
  sed 's/ .*//' "$folder/waited.$boot" 2>/dev/null
}

# True if the list has a service of muster.yaml that is no daemon.
has_other_services() {
  grep -sE ' own( |$)' "$parked" | grep -qvE "$daemon_line"
}

# Prints the units that muster.yaml names. src/start/gate/unit-ids.ts records them.
units_in_file() {
  cat "$folder/in-file.$boot" 2>/dev/null
}

is_any_in_file() { # UNITS
  [ -n "$(only "$(units_in_file)" "$1")" ]
}

# A unit may keep its times through a soft-reboot or rescue.target. src/system/systemd/earlier-boots.ts has the same rule.
is_in_this_boot() { # TIME
  [ "$1" != 0 ] || return 1
  for boot_boundary in $(units_in 'sysinit.target rescue.target' InactiveEnterTimestampMonotonic); do
    [ "$1" -gt "$boot_boundary" ] || return 1
  done
}

# Replaces the list with the lines of the input.
save_list() {
  new_list=$(cat) && write_record "$parked" "$new_list" || return
  if has_more_than_daemons; then leave_to_next_start; else rm -f "$folder/unpark"; fi
}

has_more_than_daemons() {
  grep -qsvE "$daemon_line" "$parked"
}

# muster-unpark.service runs only while this flag exists.
leave_to_next_start() {
  if has_more_than_daemons; then true >"$folder/unpark"; fi
}

# Requests the parked units whose role matches, and takes them off the list.
request() { # PATTERN
  [ -e "$parked" ] || return 0
  park_stopped_jobs
  pattern="($1)( enabled)?( watched)?( queued)?"
  # systemd refuses a start while something stops, and the daemons may have lost their jobs again.
  if ! start_pending "$pattern" || ! cluster_is is_up_or_queued; then
    # The next start of the cluster brings what has not run by then.
    mark_queued "$1"
    return
  fi
  # A run takes a unit that has left the list for one that was requested.
  if [ -n "$stopped" ] && ! is_run_in_progress; then stopped=; fi
  requested=$(without "$stopped" "$(listed_with "$pattern")")
  grep -s . "$parked" | while read -r unit words; do
    has_word "$requested" "$unit" || printf '%s %s\n' "$unit" "$words"
  done | save_list
}

listed_with() { # PATTERN
  grep -sE " $1\$" "$parked" | sed 's/ .*//'
}

lines_of() { # UNITS
  grep -s . "$parked" | while read -r unit words; do
    if has_word "$1" "$unit"; then printf '%s %s\n' "$unit" "$words"; fi
  done
}

# Call this after `start_pending`. A stopped unit got no job, so it stays parked.
mark_queued() { # PATTERN
  [ -e "$parked" ] || return 0
  add_queued "$(without "$stopped" "$(listed_with "($1)( enabled)?( watched)?")")"
}

add_queued() { # UNITS
  while read -r unit words; do
    if has_word "$1" "$unit"; then words="$words queued"; fi
    printf '%s %s\n' "$unit" "$words"
  done <"$parked" | save_list
}

remove_queued() { # UNITS
  while read -r unit words; do
    if has_word "$1" "$unit"; then words=${words% queued}; fi
    printf '%s %s\n' "$unit" "$words"
  done <"$parked" | save_list
}

# The units beyond a target of the boot are left to `catch_up`, because no order would make them wait for the daemons.
request_all() {
  restart_failed_sockets
  request '(own|needs|wants|follows)( late)?'
}
