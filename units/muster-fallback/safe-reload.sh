# Leaves out a reload that would make a start fail. src/start/gate/parking/safe-reload.ts explains why.

# In seconds.
max_mount_age=5
command_lists=ExecCondition,ExecStartPre,ExecStart,ExecStartPost,ExecReload,ExecStop,ExecStopPost

# Fails if it has not reloaded systemd.
reload_unless_harmful() {
  [ -z "$(units_at_risk)" ] || return 1
  with_retries systemctl daemon-reload
}

units_at_risk() {
  starting_services=$(units_in_state service activating,reloading)
  stopping_services=$(units_in_state service deactivating)
  those_past_limit TimeoutStartUSec "$starting_services"
  those_past_limit TimeoutStopUSec "$stopping_services"
  those_waiting_for_pid_file "$starting_services"
  case $(systemd_version) in
    239 | 24[0-4]) those_just_begun "$(units_in_state mount mounting)" ;;
    247 | 248) running_relative_commands "$starting_services $stopping_services" ;;
  esac
}

systemd_version() {
  with_retries systemctl show --property=Version | sed 's/^[^0-9]*//; s/[^0-9].*//'
}

those_waiting_for_pid_file() { # SERVICES
  show_each Type,SubState,ControlPID "$1" | grep -w Type=forking | grep -w ControlPID=0 | grep -E ' SubState=start(-post)?( |$)'
}

those_just_begun() { # MOUNTS
  show_each StateChangeTimestampMonotonic "$1" | while read -r unit facts; do
    read_facts "$facts"
    read_uptime
    if [ $((now / 100 - state_change / 1000000)) -lt "$max_mount_age" ]; then printf '%s\n' "$unit"; fi
  done
}

# Prints those that have the prefix `-`, or a further line after them.
running_relative_commands() { # SERVICES
  for service in $1; do
    running_in=
    with_retries systemctl show --property="$command_lists" -- "$service" | while read -r line; do
      [ "${line%%=*}" != "$running_in" ] || printf '%s\n' "$line"
      case $line in
        *'={ path=/'*) ;;
        *' ignore_errors=yes '*' stop_time=[n/a] ; pid='[1-9]*) printf '%s\n' "$line" ;;
        *' stop_time=[n/a] ; pid='[1-9]*) running_in=${line%%=*} ;;
      esac
    done
  done
}

those_past_limit() { # LIMIT_PROPERTY SERVICES
  show_each "StateChangeTimestampMonotonic,$1" "$2" | while read -r unit facts; do
    read_facts "$facts"
    read_uptime
    limit=$(seconds_in "$(printf %s "$facts" | sed "s/StateChangeTimestampMonotonic=[0-9]*//; s/$1=//")")
    if [ -z "$limit" ] || [ "$state_change" = 0 ]; then continue; fi
    if [ $((now / 100 - state_change / 1000000)) -gt "$limit" ]; then printf '%s\n' "$unit"; fi
  done
}

# Nothing is at risk in the pause before a restart.
units_in_state() { # TYPE STATES
  with_retries systemctl list-units --no-legend --full --plain --type="$1" --state="$2" |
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
