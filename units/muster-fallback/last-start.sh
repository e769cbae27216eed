# A later start overrules a conflict and the stop of a requirement. src/start/gate/stops/last-start.ts has the same rules.

# Sets `last_start` to the time at which somebody last started muster, or to a later given time. Fails if that is unknown.
find_last_start() { # TIME
  read_note watching
  [ -n "$note" ] || return 1
  last_start=$note
  read_note by-hand
  for start_time in $note $1; do
    [ "$start_time" -le "$last_start" ] || last_start=$start_time
  done
}

time_of_request() {
  property muster-requested.target ActiveEnterTimestampMonotonic
}

# muster writes this note too, but only if its program can run.
record_start_by_hand() {
  started_at=$(property muster.service InactiveExitTimestampMonotonic) && write_note by-hand "$started_at"
}
