# Orders a unit after its requirement if a reached target no longer does. src/start/gate/lost-orders.ts explains why.

# Prints `REQUIREMENT UNIT` for each unit that has waited for that requirement at boot, and would now start beside it.
lost_orders() { # DEPENDENCIES ALL_STARTING_UNITS
  unordered=$(unordered_requirements "$1" "$(only "$2" "$(units_in "$1" RequiredBy,BoundBy)")")
  [ -n "$unordered" ] || return 0
  # corosync may be waiting, so one search for all requirements first rules most units out.
  candidates=$(ordered_at_boot_after "$(printf '%s\n' "$unordered" | sed 's/ .*//')")
  printf '%s\n' "$unordered" | while read -r requirement requirer; do
    has_word "$candidates" "$requirer" || continue
    has_word "$(ordered_at_boot_after "$requirement")" "$requirer" || continue
    # systemd would refuse the request for an ordering cycle.
    has_word "$(reach "$requirer" Before)" "$requirement" || printf '%s\n' "$requirement $requirer"
  done
}

# Prints `REQUIREMENT UNIT` for each of the units that requires one of the dependencies without an order of its own.
unordered_requirements() { # DEPENDENCIES UNITS
  show_each Requires,BindsTo,After "$2" | sed 's/"//g; s/\\\\/\\/g' | while read -r unit facts; do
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
  printf '%s\n' "$2" | while read -r earlier_unit later_unit; do
    order_target=${1%.service}-$((order_count += 1)).target
    replace_file "$runtime_units/$order_target" "$(order_target_text "$1" "$earlier_unit" "$later_unit")" 2>/dev/null || continue
    with_retries systemctl start --no-block --job-mode=fail -- "$order_target"
  done
}

order_target_text() { # HOLDER EARLIER LATER
  printf '%s\n' '[Unit]' "Description=Wait for the start of $2 (muster)" "After=$1 $2" "Before=$3" \
    DefaultDependencies=no StopWhenUnneeded=yes IgnoreOnIsolate=yes
}
