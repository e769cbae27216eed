# Orders a unit after its requirement if a reached target no longer does. src/start/gate/lost-orders.ts explains why.

# Prints `EARLIER LATER...` for each of the units that others among them have to wait for.
lost_orders() { # UNITS
  unordered=$(unordered_requirements "$1")
  requirements=$(without '' "$(printf '%s\n' "$unordered" | sed 's/ .*//')")
  # One search for all of them usually shows that the others are not needed, and corosync may be waiting.
  [ -n "$(only "$(ordered_at_boot_after "$requirements")" "$unordered")" ] || return 0
  for requirement in $requirements; do
    requirers=$(printf '%s\n' "$unordered" | while read -r earlier_unit later; do
      [ "$earlier_unit" != "$requirement" ] || printf '%s\n' "$later"
    done)
    later_units=$(only "$(ordered_at_boot_after "$requirement")" "$requirers")
    [ -z "$later_units" ] || printf '%s\n' "$requirement $later_units"
  done
}

# Prints `REQUIREMENT UNIT` for each of the units that requires another of them without an order of its own.
unordered_requirements() { # UNITS
  show_each Requires,BindsTo,After "$1" | sed 's/"//g; s/\\\\/\\/g' | while read -r unit facts; do
    required='' ordered_after=''
    for fact in $facts; do
      case $fact in *=*) setting=${fact%%=*} fact=${fact#*=} ;; esac
      if [ "$setting" = After ]; then ordered_after="$ordered_after $fact"; else required="$required $fact"; fi
    done
    for earlier_unit in $required; do
      if ! has_word "$ordered_after" "$earlier_unit" && has_word "$1" "$earlier_unit"; then printf '%s\n' "$earlier_unit $unit"; fi
    done
  done
}

# Only a unit that this boot has started has passed an order on.
ordered_at_boot_after() { # UNITS
  units_in "$(reach "$1" Before those_started)" Before
}

those_started() { # UNITS
  show_each ActiveState,ConditionTimestampMonotonic "$1" | sed -nE '/=(active|[1-9])/ s/ .*//p'
}

# Each order is the job of a target, which waits for the holder until the other jobs are queued. Its file stays, because
# a reload would otherwise drop the order.
restore_lost_orders() { # HOLDER ORDERS
  [ -n "$2" ] || return 0
  order_count=0
  printf '%s\n' "$2" | while read -r earlier_unit later_units; do
    order_target=${1%.service}-$((order_count += 1)).target
    replace_file "$runtime_units/$order_target" "$(order_target_text "$1" "$earlier_unit" "$later_units")" 2>/dev/null || continue
    with_retries systemctl start --no-block --job-mode=fail -- "$order_target"
  done
}

order_target_text() { # HOLDER EARLIER LATER_UNITS
  printf '%s\n' '[Unit]' "Description=Wait for the start of $2 (muster)" "After=$1 $2" "Before=$3" \
    DefaultDependencies=no StopWhenUnneeded=yes IgnoreOnIsolate=yes
}
