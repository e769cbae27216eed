# Parks the jobs behind the gate, and opens it.

# Parks what still stands behind the gate.
empty_gate() {
  has_job "$gate" && ! is_in_cluster || return 0
  mkdir -p "$folder"
  park_listed
  # muster may still run, and must not take the following stops for an order. src/engine/stop-orders.ts reads the note.
  if is_active muster-waiting.target && ! has_job muster-waiting.target; then
    echo Infinity >"$folder/no-order"
    park_the_rest
    # The target is ordered before the fallback, whose stop may be waiting for this script.
    systemctl start --job-mode=ignore-dependencies muster-waiting.target
    property muster-waiting.target ActiveExitTimestampMonotonic >"$folder/no-order"
  else
    park_the_rest
  fi
  # Those stops have reached the stand-in of a unit that refuses a stop of its own.
  for unit in $last_first; do
    if [ "$(property "$unit" RefuseManualStop)" = yes ]; then systemctl start "$(stand_in_of "$unit")"; fi
  done
}

# Takes the jobs that muster has listed, the last one first, because a job runs as soon as the one before it is gone.
park_listed() {
  last_first='' lines=''
  [ -e "$parked" ] || return 0
  waiting=$(systemctl list-jobs --no-legend --full | while read -r _ unit type job_state _; do
    [ "$type $job_state" != 'start waiting' ] || printf '%s\n' "$unit"
  done)
  while read -r unit words; do
    if has_word "$waiting" "$unit" && ! has_word "$words" beyond; then
      words=${words% queued}
      if ! has_word "$words" own && systemctl start "$(stand_in_of "$unit")"; then words="${words% watched} watched"; fi
      has_word "$daemons" "$unit" || last_first="$unit $last_first"
    fi
    lines="$lines$unit $words
"
  done <"$parked"
  printf %s "$lines" | save_list
  # shellcheck disable=SC2086
  [ -z "$last_first" ] || systemctl stop --no-block --job-mode=ignore-dependencies -- $last_first
}

# An ordinary stop also takes the jobs of all units that require the stopped one.
park_the_rest() {
  queued=$(queued_units)
  gated=$(units_in "$gate" Before | grep -v '\.target$')
  listed=$(cat "$parked" 2>/dev/null)
  for unit in $gated; do
    # sbd refuses a stop, but it is part of corosync and goes with it.
    if has_job "$unit" && ! is_active "$unit"; then systemctl stop --no-block -- "$unit" 2>/dev/null; fi
  done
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

add_to_list() { # UNIT ROLE
  if [ "$(property "$1" UnitFileState)" = enabled ]; then set -- "$@" enabled; fi
  printf '%s\n' "$*" >>"$parked"
}

# A job may also have left the queue because it has run meanwhile.
has_not_run() { # UNIT
  [ "$(property "$1" ConditionTimestampMonotonic)" = 0 ]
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
