# Parks the jobs behind the gate, and opens it.

# Parks what still stands behind the gate.
empty_gate() {
  may_park || return 0
  mkdir -p "$folder"
  park_stopped_jobs
  park_listed
  park_the_rest
  # Those stops have reached the stand-in of a unit that refuses a stop of its own.
  start_stand_ins "$(show_each RefuseManualStop "$last_first" | sed -n 's/ .*=yes$//p')"
  park_stopped_jobs
}

# A request wins once muster has begun to listen. It is tested last, because a stop of the daemons would cancel it.
may_park() {
  has_job "$gate" && ! is_in_cluster || return 1
  [ ! -e "$folder/boot-waits.$boot" ] || ! is_active muster-requested.target
}

# Takes the jobs that muster has listed, the last one first, because a job runs as soon as the one before it is gone.
park_listed() {
  last_first='' lines='' was_waiting=''
  [ -e "$parked" ] || return 0
  if is_active muster-waiting.target; then was_waiting=yes; fi
  waiting=$(ask systemctl list-jobs --no-legend --full | while read -r _ unit type job_state _; do
    [ "$type $job_state" != 'start waiting' ] || printf '%s\n' "$unit"
  done)
  while read -r unit words; do
    if has_word "$waiting" "$unit" && ! has_word "$words" beyond; then
      words=${words% queued}
      if ! has_word "$words" own && ! has_word "$words" watched && start_stand_ins "$unit"; then words="$words watched"; fi
      has_word "$daemons" "$unit" || last_first="$unit $last_first"
    fi
    lines="$lines$unit $words
"
  done <"$parked"
  printf %s "$lines" | save_list
  [ -n "$last_first" ] || return 0
  # shellcheck disable=SC2086
  systemctl stop --no-block --job-mode=ignore-dependencies -- $last_first
  # A stop of the cluster in this moment has reached the stand-ins through the jobs, but it was not meant for the units.
  if [ -n "$was_waiting" ] && ! is_active muster-waiting.target; then start_stand_ins "$last_first"; fi
}

# An ordinary stop also takes the jobs of all units that require the stopped one.
park_the_rest() {
  queued=$(queued_units)
  gated=$(units_in "$gate" Before | grep -v '\.target$')
  listed=$(cat "$parked" 2>/dev/null)
  stop_gated "$(show_each ActiveState,Job "$gated" | sed -nE '/=active( |$)/d; /Job=[1-9]/ s/ .*//p')"
  for unit in $(printf '%s\n' "$queued" | grep -vxE "$own_units|sbd(_remote)?[.]service"); do
    if has_word "$listed" "$unit" || has_job "$unit" || [ "$(property "$unit" ActiveState)" != inactive ]; then continue; fi
    if [ "$unit" != corosync-qdevice.service ] && has_word "$gated" "$unit"; then
      add_to_list "$unit" own
    elif has_not_run "$unit"; then
      add_to_list "$unit" needs
    fi
  done
  true >"$folder/unpark"
}

# Few calls stand between the tests and the stop, because an instruction that comes in between is lost.
stop_gated() { # UNITS
  [ -n "$1" ] && may_park || return 0
  read_facts "$(show_each ActiveState,Job muster-waiting.target)"
  is_waiting=
  if [ "$active_state" = active ] && [ -z "$job_id" ]; then is_waiting=yes; fi
  # muster may still run, and must not take this stop for an order. It reads the note.
  [ -z "$is_waiting" ] || echo Infinity >"$folder/no-order"
  # sbd refuses a stop, but it is part of corosync and goes with it.
  # shellcheck disable=SC2086
  systemctl stop --no-block -- $1 2>/dev/null
  [ -n "$is_waiting" ] || return 0
  # The target is ordered before the fallback, whose stop may be waiting for this script.
  systemctl start --job-mode=ignore-dependencies muster-waiting.target
  property muster-waiting.target ActiveExitTimestampMonotonic >"$folder/no-order"
}

add_to_list() { # UNIT ROLE
  if [ "$(property "$1" UnitFileState)" = enabled ]; then set -- "$@" enabled; fi
  printf '%s\n' "$*" >>"$parked"
}

# A job may also have left the queue because it has run meanwhile.
has_not_run() { # UNIT
  tried_at=$(property "$1" ConditionTimestampMonotonic) && ! is_in_this_boot "$tried_at"
}

# The stop of the target tells `gate_ended` that this is meant.
open_gate() {
  systemctl stop --no-block --job-mode=ignore-dependencies muster-boot.target "$gate" 2>/dev/null
}

let_through() {
  request_all
  open_gate
}

# The cluster stays down. Units that are only ordered after it start, as they do on a disabled node. They stay on the list,
# because they may fail without the cluster.
leave_down() {
  empty_gate
  open_gate
  [ -e "$parked" ] || return 0
  park_stopped_jobs
  start_owed 'follows( late)?( enabled)?( watched)?'
  mark_queued 'follows( late)?'
}

gate_ended() {
  # `systemctl stop 'muster*'` stops the target too, but it also leaves a job for the fallback, which stops after the gate.
  is_active muster-boot.target || has_job muster-fallback.service || return 0
  # A fallback that cannot run would never start the parked jobs.
  case $(property muster-fallback.service Result) in exit-code | resources) return 0 ;; esac
  # systemd 239 calls a shutdown `starting` if the boot has not ended.
  if [ "$(systemctl is-system-running)" = stopping ] || has_job shutdown.target; then return 0; fi
  find_parked_list && empty_gate
}
