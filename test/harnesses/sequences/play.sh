#!/bin/bash
# Runs in a node that boots: play.sh MOMENT plain|other STOPPER [ACTION PAUSE]... Prints a trace, whose lines laws.ts explains.
# After the actions the SAN comes. If the cluster then stays down, the script starts it to see what comes with it.
set -u
trace=/run/trace
commands=$2
stopper=$3
units=(corosync pacemaker app db shop web needer)
# In seconds, and only for what hangs.
timeout_seconds=60
typed_runs=()

# Reading a pipe that stays empty is a sleep without a process.
exec {silence}<> <(:)
pause() { read -rt "$1" -u "$silence" || true; }

note() { # TYPE TEXT
  local now=${EPOCHREALTIME/./}
  echo "$1|$2|${now%???}" >>$trace
  echo "$1 $2"
}

wait_until() { # INTERVAL COMMAND...
  local deadline=$((SECONDS + timeout_seconds))
  until "${@:2}"; do
    [ $SECONDS -lt $deadline ] || return 1
    pause "$1"
  done
}

exists() { compgen -G "$1" >/dev/null; }

has_processes() { # SERVICE
  read -r _ 2>/dev/null <"/sys/fs/cgroup/system.slice/$1.service/cgroup.procs"
}

# muster cancels a request that comes before it has recorded the wait.
reach() { # MOMENT
  wait_until 0.05 exists '/run/muster/boot-waits.*' || return
  case $1 in
    before-parking) pause 0.7 ;;
    during-parking) wait_until 0.005 exists /run/muster/unpark ;;
    after-parking) wait_until 0.1 has_processes web ;;
  esac
}

ask() {
  timeout $timeout_seconds systemctl "$@"
  [ $? != 124 ] || note stuck "systemctl $*"
}

act() { # ACTION
  case $1 in
    'start cluster') ask start corosync && ask start pacemaker ;;
    'stop cluster') ask stop pacemaker && ask stop corosync ;;
    'start pacemaker') ask start pacemaker ;;
    start\ * | restart\ *) ask "${1% *}" --no-block "${1#* }" ;;
    stop\ *) ask stop "${1#* }" ;;
    'kill muster') ask kill --kill-who=main --signal=KILL muster ;;
    'kill watcher') ask kill --kill-who=main --signal=KILL muster-fallback ;;
    'kill gate') ask kill --kill-who=main --signal=KILL muster-gate ;;
    'reload muster') ask kill --kill-who=main --signal=HUP muster ;;
    'reload systemd') ask daemon-reload ;;
    'reexec systemd') ask daemon-reexec && wait_until 0.1 systemctl --quiet is-active sysinit.target ;;
    'provide san') : >/run/san ;;
  esac
}

# If muster refuses a command, as while another run starts the daemons, the administrator turns to systemctl.
act_by_other_command() { # ACTION
  case $1 in
    'stop cluster') timeout $timeout_seconds muster down --force || act 'stop cluster' ;;
    'stop corosync') ask stop muster && act 'stop corosync' ;;
    'stop pacemaker') stop_through_other_unit ;;
    'restart muster') take_over_wait || act 'restart muster' ;;
    'kill watcher') ask try-restart --no-block muster-fallback ;;
    'kill gate') ask try-restart --no-block muster-gate ;;
    'reload systemd')
      if systemctl --quiet is-failed app; then note reset app; fi
      ask reset-failed
      ;;
    'provide san') timeout $timeout_seconds muster skip san || act 'provide san' ;;
    *) act "$1" ;;
  esac
}

# The unit may be in the wanted state already, and a command that changes nothing leaves no trace.
stop_through_other_unit() {
  if [ "$stopper" = store ]; then ask start store && ask stop store; else ask restart "$stopper"; fi
}

is_typed_run_over() { ! kill -0 "$typed_run" 2>/dev/null; }
has_first_line() { grep -q 'prerequisites\?, then' "$1"; }
has_first_line_or_ended() { has_first_line "$1" || is_typed_run_over; }

# The manual says that only a run which takes over from muster.service hears a stop, and only after its first line.
take_over_wait() {
  local output
  [ "$(systemctl is-active muster)" = activating ] || return 1
  output=$(mktemp)
  muster up > >(tee "$output") 2>&1 </dev/null &
  typed_run=$!
  typed_runs+=("$typed_run")
  wait_until 0.02 has_first_line_or_ended "$output" && has_first_line "$output"
}

play() { # ACTION [plain|other]
  note begin "$1"
  if [ "${2:-}" = other ]; then act_by_other_command "$1"; else act "$1"; fi
  note end "$1"
}

is_at_rest() {
  local jobs typed_run
  for typed_run in "${typed_runs[@]}"; do is_typed_run_over || return 1; done
  ! has_processes muster && ! has_processes muster-fallback || return 1
  [[ $(systemctl is-active muster muster-fallback) != *ing* ]] || return 1
  jobs=$(systemctl list-jobs --no-legend) && [ -z "$jobs" ]
}

note_rest() {
  local states index pairs=()
  if ! wait_until 0.3 is_at_rest; then
    note stuck "muster is $(systemctl is-active muster), jobs: $(systemctl list-jobs --no-legend | xargs)"
    return 1
  fi
  mapfile -t states < <(systemctl is-active "${units[@]}")
  for index in "${!units[@]}"; do pairs+=("${units[index]}=${states[index]}"); done
  note rest "${pairs[*]}"
}

play_all() { # [ACTION PAUSE]...
  local is_requested=
  while [ $# -gt 0 ]; do
    play "$1" "$commands"
    case $1 in
      'start cluster' | 'start pacemaker') is_requested=yes ;;
      'stop cluster' | 'stop pacemaker' | 'stop corosync') is_requested= ;;
    esac
    pause "$2"
    shift 2
  done
  # The SAN would hide a lost request.
  if [ -n "$is_requested" ] && ! wait_until 0.1 has_processes pacemaker; then note unheard pacemaker; fi
  play 'provide san'
  note_rest && ! has_processes pacemaker || return
  play 'start cluster'
  note_rest
}

if reach "$1"; then
  play_all "${@:4}" > >(exec systemd-cat --identifier=sequence) 2>&1
else
  note stuck "the boot before $1" >&2
fi
cat $trace
