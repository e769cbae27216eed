# Lets the parked units outlast the removal of muster.

# The copies in /run work without the files of muster, until the cluster has started or the node reboots.
hand_back() {
  find_parked_list || return 0
  empty_gate
  open_gate
  [ -e "$parked" ] && ! cluster_is is_active || return 0
  cp "$0" "$folder/muster-fallback" || return
  for daemon in $daemons; do
    mkdir -p "$runtime_units/$daemon.wants"
    ln -sf ../muster-unpark.service "$runtime_units/$daemon.wants/"
  done
  for unit in $handed_back; do
    text=$(systemctl cat "$unit") || continue
    printf '%s\n' "$text" | sed "s|/bin/sh [^ ]*/muster-fallback |/bin/sh $folder/muster-fallback |" >"$runtime_units/$unit"
  done
  # Without its file, a waiting run would get the default start timeout of 90 s, and systemd would end it.
  [ "$(property muster.service ActiveState)" = activating ] || return 0
  cp "$(property muster.service FragmentPath)" "$runtime_units/muster.service"
}

remove_handed_back() {
  while is_run_in_progress; do sleep 1; done
  for daemon in $daemons; do rm -f "$runtime_units/$daemon.wants/muster-unpark.service"; done
  for unit in $handed_back muster.service; do rm -f "$runtime_units/$unit"; done
  rm -f "$folder/muster-fallback"
  systemctl daemon-reload
  if is_active muster.service && [ "$(property muster.service LoadState)" = not-found ]; then
    systemctl stop --no-block --job-mode=ignore-dependencies muster.service
  fi
}
