# Finds out whether the cluster has to stay down.

# Prints why a person has chosen that this node stays out. A drop-in sets MUSTER_HOLDS from the prerequisites file.
why_held() {
  for hold in ${MUSTER_HOLDS:-}; do
    case $hold in
      always) echo 'the file has fallback: hold' && return ;;
      crash) has_crashed && echo 'it has crashed, and the file has afterUncleanShutdown: hold' && return ;;
      loop) is_in_fence_loop && echo 'it has crashed too often (maxUncleanBoots)' && return ;;
    esac
  done
}

# Prints a file of the rejoin guard without its blanks, or nothing if it is missing. Fails if the disk hangs or has an error.
read_guard() { # NAME
  # shellcheck disable=SC2016
  timeout 20 sh -c '[ ! -e "$1" ] || tr -d " \n" <"$1"' sh "$guard/$1" 2>/dev/null
}

# Sets `record`, `mark` (running, clean or empty) and `run`, which is how muster's record begins the id of that mark.
# src/start/rejoin/crash-records.ts decides a hold from the same files.
read_marks() {
  record=$(read_guard record.json) || return 1
  case $record in '' | '{'*'"muster.guard/1"'*'}') ;; *) return 1 ;; esac
  crash_file=running
  # A failed start can leave the guard active, and its own mark proves no crash.
  if is_active muster-guard.service && ! has_job muster-guard.service; then crash_file=running.earlier; fi
  for mark_file in $crash_file clean; do
    id=$(read_guard "$mark_file") || return 1
    [ -e "$guard/$mark_file" ] || continue
    mark=${mark_file%.earlier}
    # On a full disk the mark is empty, and its time is the id.
    if [ -n "$id" ]; then run="\"$id\""; else run=$(date -u -r "$guard/$mark_file" '+"%FT%T'); fi
    return 0
  done
  mark='' run=null
}

has_crashed() {
  # Marks that cannot be read count as a crash, as they do for muster.
  read_marks || return 0
  [ "$mark" = running ] && ! record_has "\"released\":$run" && ! is_released_once
}

is_in_fence_loop() {
  read_marks && record_has '"tooMany":true' && ! is_released_once || return 1
  # An orderly stop that muster has not seen yet ends the loop.
  [ "$mark" != clean ] || record_has "\"seen\":{\"run\":$run,\"end\":\"clean\""
}

is_released_once() {
  record_has "\"once\":{\"run\":$run" && record_has "\"boot\":\"$(cat "$root/proc/sys/kernel/random/boot_id")\""
}

record_has() { # TEXT
  case $record in *"$1"*) ;; *) return 1 ;; esac
}

# `pcs cluster disable` may have come after the jobs were parked.
is_disabled_since() {
  for unit in pacemaker.service pacemaker_remote.service corosync.service; do
    grep -qs "^$unit own" "$parked" || continue
    # An enabled pacemaker starts even a disabled corosync.
    if [ "$unit" = corosync.service ] && [ "$(property pacemaker.service UnitFileState)" = enabled ]; then return 1; fi
    [ "$(property "$unit" UnitFileState)" = disabled ]
    return
  done
  return 1
}

why_left_down() {
  if is_in_cluster; then return; fi
  if was_stop_requested || has_restart_hidden_stop; then
    echo 'somebody has stopped it'
  elif find_conflicting_unit; then
    echo "somebody has started $rival, which conflicts with it"
  elif find_stopped_requirement; then
    echo "somebody has stopped $requirement, which it depends on"
  elif is_disabled_since; then
    echo 'it is disabled'
  else
    why_held
  fi
}
