# Keeps finished oneshots from running again.

# src/gate/finished-oneshots.ts has given each of these units a condition that fails while its mark exists.
once() {
  # A soft-reboot keeps the marks and the conditions, but the new boot has to run each oneshot.
  if ! is_active sysinit.target; then
    find "$folder" -path "$folder/finished.*" -delete
    rm -f "$folder/once"
    return 0
  fi
  find_parked_list && mkdir -p "$folder/finished.$boot" || return 0
  while read -r unit; do
    has_finished "$unit" || continue
    true >"$folder/finished.$boot/$unit"
  done <"$folder/once"
}

has_finished() { # UNIT
  ended_at=$(property "$1" InactiveEnterTimestampMonotonic)
  [ "$(property "$1" ActiveState)" = inactive ] && [ "$ended_at" != 0 ] || return 1
  # `systemctl reset-failed` makes a failed unit inactive too, but by a later change of state.
  [ "$(property "$1" StateChangeTimestampMonotonic)" = "$ended_at" ]
}
