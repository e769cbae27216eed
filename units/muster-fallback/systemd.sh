# Asks systemd about units and jobs.

# Repeats a command that systemd may not have answered, as during a re-exec. A second run of it must do no harm.
with_retries() { # COMMAND...
  for retries_left in 2 1 0; do
    reply=$("$@")
    reply_status=$?
    may_retry "$reply_status" "$retries_left" || break
  done
  [ -z "$reply" ] || printf '%s\n' "$reply"
  return "$reply_status"
}

# A lost connection gives the status 1. So do a few refusals, whose retries follow at once and fail too.
may_retry() { # STATUS RETRIES_LEFT
  [ "$1" = 1 ] && [ "$2" != 0 ] && wait_for_systemd
}

wait_for_systemd() (
  read_uptime
  give_up_at=$((now + reexec_limit * 100))
  until systemctl show --property=Version >/dev/null 2>&1; do
    read_uptime
    [ "$now" -lt "$give_up_at" ] || return 1
    sleep 1
  done
)

# Prints the output of a command without its errors. Fails if the command fails or takes too long.
run_within() { # SECONDS COMMAND...
  # No signal ends a command that hangs on a disk. So it is not the child of timeout, and it gets a pipe of its own.
  time_limit=$1
  shift
  # shellcheck disable=SC2016
  timeout "$time_limit" sh -c 'answer=$("$@"); status=$?; printf %s "$answer"; exit "$status"' sh "$@" 2>/dev/null
}

# Sets `now`, in hundredths of a second.
read_uptime() {
  read -r uptime _ <"$root/proc/uptime"
  # The 1 keeps the shell from reading 08 as an octal number.
  now=$((${uptime%.*} * 100 + 1${uptime#*.} - 100))
}

property() { # UNIT NAME
  with_retries systemctl show --value --property="$2" -- "$1"
}

has_job() { # UNIT
  case $(property "$1" Job) in '' | 0) return 1 ;; esac
}

is_active() { # UNIT...
  with_retries systemctl --quiet is-active -- "$@"
}

is_up_or_queued() { # UNIT
  has_job "$1" || is_active "$1"
}

is_stopped() { # UNIT
  [ "$(property "$1" ActiveState)" = inactive ] && [ "$(property "$1" LoadState)" = loaded ]
}

cluster_is() { # TEST
  for daemon in $cluster; do
    if "$1" "$daemon"; then return 0; fi
  done
  return 1
}

is_in_cluster() {
  is_active corosync.service pacemaker_remote.service
}

# Prints the units that these properties name. A name with a backslash is shown in quotes, with the backslash doubled.
units_in() { # UNITS PROPERTIES
  case $1 in *[![:space:]]*) ;; *) return 0 ;; esac
  # shellcheck disable=SC2086
  named_units=$(with_retries systemctl show --value --property="$2" -- $1)
  case $named_units in
    *'"'*) named_units=$(printf %s "$named_units" | tr ' ' '\n' | sed '/^"/ { s/"//g; s/\\\\/\\/g; }') ;;
  esac
  # shellcheck disable=SC2046
  printf '%s\n' $(without '' "$named_units")
}

# `show_each` hides these words of the form `Job=ID`.
ignored_jobs=

# Prints `UNIT NAME=VALUE...` for each unit. One call asks for all of them, because corosync may be waiting.
show_each() { # PROPERTIES UNITS
  asked=$1
  # shellcheck disable=SC2086
  set -- $2
  [ $# -gt 0 ] || return 0
  answer=$(with_retries systemctl show --property="$asked" -- "$@") || return
  printf '%s\n\n' "$answer" | for name; do
    while read -r line && [ -n "$line" ]; do
      if has_word "$ignored_jobs" "$line"; then line=Job=; fi
      name="$name $line"
    done
    printf '%s\n' "$name"
  done
}

fact_names=ActiveState,Job,LoadState,UnitFileState,Type,ConditionTimestampMonotonic,StateChangeTimestampMonotonic
fact_names=$fact_names,InactiveExitTimestampMonotonic,ActiveEnterTimestampMonotonic
fact_names=$fact_names,ActiveExitTimestampMonotonic,InactiveEnterTimestampMonotonic

# Sets a variable for each of `fact_names`, from a line of `show_each`.
read_facts() { # LINE
  active_state='' job_id='' load_state='' file_state='' service_type=''
  condition_at=0 state_change=0 inactive_exit=0 active_enter=0 active_exit=0 inactive_enter=0
  for fact in $1; do
    value=${fact#*=}
    case ${fact%%=*} in
      ActiveState) active_state=$value ;;
      Job) job_id=${value#0} ;;
      LoadState) load_state=$value ;;
      UnitFileState) file_state=$value ;;
      Type) service_type=$value ;;
      ConditionTimestampMonotonic) condition_at=$value ;;
      StateChangeTimestampMonotonic) state_change=$value ;;
      InactiveExitTimestampMonotonic) inactive_exit=$value ;;
      ActiveEnterTimestampMonotonic) active_enter=$value ;;
      ActiveExitTimestampMonotonic) active_exit=$value ;;
      InactiveEnterTimestampMonotonic) inactive_enter=$value ;;
    esac
  done
}

# Prints the units that neither run nor start.
those_down() { # UNITS
  show_each ActiveState,Job "$1" | sed -nE '/=deactivating/ s/ .*//p; /Job=[1-9]/d; /=(inactive|failed)/ s/ .*//p'
}

those_not_active() { # UNITS
  show_each ActiveState "$1" | sed '/=active$/d; s/ .*//'
}

those_enabled() { # UNITS
  show_each UnitFileState "$1" | sed -n 's/ .*=enabled$//p'
}

# Prints the units and all that the properties lead to. It enters no daemon, and only units that the filter prints.
reach() { # UNITS PROPERTIES [FILTER]
  found=$1 level=$1
  while [ -n "$level" ]; do
    level=$(without "$found $daemons" "$(units_in "$level" "$2" | grep -vxE "$own_units")")
    [ $# -lt 3 ] || level=$("$3" "$level")
    found="$found $level"
  done
  printf '%s\n' "$found"
}

queued_units() {
  with_retries systemctl list-jobs --no-legend --full | while read -r _ unit _; do printf '%s\n' "$unit"; done
}

# Requisite= gives a unit a job that does not start it. A request turns that job into a start job with the same id.
ignore_verify_jobs() {
  ignored_jobs=$(with_retries systemctl list-jobs --no-legend --full | sed -n 's/^ *\([0-9]*\) .* verify-active .*/Job=\1/p')
}

with_start_job() { # STATE
  with_retries systemctl list-jobs --no-legend --full | while read -r _ unit type job_state _; do
    [ "$type $job_state" != "start $1" ] || printf '%s\n' "$unit"
  done
}

with_waiting_start() {
  with_start_job waiting
}

# Prints the type and the state of the unit's job.
job_of() { # UNIT
  with_retries systemctl list-jobs --no-legend --full | while read -r _ unit type job_state _; do
    [ "$unit" != "$1" ] || echo "$type $job_state"
  done
}

has_stop_job() { # UNIT
  case $(job_of "$1") in 'stop '*) ;; *) return 1 ;; esac
}

stop_alone() { # UNITS
  # shellcheck disable=SC2086
  [ -z "$1" ] || systemctl stop --no-block --job-mode=ignore-dependencies -- $1 2>/dev/null
}

wait_until() { # SECONDS COMMAND...
  left=$1
  shift
  until "$@" || [ $((left -= 1)) -lt 0 ]; do sleep 1; done
}
