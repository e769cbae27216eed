# Separates the orders that muster adds to its services from those of the site. src/start/gate/added-orders.ts has the same rule.

# Prints those of the later units that an enabled node would order after none of the earlier ones.
those_after_only_by_muster() { # EARLIER_UNITS LATER_UNITS
  for later_unit in $2; do
    generated_drop_in=$root/etc/systemd/system/$later_unit.d/60-muster.conf
    [ -e "$generated_drop_in" ] || continue
    ahead=$(only "$1" "$(units_in "$later_unit" After)")
    added=$(without "$(own_order "$later_unit" After)" "$(order_in_files "$later_unit" After "$generated_drop_in")")
    [ -z "$(without "$added" "$ahead")" ] || continue
    is_any_ordered_before "$ahead" "$later_unit" || printf '%s\n' "$later_unit"
  done
}

is_any_ordered_before() { # EARLIER_UNITS UNIT
  for earlier_unit in $1; do
    if has_word "$(own_order "$earlier_unit" Before)" "$2"; then return 0; fi
  done
  return 1
}

own_order() { # UNIT KEY
  order_in_files "$1" "$2" "$(units_in "$1" FragmentPath,DropInPaths | grep -vE '/([567]0|71)-muster(-once)?\.conf$' | sed "s|^/|$root/|")"
}

# Prints ids, because a file may name a unit by an alias.
order_in_files() { # UNIT KEY PATHS
  [ -n "$3" ] || return 0
  instance=$(printf %s "${1#*@}" | sed 's/\.[^.]*$//; s/\\/\\\\/g')
  names=$(joined_lines "$3" | sed -n "s/%i/$instance/g; s/^[[:blank:]]*$2[[:blank:]]*=//p")
  units_in "$(printf '%s\n' "$names" | tr '[:blank:]' '\n' | grep -v %)" Id
}

# A backslash continues a line of a unit file. A linked file may lie on a disk that hangs, and the request must not wait for it.
joined_lines() { # PATHS
  # shellcheck disable=SC2086
  run_within 3 sed 's/\r$//' $1 | sed ':join; /\\$/ { N; s/\\\n/ /; b join }'
}
