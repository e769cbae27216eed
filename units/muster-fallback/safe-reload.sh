# Leaves out a reload that would make systemd kill a service. src/start/gate/parking/safe-reload.ts explains why.

# Fails if it has not reloaded systemd.
reload_unless_harmful() {
  [ -z "$(services_past_limit TimeoutStartUSec activating,reloading)" ] || return 1
  [ -z "$(services_past_limit TimeoutStopUSec deactivating)" ] || return 1
  with_retries systemctl daemon-reload
}

services_past_limit() { # LIMIT_PROPERTY ACTIVE_STATES
  show_each "StateChangeTimestampMonotonic,$1" "$(services_in_state "$2")" | while read -r unit facts; do
    read_facts "$facts"
    read_uptime
    limit=$(seconds_in "$(printf %s "$facts" | sed "s/StateChangeTimestampMonotonic=[0-9]*//; s/$1=//")")
    if [ -z "$limit" ] || [ "$state_change" = 0 ]; then continue; fi
    if [ $((now / 100 - state_change / 1000000)) -gt "$limit" ]; then printf '%s\n' "$unit"; fi
  done
}

# The pause before a restart has no such limit.
services_in_state() { # ACTIVE_STATES
  with_retries systemctl list-units --no-legend --full --plain --type=service --state="$1" |
    while read -r unit _ _ sub_state _; do
      case $sub_state in *auto-restart*) ;; *) printf '%s\n' "$unit" ;; esac
    done | grep -vxE "$own_units"
}

# Converts a time such as `1min 30s` to whole seconds. Prints nothing for a day or more, or for no limit.
seconds_in() { # TIME
  seconds=0
  for part in $1; do
    number=${part%%[!0-9]*}
    case $part in
      *[0-9]h) seconds=$((seconds + number * 3600)) ;;
      *[0-9]min) seconds=$((seconds + number * 60)) ;;
      *[0-9]s) seconds=$((seconds + number)) ;;
      *[0-9][mu]s) ;;
      *) return 0 ;;
    esac
  done
  echo "$seconds"
}
