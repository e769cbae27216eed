# Prepares a late start if muster has not got that far, as with `fallback: hold` and a damaged program.

# src/start/gate/job-graph.ts has the same units, and explains them.
never_parked='(multi-user|graphical|default|basic|sysinit|timers|sockets|paths|getty(-pre)?|network(-pre|-online)?'
never_parked=$never_parked'|(local|remote)-fs(-pre)?|(remote-)?cryptsetup|swap|nss-(user-)?lookup|time-(set|sync)|rpcbind'
never_parked=$never_parked'|machines|boot-complete|cloud-(init|config))\.target|(systemd-(user-sessions|logind)|sshd?|dropbear'
never_parked=$never_parked'|dbus(-broker)?|display-manager|(console-|container-|serial-)?getty(@.*)?|muster)\.(service|socket)'

prepare_parking() (
  has_new_drop_in=
  [ -e "$parked" ] || list_jobs_behind_gate
  parkable=$(listed_with '(own|needs|wants|follows).* queued')
  add_skip_conditions "$parkable"
  # A request for a daemon must neither start nor check these units until all of them have their jobs again.
  site_units=$(without "$daemons" "$parkable")
  [ -z "$site_units" ] || write_drop_in muster-unpark.service 71-muster.conf "Before=$site_units"
  [ -z "$has_new_drop_in" ] || reload_unless_harmful
)

list_jobs_behind_gate() {
  passable=$(with_waiting_start)
  after_gate=$(reach "$(those_passable "$gated")" Before those_passable)
  passable=$(printf '%s\n' "$passable" | grep -vxE "$never_parked")
  behind=$(in_start_order "$(reach "$(those_passable "$gated")" Before those_passable)")
  beyond=$(those_not_active "$(without "$behind" "$(those_passable "$after_gate")")" | omit_parts_of_systemd | grep -v '\.target$')
  new_lines=$(describe_waiting_units "$(those_not_active "$behind $beyond" | grep -vxE "$never_listed")" "$beyond")
  # muster knows the roles better, and may just have written them.
  [ ! -e "$parked" ] && [ -n "$new_lines" ] || return 0
  write_record "$parked" "$new_lines" || return
  true >"$folder/unclassified.$boot"
  list_bound_units
}

# systemd stops these units when the others lose their jobs.
list_bound_units() {
  losing_job=$(while read -r unit role _; do has_word "$unparked_roles" "$role" || printf '%s\n' "$unit"; done <"$parked")
  bound=$(without "$(listed_with '.*')" "$(units_in "$losing_job" BoundBy | grep -vxE "$never_listed")")
  for unit in $(without "$(those_down "$bound")" "$bound"); do append_to_record "$parked" "$unit needs"; done
}

in_start_order() { # UNITS
  visited=
  for unit in $1; do print_after_earlier "$unit" "$1"; done
}

print_after_earlier() { # UNIT UNITS
  ! has_word "$visited" "$1" || return 0
  visited="$visited $1"
  for earlier_unit in $(only "$2" "$(units_in "$1" After)"); do print_after_earlier "$earlier_unit" "$2"; done
  printf '%s\n' "$1"
}

# The roles follow src/start/gate/queued-units.ts. Only the file tells which units are `late`, so a later run adds that.
describe_waiting_units() { # UNITS THOSE_AFTER_BOOT_TARGETS
  services=$(only "$gated" "$(without corosync-qdevice.service "$1")")
  needed="$daemons corosync-qdevice.service"
  # A unit that kept its job would start without the service that it requires.
  if has_word "$unparked_roles" follows; then needed="$needed $services"; fi
  needing=$(reach "$needed" RequiredBy,BoundBy,RequisiteOf)
  later_services=$(only "$(without "$daemons" "$services")" "$(reach "$cluster" Before those_passable)")
  wanting=$(reach "$daemons $later_services" "$pulled_in_by")
  # The cluster may need any other service, so no stop may keep that down.
  marked=$(without "$(without "$later_services" "$services")" "$1")
  add_stop_markers "$marked" || marked=
  add_stop_markers "$(stoppable_dependencies "$marked")"
  enabled=$(those_enabled "$1")
  for unit in $1; do
    role=follows flags=queued
    if has_word "$wanting" "$unit"; then role=wants; fi
    if has_word "$needing" "$unit"; then role=needs; fi
    if has_word "$services" "$unit"; then role=own; fi
    if has_word "$2" "$unit"; then role=beyond; fi
    if has_word "$marked" "$unit"; then flags='watched queued'; fi
    if has_word "$enabled" "$unit"; then flags="enabled $flags"; fi
    printf '%s\n' "$unit $role $flags"
  done
}

add_stop_markers() { # UNITS
  [ -n "$1" ] && start_stop_markers "$1" || return
  append_to_record "$folder/watched.$boot" "$(printf %s "$1" | tr ' ' '\n')"
}

# src/start/gate/stops/stop-markers.ts explains why the units that systemd itself may stop get no marker.
stoppable_dependencies() { # WAITING_UNITS
  reached=$(reach "$1" "Wants,$gets_stop_from" those_watchable)
  dependencies=$(show_each LoadState,StopWhenUnneeded "$(without "$1" "$reached")" | sed -n '/=yes/d; s/ .*=loaded.*//p')
  [ -n "$dependencies" ] || return 0
  bound=$(units_in "$(those_not_active "$reached")" BoundBy)
  without "$(reach "$daemons $bound" "$passes_stop_to")" "$dependencies"
}

those_watchable() { # UNITS
  printf '%s\n' "$1" | tr ' ' '\n' | grep -vxE "$never_parked|$never_listed"'|-\.mount|.*\.(slice|device|scope)' | omit_parts_of_systemd
}

omit_parts_of_systemd() {
  sed -e '/^systemd-nspawn@/b' -e '/^systemd-/d'
}

# src/start/gate/parking/finished-oneshots.ts writes the same files, and explains them.
add_skip_conditions() { # WAITING_UNITS
  pulled_in=$(units_in "$(requested_with "$1")" Wants,Requires,BindsTo | grep -vxE "$own_units")
  for oneshot in $(show_each Type,RemainAfterExit "$pulled_in" | sed -n '/=yes/d; s/ .*=oneshot.*//p'); do
    append_to_record "$folder/once" "$oneshot"
    write_drop_in "$oneshot" 60-muster-once.conf "After=muster-once.service${newline}ConditionPathExists=!$folder/finished.$boot/%n"
  done
}

write_drop_in() { # UNIT NAME LINES
  mkdir -p "$runtime_units/$1.d" || return
  replace_file "$runtime_units/$1.d/$2" "# Written by muster for this boot.${newline}[Unit]$newline$3" && has_new_drop_in=yes
}
