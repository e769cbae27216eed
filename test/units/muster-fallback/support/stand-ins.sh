# shellcheck shell=sh disable=SC1090,SC1091,SC2034,SC2154
# The stand-ins for systemctl, sleep and timeout. They are functions, because a process for each call would be slow.
# They share the shell with the script, so their own names begin with an underscore.
_state=$MUSTER_FALLBACK_ROOT/stand-ins

# The time is in a file, because a subshell may sleep too.
_read_second() {
  IFS=. read -r _second _rest <"$MUSTER_FALLBACK_ROOT/proc/uptime"
  _second=$((_second - 100))
}

# A unit is a file of assignments, of which the last one counts.
_load() { # UNIT
  . "$_state/defaults"
  [ ! -e "$_state/units/$1" ] || . "$_state/units/$1"
}

_change() { # UNIT ASSIGNMENTS
  printf '%s\n' "$2" >>"$_state/units/$1"
}

_show() { # UNIT
  if [ -e "$_state/steps/$1" ]; then . "$_state/steps/$1" && rm "$_state/steps/$1"; fi
  Id=$1
  _load "$1"
  _left=$_names
  while [ -n "$_left" ]; do
    _name=${_left%%,*} _left=${_left#*,}
    eval "_value=\${$_name-unknown}"
    [ "$_value" != unknown ] || _unknown "the property $_name"
    case $_options in *--value*) printf '%s\n' "$_value" ;; *) printf '%s=%s\n' "$_name" "$_value" ;; esac
  done
}

_list_jobs() {
  while read -r _unit; do
    _load "$_unit"
    [ -z "$Job" ] || printf '%s %s %s %s\n' "$Job" "$_unit" "$JobType" "$JobState"
  done <"$_state/names"
}

_list_units() { # TYPE STATES
  while read -r _unit; do
    [ "${_unit##*.}" = "${1%% *}" ] || continue
    _load "$_unit"
    case ,$2, in *,"$ActiveState",* | *,"$SubState",*) printf '%s loaded %s %s\n' "$_unit" "$ActiveState" "$SubState" ;; esac
  done <"$_state/names"
}

_start() { # UNIT
  _file=$MUSTER_FALLBACK_ROOT/run/systemd/system/$1
  [ ! -f "$_file" ] || cat "$_file" >>"$_state/written-units"
  _load "$1"
  [ "$LoadState" != bad-setting ] || return 1
  case $_options in *--show-transaction*) printf 'Enqueued anchor job 900 %s/start.\n' "$1" >&2 ;; esac
  [ -z "$StoppedMeanwhile" ] || _overrule_stop_of "$StoppedMeanwhile"
  case $1 in *.target) _change "$1" ActiveState=active ;; *) _change "$1" Job=900 ;; esac
  case $1 in corosync.service | pacemaker.service) _request_cluster ;; esac
}

_is_cut_off_after() { # UNIT
  _load "$1"
  [ "$_verb" = start ] && [ -n "$RequestEndsWith" ] || return 1
  _change "$1" RequestEndsWith=
  if [ "$RequestEndsWith" = SIGTERM ]; then kill -TERM -$$; else true >"$_state/systemd-is-deaf"; fi
}

# A daemon pulls this target in, but systemd queues no job for an active one.
_request_cluster() {
  _load muster-requested.target
  [ "$ActiveState" != active ] || return 0
  _change muster-requested.target ActiveState=active
  case $_options in *--show-transaction*) echo 'Enqueued auxiliary job 903 muster-requested.target/start.' >&2 ;; esac
}

# An ordinary request starts the stopped unit again, and its stop marker too.
_overrule_stop_of() { # UNIT
  _marker=parked-by-muster@$1.target
  _change "$_marker" 'ActiveState=inactive ActiveExitTimestampMonotonic=99000000'
  _change "$1" 'ActiveState=inactive Job='
  case $_options in *ignore-requirements*) return 0 ;; esac
  _change "$_marker" ActiveState=active
  _change "$1" Job=901
  case $_options in *--show-transaction*) printf 'Enqueued auxiliary job 902 %s/start.\n' "$_marker" >&2 ;; esac
  printf 'Enqueued auxiliary job 901 %s/start.\n' "$1" >&2
  [ "$1" = pacemaker.service ] || return 0
  # A crash is no stop job, so that target has stayed active.
  _load "$1"
  [ "$Result" != success ] || echo 'Enqueued auxiliary job 903 muster-requested.target/start.' >&2
}

_stop() { # UNIT
  _load "$1"
  [ "$RefuseManualStop" = no ] || return 4
  [ -z "$StartedMeanwhile" ] || _start "$StartedMeanwhile"
  [ "$ActiveState" != active ] || _change "$1" "ActiveExitTimestampMonotonic=$((100 + _second))000000"
  _change "$1" 'ActiveState=inactive Job= MainPID=0'
  case $_options in *ignore-dependencies*) return 0 ;; esac
  for _other in $RequiredBy $ConsistsOf; do _stop "$_other"; done
}

# The script hides some errors of systemctl, so this one goes to a file.
_unknown() { # WHAT
  printf 'the stand-in does not know %s\n' "$1" >>"$_state/unknown"
}

# Of the calls with one verb, every other one is lost. The question whether systemd is back gets its answer.
_is_lost() { # WORD...
  [ -e "$_state/first-tries-are-lost" ] && [ "${2:-}" != --property=Version ] || return 1
  if [ -s "$_state/lost.$1" ]; then true >"$_state/lost.$1" && return 1; fi
  echo yes >"$_state/lost.$1"
}

systemctl() {
  if _is_lost "$@"; then return 1; fi
  _read_second
  printf '%s systemctl %s\n' "$_second" "$*" >>"$_state/calls"
  if [ -e "$_state/steps/$1" ]; then . "$_state/steps/$1" && rm "$_state/steps/$1"; fi
  [ ! -e "$_state/systemd-is-deaf" ] || return 1
  _verb='' _units='' _options='' _names=''
  for _word; do
    case $_word in
      --property=*) _names=${_word#*=}, ;;
      --*) _options="$_options $_word" ;;
      *) if [ -z "$_verb" ]; then _verb=$_word; else _units="$_units $_word"; fi ;;
    esac
  done
  [ "$_verb" != start ] || [ ! -e "$_state/starts-are-refused" ] || return 4
  case $_verb in
    list-jobs) _list_jobs ;;
    list-units) _list_units "${_options##*--type=}" "${_options##*--state=}" ;;
    is-system-running) if [ -e "$_state/node-shuts-down" ]; then echo stopping; else echo starting; fi ;;
    show)
      [ -n "$_units" ] || _show manager
      for _unit in $_units; do
        _show "$_unit"
        [ "$_units" = " $_unit" ] || echo
      done
      ;;
    cat) cat "$MUSTER_FALLBACK_ROOT/etc/systemd/system/${_units# }" 2>/dev/null ;;
    start | stop)
      _status=0
      for _unit in $_units; do
        "_$_verb" "$_unit" || _status=$?
        if _is_cut_off_after "$_unit"; then return 1; fi
      done
      return "$_status"
      ;;
    is-active)
      for _unit in $_units; do
        _load "$_unit"
        [ "$ActiveState" != active ] || return 0
      done
      return 3
      ;;
    cancel | reset-failed | restart | daemon-reload) ;;
    *) _unknown "systemctl $_verb" ;;
  esac
}

# Plays the steps of the seconds that pass, and ends the script when the scenario is over.
sleep() { # SECONDS
  _read_second
  printf '%s sleep %s\n' "$_second" "$1" >>"$_state/calls"
  _wake=$((_second + $1 * STAND_IN_SLOWNESS))
  while [ "$_second" -lt "$_wake" ]; do
    [ "$_second" -lt "$STAND_IN_SECONDS" ] || exit 99
    _second=$((_second + 1))
    [ ! -e "$_state/steps/$_second" ] || . "$_state/steps/$_second"
  done
  # The text never gets shorter, and to truncate a file costs a write to the disk.
  echo "$((100 + _second)).08 0.00" 1<>"$MUSTER_FALLBACK_ROOT/proc/uptime"
}

timeout() { # SECONDS COMMAND...
  shift
  case $* in */var/lib/*) [ ! -e "$_state/disk-hangs" ] || return 124 ;; esac
  "$@"
}
