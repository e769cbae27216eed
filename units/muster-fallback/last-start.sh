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
  read_logged_starts
  [ -z "$is_logged_restart" ] || return 0
  started_at=$(property muster.service InactiveExitTimestampMonotonic) && write_note by-hand "$started_at"
}

# Sets `logged_by_hand_at` to the time of the last start of muster.service by hand, or to 0. Sets `is_logged_restart` if
# systemd itself has started the current invocation.
read_logged_starts() {
  scheduled_entry=MESSAGE_ID=5eb03494b6584870a536b337290809b3 starting_entry=MESSAGE_ID=7d4958e842da4a758f6c1cdc7b36dcc5
  logged=$(run_within 3 journalctl --boot --quiet --lines=20 --output=export \
    --output-fields=MESSAGE,MESSAGE_ID,INVOCATION_ID _PID=1 UNIT=muster.service "$scheduled_entry" "$starting_entry")
  logged_by_hand_at=0 is_logged_restart='' previous_entry='' is_requested=''
  for logged_field in $logged; do
    case $logged_field in
      __MONOTONIC_TIMESTAMP=*) logged_at=${logged_field#*=} ;;
      "$scheduled_entry") previous_entry=scheduled is_logged_restart=yes ;;
      # From version 257, systemd carries out a start during RestartSec= as its own restart, "on client request,".
      request,) is_requested=yes ;;
      "$starting_entry")
        if [ "$previous_entry" = starting ] || [ -n "$is_requested" ]; then
          logged_by_hand_at=$logged_at is_logged_restart=''
        fi
        previous_entry=starting is_requested=''
        ;;
    esac
  done
  # A journal that lags behind still ends with an earlier invocation.
  has_word "$logged" "INVOCATION_ID=$invocation" || is_logged_restart=''
}
