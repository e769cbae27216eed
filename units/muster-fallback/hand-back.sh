# Lets the parked units outlast the removal of muster.

# The copies in /run work without the files of muster, until the cluster has started or the node reboots.
hand_back() {
  find_parked_list || return 0
  has_bound_unit_of_file || park_gated_jobs 'follows wants'
  open_gate
  if ! is_any_unit_waiting; then
    remove_stop_markers
    return 0
  fi
  cp "$0" "$folder/muster-fallback" || return
  for daemon in $daemons; do
    # A link would not last, because `systemctl disable` of systemd 239 also removes those in /run.
    mkdir -p "$runtime_units/$daemon.d"
    printf '[Unit]\nWants=muster-unpark.service\n' >"$runtime_units/$daemon.d/80-muster.conf"
  done
  for unit in $handed_back; do
    text=$(with_retries systemctl cat "$unit") || continue
    printf '%s\n' "$text" | sed "s|/bin/sh [^ ]*/muster-fallback |/bin/sh $folder/muster-fallback |" >"$runtime_units/$unit"
  done
  # Without its file, a waiting run would get the default start timeout of 90 s, and systemd would end it.
  is_muster_starting || return 0
  cp "$(property muster.service FragmentPath)" "$runtime_units/muster.service"
}

# Parking would stop a unit with BindsTo= on a daemon, and the run might wait for it for ever. So the cluster starts instead.
has_bound_unit_of_file() {
  bound=$(units_in "$daemons" BoundBy)
  is_any_in_file "$(without "$(those_not_active "$bound")" "$bound")"
}

is_any_unit_waiting() {
  # A run also waits for a later service, and without any list if somebody has started it after the boot.
  if is_muster_starting; then return 0; fi
  [ -e "$parked" ] || return 1
  # The removal runs outside a unit, so no drop-in has set the variable.
  if has_word "$(property muster-fallback.service Environment)" MUSTER_CLUSTER=corosync.service; then cluster=corosync.service; fi
  ! cluster_is is_active
}

remove_handed_back() {
  # The fallback needs the stop markers if it has to start the units of a run whose program is gone.
  while is_run_in_progress || is_active muster-fallback.service; do sleep 1; done
  remove_marks
  for daemon in $daemons; do
    # Up to 0.4.0, a link did the work of the drop-in.
    rm -f "$runtime_units/$daemon.d/80-muster.conf" "$runtime_units/$daemon.wants/muster-unpark.service"
  done
  for unit in $handed_back muster.service; do rm -f "$runtime_units/$unit"; done
  rm -f "$folder/muster-fallback"
  remove_stop_markers
  with_retries systemctl daemon-reload
  if is_active muster.service && [ "$(property muster.service LoadState)" = not-found ]; then
    with_retries systemctl stop --no-block --job-mode=ignore-dependencies muster.service
  fi
}

remove_stop_markers() {
  keep_wanted_units_running
  rm -f "$folder/waited.$boot" "$folder/first-start.$boot"
  # A run that is still in progress would take the end of a stop marker for a stop.
  if is_run_in_progress; then return 0; fi
  rm -f "$folder/watched.$boot"
  # That file lacks the units that an earlier version has parked, and those from before a soft-reboot.
  find "$runtime_units" \( -name '7[01]-muster.conf' -o -name zz-muster.conf \) -delete 2>/dev/null
  # The end of a stop marker starts its second one.
  for _ in first second; do with_retries systemctl stop --job-mode=ignore-dependencies "$(stop_marker_names '*')"; done
}

# A unit with StopWhenUnneeded= may run only because the marker of corosync wants it.
keep_wanted_units_running() {
  is_active "$corosync_marker" || return 0
  has_kept=
  for unit in $(units_in "$corosync_marker" Wants); do
    users=$(without "$corosync_marker" "$(units_in "$unit" "$pulled_in_by")")
    [ -z "$(without "$(those_down "$users")" "$users")" ] || continue
    mkdir -p "$runtime_units/$unit.d"
    printf '[Unit]\nStopWhenUnneeded=no\n' >"$runtime_units/$unit.d/80-muster.conf"
    has_kept=yes
  done
  [ -z "$has_kept" ] || with_retries systemctl daemon-reload
}
