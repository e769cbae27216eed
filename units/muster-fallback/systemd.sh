# Asks systemd about units and jobs.

property() { # UNIT NAME
  systemctl show --value --property="$2" -- "$1"
}

has_job() { # UNIT
  case $(property "$1" Job) in '' | 0) return 1 ;; esac
}

is_active() { # UNIT...
  systemctl --quiet is-active -- "$@"
}

is_up_or_queued() { # UNIT
  has_job "$1" || is_active "$1"
}

is_stopped() { # UNIT
  [ "$(property "$1" ActiveState)" = inactive ] && [ "$(property "$1" LoadState)" = loaded ]
}

# A drop-in sets MUSTER_CLUSTER on a node where corosync is the whole cluster.
cluster_is() { # TEST
  for daemon in ${MUSTER_CLUSTER:-pacemaker.service pacemaker_remote.service}; do
    if "$1" "$daemon"; then return 0; fi
  done
  return 1
}

is_in_cluster() {
  is_active corosync.service pacemaker_remote.service
}

has_word() { # TEXT WORD
  for each in $1; do
    [ "$each" != "$2" ] || return 0
  done
  return 1
}

# A name with a backslash is shown in quotes, with the backslash doubled.
units_in() { # UNIT PROPERTIES
  property "$1" "$2" | tr ' ' '\n' | sed '/^"/ { s/"//g; s/\\\\/\\/g; }'
}

queued_units() {
  systemctl list-jobs --no-legend --full | while read -r _ unit _; do printf '%s\n' "$unit"; done
}

wait_until() { # SECONDS COMMAND...
  left=$1
  shift
  until "$@" || [ $((left -= 1)) -lt 0 ]; do sleep 1; done
}
