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
  [ "$(logged_start)" != restart ] || return 0
  started_at=$(property muster.service InactiveExitTimestampMonotonic) && write_note by-hand "$started_at"
}

# Prints how the current invocation of muster.service began, if the journal proves it: `restart` or `by-hand`.
logged_start() {
  scheduled=MESSAGE_ID=5eb03494b6584870a536b337290809b3 starting=MESSAGE_ID=7d4958e842da4a758f6c1cdc7b36dcc5
  entries=$(timeout 3 journalctl --boot --quiet --lines=2 --output=export --output-fields=MESSAGE_ID,INVOCATION_ID \
    _PID=1 UNIT=muster.service "$scheduled" "$starting" 2>/dev/null)
  has_word "$entries" "INVOCATION_ID=$invocation" || return 0
  case $entries in
    *"$scheduled"*"$starting"*) echo restart ;;
    *"$starting"*"$starting"*) echo by-hand ;;
  esac
}
