# Leaves a stopped unit down although a daemon wants it. src/start/gate/stops/stopped-wants.ts has the same rules, and
# explains them.

# Sets `omitted` to the stopped units that the request for these units has to leave out. Fails if no daemon wants one of them.
find_stopped_wants() { # UNITS
  [ -n "$stopped" ] && [ -z "$follows_start" ] || return 1
  pulled_in=$(reach "$(only "$daemons" "$1")" Wants,Requires,BindsTo those_not_active)
  [ -n "$(only "$pulled_in" "$stopped")" ] && find_last_start "$(time_of_request)" || return 1
  omitted=
  for stopped_unit in $stopped; do
    if has_word "$pulled_in" "$stopped_unit" && ! may_daemon_lack "$stopped_unit"; then continue; fi
    if is_stop_harmless "$stopped_unit"; then omitted="$omitted $stopped_unit"; fi
  done
  [ -n "$(only "$pulled_in" "$omitted")" ]
}

may_daemon_lack() { # UNIT
  if is_any_in_file "$1" && ! has_word "$(listed_with 'own.* watched.*')" "$1"; then return 1; fi
  [ -n "$(with_stopped_marker "$1")" ] && is_stopped_by_request_since "$1" "$last_start"
}

is_stop_harmless() { # UNIT
  stopping_too=$(reach "$1" "$passes_stop_to")
  [ -z "$(only "$daemons $indispensable" "$(units_in "$stopping_too" "$passes_stop_to")")" ] || return 1
  [ -z "$(without "$(those_down "$stopping_too")" "$stopping_too")" ]
}

# Requests the units through a target that conflicts with the omitted ones. systemd loads a new file without a reload.
# `request_status` is 0 afterwards if systemd has taken the request.
request_without_omitted() { # UNITS
  request_status=1
  request_target=$(stop_marker_names "request-$$")
  # The daemon may pull in a waiting unit only through a stopped one.
  brought_along=$(only "$pulled_in" "$(sed 's/ .*//' "$folder/waited.$boot" 2>/dev/null)")
  replace_file "$runtime_units/$request_target" "[Unit]
Description=Request for the cluster (muster)
DefaultDependencies=no
StopWhenUnneeded=yes
Requires=$(only "$daemons" "$1")
Wants=$(without "$daemons $stopped" "$1 $brought_along")
Conflicts=${omitted# }" || return
  request_start fail "$request_target"
  start_result=$?
  rm -f "$runtime_units/$request_target"
  return "$start_result"
}
