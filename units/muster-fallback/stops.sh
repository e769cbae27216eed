# Finds the waiting units that somebody has stopped.

stand_in_of() { # UNIT
  printf 'parked-by-muster@%s.target' "$1"
}

# Takes the parked units that somebody has stopped off the list. src/gate/stand-ins.ts has the same rule.
drop_stopped() {
  watched=$(sed -n 's/ .* watched$//p' "$parked") stopped=''
  for unit in $watched; do
    if is_stopped "$(stand_in_of "$unit")" && is_stopped "$unit" && ! has_job "$unit"; then add_stopped "$unit"; fi
  done
  [ -n "$stopped" ] || return 0
  while read -r unit words; do
    has_word "$stopped" "$unit" || printf '%s %s\n' "$unit" "$words"
  done <"$parked" | save_list
}

# systemd would have passed the stop on to the units that need this one.
add_stopped() { # UNIT
  has_word "$watched" "$1" && ! has_word "$stopped" "$1" || return 0
  stopped="$stopped $1"
  for other in $(units_in "$1" ConsistsOf,RequiredBy,BoundBy); do add_stopped "$other"; done
}
