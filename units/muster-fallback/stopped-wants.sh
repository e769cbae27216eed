# Leaves a stopped unit down although a daemon wants it. src/start/gate/stops/stopped-wants.ts has the same rules, and
# explains them.

# Sets `omitted` to the stopped units that the request for these daemons has to leave out. Fails if there is none.
find_stopped_wants() { # DAEMONS
  [ -n "$stopped" ] && [ -z "$follows_start" ] || return 1
  pulled_in=$(reach "$1" Wants,Requires,BindsTo those_not_active)
  omitted=
  for stopped_unit in $(only "$pulled_in" "$stopped"); do
    if may_daemon_lack "$stopped_unit" && is_stop_harmless "$stopped_unit"; then omitted="$omitted $stopped_unit"; fi
  done
  [ -n "$omitted" ]
}

may_daemon_lack() { # UNIT
  if is_any_in_file "$1" && ! has_word "$(listed_with 'own.* watched.*')" "$1"; then return 1; fi
  [ -n "$(with_stopped_marker "$1")" ] && find_last_start "$(time_of_request)" || return 1
  is_stopped_by_request_since "$1" "$last_start"
}

is_stop_harmless() { # UNIT
  stopping_too=$(reach "$1" "$passes_stop_to")
  [ -z "$(only "$daemons $indispensable" "$(units_in "$stopping_too" "$passes_stop_to")")" ] || return 1
  [ -z "$(without "$(those_down "$stopping_too")" "$stopping_too")" ]
}

# Requests the daemons through a target that conflicts with the omitted ones. systemd loads a new file without a reload.
# `request_status` is 0 afterwards if systemd has taken the request.
request_without_omitted() { # DAEMONS
  request_status=1
  request_target=muster-request-$$.target
  # The daemon may pull in a waiting unit only through a stopped one.
  brought_along=$(only "$pulled_in" "$(sed 's/ .*//' "$folder/waited.$boot" 2>/dev/null)")
  replace_file "$runtime_units/$request_target" "[Unit]
Description=Request for the cluster (muster)
DefaultDependencies=no
StopWhenUnneeded=yes
Requires=$1
Wants=$(without "$daemons $stopped" "$brought_along")
Conflicts=${omitted# }" || return
  request_start fail "$request_target"
  start_result=$?
  rm -f "$runtime_units/$request_target"
  return "$start_result"
}
