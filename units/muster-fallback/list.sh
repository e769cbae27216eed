# Keeps the list of waiting units, and requests those that still have to start.

# /run outlives a soft-reboot, but sysinit.target starts again.
find_parked_list() {
  boot=$(property sysinit.target InvocationID) && parked=$folder/parked.$boot
}

# Replaces the list with the lines of the input. muster-unpark.service runs only if it has more than the daemons.
save_list() {
  cat >"$parked.$$" || return
  if [ -s "$parked.$$" ]; then mv -f "$parked.$$" "$parked"; else rm -f "$parked.$$" "$parked"; fi
  if grep -qsvE '^(corosync|pacemaker|pacemaker_remote)\.service own' "$parked"; then
    true >"$folder/unpark"
  else
    rm -f "$folder/unpark"
  fi
}

# True if a unit of the list still has to start. `isOwed` in src/gate/parked-list.ts is the same rule.
is_owed() { # UNIT WORDS
  asked=ActiveState,Job,LoadState,UnitFileState,InactiveExitTimestampMonotonic
  facts=$(systemctl show --property="$asked" -- "$1") || return 0
  case $facts in *Job=[1-9]* | *LoadState=masked*) return 1 ;; esac
  if has_word "$2" enabled && has_word "$facts" UnitFileState=disabled; then return 1; fi
  if has_word "$facts" ActiveState=failed; then
    ! has_tried_with_cluster "$1"
    return
  fi
  has_word "$facts" ActiveState=inactive || return 1
  has_word "$2" queued || return 0
  has_word "$facts" InactiveExitTimestampMonotonic=0 || return 1
  # systemd forgets that a unit has run if no other unit pulls it in.
  [ -n "$(property "$1" WantedBy,RequiredBy,BoundBy,UpheldBy,TriggeredBy)" ] && ! has_tried_with_cluster "$1"
}

has_tried_with_cluster() { # UNIT
  # This leaves the name of the running daemon in `daemon`.
  cluster_is is_active || return 1
  [ "$(property "$1" ConditionTimestampMonotonic)" -ge "$(property "$daemon" ActiveEnterTimestampMonotonic)" ]
}

# Requests those units of the list whose words match, in their order.
start_owed() { # PATTERN
  drop_stopped
  units=$(grep -sE " ($1)\$" "$parked" | while read -r unit words; do
    if is_owed "$unit" "$words"; then printf '%s ' "$unit"; fi
  done)
  [ -n "$units" ] || return 0
  printf 'requesting the parked units: %s\n' "${units% }"
  # A unit that has failed again and again would be refused for its start limit.
  # shellcheck disable=SC2086
  systemctl reset-failed -- $units 2>/dev/null
  # shellcheck disable=SC2086
  systemctl start --no-block --job-mode=fail -- $units
}

# Requests the parked units whose role matches, and takes them off the list.
request() { # PATTERN
  [ -e "$parked" ] || return 0
  if start_owed "($1)( enabled)?( watched)?( queued)?"; then
    grep -svE " ($1)( enabled)?( watched)?( queued)?\$" "$parked" | save_list
  else
    # systemd refuses a start while something stops. The next start of the cluster brings what has not run by then.
    mark_queued "$1"
  fi
}

mark_queued() { # PATTERN
  [ -e "$parked" ] || return 0
  sed -E "s/ ($1)( enabled)?( watched)?\$/& queued/" "$parked" | save_list
}

# The units beyond a target of the boot are left to `catch_up`, because no order would make them wait for the daemons.
request_all() {
  has_stand_ins=$(grep -s ' watched' "$parked")
  request '(own|needs|wants|follows)( late)?'
  [ -z "$has_stand_ins" ] || systemctl stop --no-block "$(stand_in_of '*')"
}
