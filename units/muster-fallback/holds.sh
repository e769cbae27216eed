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

# Sets `content` to a file of the rejoin guard without its blanks, or to `missing`. Fails if the file cannot be read.
read_guard() { # NAME
  # shellcheck disable=SC2016
  if content=$(run_within 20 sh -c 'cat "$1" || LC_ALL=C cat "$1" 2>&1' sh "$guard/$1"); then
    content=$(printf %s "$content" | tr -d ' \n')
    return
  fi
  # `[ -e ]` would take an error of the disk for a missing file.
  case $content in *'No such file'*) content=missing ;; *) return 1 ;; esac
}

# Sets `record`, `mark` (running, clean or empty) and `run`, which is how muster's record begins the id of that mark.
# src/start/rejoin/crash-records.ts decides a hold from the same files.
read_marks() {
  # The empty mount point would hide a crash.
  if has_job var-lib-muster.mount; then return 1; fi
  read_guard record.json || return 1
  record=$content
  case $record in missing | '{'*'"muster.guard/1"'*'}') ;; *) return 1 ;; esac
  crash_file=running
  # A failed start can leave the guard active, and its own mark proves no crash.
  if is_active muster-guard.service && ! has_job muster-guard.service; then crash_file=running.earlier; fi
  for mark_file in $crash_file clean; do
    read_guard "$mark_file" || return 1
    [ "$content" != missing ] || continue
    mark=${mark_file%.earlier}
    # On a full disk the mark is empty, and its time is the id.
    if [ -n "$content" ]; then run="\"$content\""; else run=$(run_within 20 date -u -r "$guard/$mark_file" '+"%FT%T'); fi
    return
  done
  mark='' run=null
}

# A failed attempt of corosync leaves the mark of a crash. That must not undo muster's decision to start this node.
is_admitted() {
  grep -qsx 'admitted corosync.service' "$folder/results" || return 1
  # That file outlasts a soft-reboot.
  is_in_this_boot "$(property corosync.service ConditionTimestampMonotonic)" || return 1
  is_in_this_boot "$(property corosync.service ActiveEnterTimestampMonotonic)" || return 0
  # muster's stop of a lone corosync brings that mark back.
  has_word "$cluster" pacemaker.service && [ "$(property corosync.service ActiveState)" = inactive ] || return 1
  ! is_in_this_boot "$(property pacemaker.service InactiveExitTimestampMonotonic)"
}

has_crashed() {
  if is_admitted; then return 1; fi
  # Marks that cannot be read count as a crash, as they do for muster.
  read_marks || return 0
  [ "$mark" = running ] && ! record_has "\"released\":$run" && ! is_released_once
}

is_in_fence_loop() {
  if is_admitted; then return 1; fi
  read_marks && record_has '"tooMany":true' && ! is_released_once || return 1
  if [ -z "$mark" ] || has_muster_seen_mark; then return 0; fi
  # Somebody has started the held node. An orderly stop then ends the loop, and so does the time of `within`.
  [ "$mark" = running ] && ! is_mark_too_old
}

has_muster_seen_mark() {
  record_has "\"seen\":{\"run\":$run" && record_has "\"end\":\"$mark\""
}

# The drop-in sets MUSTER_WITHIN in seconds.
is_mark_too_old() {
  [ -n "${MUSTER_WITHIN:-}" ] && marked_at=$(run_within 20 date -r "$guard/$mark_file" +%s) || return 1
  [ "$(($(date +%s) - marked_at))" -gt "$MUSTER_WITHIN" ]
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
    has_word "$(listed_daemons)" "$unit" || continue
    grep -qsE "^$unit (own|needs enabled)" "$parked" || continue
    # An enabled pacemaker starts even a disabled corosync.
    if [ "$unit" = corosync.service ] && [ "$(property pacemaker.service UnitFileState)" = enabled ]; then return 1; fi
    [ "$(property "$unit" UnitFileState)" = disabled ]
    return
  done
  return 1
}

why_left_down() {
  if is_in_cluster; then
    # A stop of pacemaker leaves corosync running.
    if ! cluster_is is_starting_or_up && has_restart_hidden_stop; then echo 'somebody has stopped it'; fi
    return
  fi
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
