#!/bin/sh
# Stands in for a program of the cluster, by the name that it is called by. A daemon does nothing until SIGTERM; a tool tells what the real one
# was once recorded to tell while its daemon ran, or did not.
folder=/opt/dummies
name=${0##*/}

stay() {
  echo $$ >"/run/$name.dummy"
  exec sleep infinity
}

tell_of() { # DAEMON
  recording=$folder/$name-down
  if read -r pid <"/run/$1.dummy" && read -r _ _ state _ <"/proc/$pid/stat"; then
    recording=$folder/$name
    # A daemon that is stopped answers nobody.
    [ "$state" != T ] || exec sleep infinity
  fi 2>/dev/null
  {
    read -r _ status
    read -r _
    while IFS= read -r line; do
      if [ "$line" = '--- stderr' ]; then exec >&2; else printf '%s\n' "$line"; fi
    done
  } <"$recording"
  exit "$status"
}

case $0 in
  */share/pcsd/pcsd)
    systemd-notify --ready
    exec sleep infinity
    ;;
  */corosync)
    # The real one reads the configuration and tells its version.
    case $1 in -t | -v) exec $folder/corosync "$1" ;; esac
    # The main process must log the mistake, as it really does. A late journal cannot tell the unit of a child that has exited.
    unshare --mount sh -c "mount --bind /dev/null /dev/log; exec $folder/corosync -t" >/dev/null 2>&1 || exec $folder/corosync -t
    systemd-notify --ready
    stay
    ;;
  */pacemakerd) stay ;;
  */pcsd) exec perl $folder/pcsd.pl ;;
  */corosync-quorumtool) tell_of corosync ;;
  */crm_mon) tell_of pacemakerd ;;
  */crm_node) uname -n ;;
  */corosync-cfgtool) echo 'LINK ID 0 udp' ;;
esac
