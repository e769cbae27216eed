// Written by scripts/embed.mjs.
/** units/muster.service */
export const unit = `# Starts the cluster node in order at boot. To change a line, use a drop-in: systemctl edit muster.service
[Unit]
Description=Cluster start in order (muster)
Documentation=man:muster(8) man:muster.yaml(5) file:/etc/muster/muster.yaml
# At shutdown D-Bus has to stop after muster, because muster learns of the shutdown through it.
# Do not add Before= or After= for the daemons that muster starts: the boot would deadlock.
After=dbus.service
Wants=dbus.service
# The program may be on a separate file system or a network mount.
RequiresMountsFor=@command@ @folder@
# Each attempt ends at its deadline and systemd starts the next one, for as long as the storage takes. From the second
# attempt on, muster removes its own job from systemd's queue, so that multi-user.target does not wait for it.
StartLimitIntervalSec=0

[Service]
# multi-user.target waits for the first attempt, and \`systemctl status muster\` shows how the run ended.
Type=oneshot
RemainAfterExit=yes
# The shell gives muster another SELinux domain on RHEL 9 and 10. Without it, chronyc, iscsiadm, drbdadm and others cannot
# pass their output to muster at boot.
ExecStart=/bin/sh -c 'exec @command@ up'
SyslogIdentifier=muster
# There is no StandardOutput=journal+console, because it would write into a login prompt.
# There is no ExecReload=, because systemd delays a reload until the start has ended. To make a waiting run read a changed
# file: systemctl kill --kill-who=main -s HUP muster

# muster sets the status line of \`systemctl status muster\` through systemd-notify, which is a child process.
NotifyAccess=all
# With each status line, at least every two minutes, muster asks for ten more minutes. So a run may last as long as its own
# deadlines allow, up to three hours or twice the longest wait that \`muster plan\` shows. A muster that hangs is killed when
# its time is up, and starts again. It is killed at once, because a SIGTERM would count as a request to stop.
# \`systemctl daemon-reload\` makes systemd forget the extra time, and then only this hour counts.
TimeoutStartSec=1h
TimeoutStartFailureMode=kill
# If the kernel kills a journalctl or crm_mon because memory is short, only that check fails, not the run.
OOMPolicy=continue
# Stopping this unit ends the run and leaves the cluster running. The two minutes are for a run that is just stopping the
# cluster to start it again: it finishes the stop, so that corosync is never left without pacemaker.
TimeoutStopSec=2min
KillMode=mixed

# systemd starts muster again after a crash and after exit status 124, which means that a deadline passed or that
# a prerequisite is broken and may be repaired. All other exit statuses need an administrator, so a new start would not help:
# 1 failed, 2 wrong usage, 3 held, 4 a daemon is masked or missing, 75 another run in progress, 78 invalid file,
# 130 Ctrl-C, 5 to 14 fatal errors of Node.js, 126, 127 and most of 200 to 243 muster could not be executed.
# Memory, cgroups, folders and mounts (204, 219, 226, 233, 238) may fail only briefly, so these are tried again.
Restart=on-failure
# Short, because a muster that crashed may have left corosync without pacemaker.
RestartSec=1s
# \`systemctl stop muster\` is not a failure. It ends muster with 143, or with the signal itself if muster has just started.
# 143 is not in the list below, because before version 246 systemd sends SIGTERM when the time is up.
SuccessExitStatus=143 SIGTERM
RestartPreventExitStatus=1 2 3 4 5 6 7 9 10 12 13 14 75 78 126 127 130
RestartPreventExitStatus=200 201 202 203 205 206 207 208 209 210 213 214 216 217 218 222 224 225 227 228
RestartPreventExitStatus=229 230 231 232 235 237 239 240 241 242 243

RuntimeDirectory=muster
# \`muster status\` reads the last state from here after a failure.
RuntimeDirectoryPreserve=yes
StateDirectory=muster

# The sandbox of muster. It does not apply to the daemons, because systemd starts them. Programs of \`command:\` prerequisites,
# ping, chronyc and \`corosync -t\` run outside it, as units of their own. Not possible here: MemoryDenyWriteExecute= (Node.js
# compiles code while it runs), User= (systemd accepts start requests from root only), IPAddressDeny= and PrivateNetwork=
# (the prerequisites file may name any server).
NoNewPrivileges=yes
# muster reads files of other users, and pacemaker's shared memory belongs to the user hacluster.
CapabilityBoundingSet=CAP_DAC_OVERRIDE
LockPersonality=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
RestrictNamespaces=yes
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallFilter=~@privileged @resources
# glibc may call what the lists of an older systemd do not have yet. After ENOSYS, and not after EPERM, it uses an older call.
SystemCallErrorNumber=ENOSYS
KeyringMode=private

# Only the two folders above and /dev/shm are writable. The cluster's tools communicate through /dev/shm.
ProtectSystem=strict
# \`yes\` and \`read-only\` would trigger an automount at /home.
ProtectHome=tmpfs
PrivateTmp=yes
PrivateDevices=yes
DeviceAllow=/dev/console w
PrivateMounts=yes
ProtectProc=invisible
ProtectClock=yes
ProtectControlGroups=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes

# A read-only view of the real file system, in which muster checks prerequisites. Without it, muster would not see
# files in /home, /root and /tmp, devices, or later mounts.
BindReadOnlyPaths=/:/run/muster/view
Environment=MUSTER_VIEW=/run/muster/view

[Install]
WantedBy=multi-user.target
`;

/** units/muster-guard.service */
export const guardUnit = `# Records whether the cluster was stopped properly before the machine went down.
[Unit]
Description=Rejoin guard of the cluster node (muster)
Documentation=man:muster(8) file:/etc/muster/muster.yaml
# This unit starts before corosync, no matter who starts corosync, and stops after corosync and pacemaker. That holds for
# \`systemctl stop corosync\`, \`pcs cluster stop\`, power-off and reboot, on systemd 252 and 257.
# If corosync dies, this unit stops at once, while pacemaker is still active. It then finds Result=signal and keeps the mark of
# a crash. \`systemctl restart corosync\` does not stop this unit, because corosync then has a start job.
Before=corosync.service pacemaker.service
StopWhenUnneeded=yes
# \`systemctl isolate multi-user.target\` leaves the cluster running, so the mark has to stay too.
IgnoreOnIsolate=yes
RequiresMountsFor=/var/lib/muster/guard @folder@

[Service]
Type=oneshot
RemainAfterExit=yes
# Run by the shell, so it works even if SELinux or mount options forbid programs in this folder.
ExecStart=/bin/sh @folder@/muster-guard running
# systemd does not run this if the start failed. There is no mark of this run then.
ExecStop=/bin/sh @folder@/muster-guard clean
SyslogIdentifier=muster-guard
# A disk that hangs delays corosync and the power-off by this much at most.
TimeoutStartSec=15s
TimeoutStopSec=15s

# No setting here needs a namespace, because setting one up can fail, and corosync waits for this unit.
NoNewPrivileges=yes
CapabilityBoundingSet=
LockPersonality=yes
MemoryDenyWriteExecute=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
RestrictNamespaces=yes
RestrictAddressFamilies=AF_UNIX
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallFilter=~@privileged @resources
# glibc may call what the lists of an older systemd do not have yet. After ENOSYS, and not after EPERM, it uses an older call.
SystemCallErrorNumber=ENOSYS
KeyringMode=private
ProtectClock=yes
DevicePolicy=closed
IPAddressDeny=any

# Wanted and not required: if the mark cannot be written, corosync starts anyway and muster reports it.
[Install]
WantedBy=corosync.service
`;

/** units/muster-guard */
export const guardProgram = `#!/bin/sh
# Records on disk whether the cluster runs on this node and whether it was stopped properly. muster-guard.service runs this
# before corosync starts, and after corosync and pacemaker have stopped.
#
# The record is the name of a file: \`clean\` after a proper stop, otherwise \`running\`. The file contains the id of that run.
# A name needs no free disk block and is never half written, so neither a full disk nor a crash can damage it.
#
# What this finds on systemd 252 and 257, with pacemaker 2.1 and 3.0:
#
#   systemctl stop corosync, pcs cluster stop,  both units inactive, success, 0         -> clean
#   power-off, reboot, soft-reboot
#   corosync killed                             corosync failed, signal, 9              -> running
#   SIGTERM to corosync without systemd         corosync failed, exit-code              -> running
#   corosync does not start                     corosync failed, exit-code, 8           -> running
#   pacemaker exits with 100 and stops corosync pacemaker inactive, success, 100        -> running
#   systemctl stop muster-guard                 corosync active                         -> running
#   any stop, but systemd does not answer       nothing                                 -> clean
#
# It is not run at \`systemctl restart corosync\` or when only pacemakerd was killed, so \`running\` stays then, too.
set -u

folder=\${MUSTER_GUARD_FOLDER:-/var/lib/muster/guard}
running=$folder/running
clean=$folder/clean
next=$folder/running.new

fail() {
  # <3>: an error in the journal.
  echo "<3>$*" >&2
  exit 1
}

# Before corosync starts. If the node crashes from now on, it finds \`running\` at its next boot.
mark_running() {
  if [ ! -d "$folder" ]; then
    above=\${folder%/*}
    mkdir -p "$folder" || fail "the rejoin guard cannot make $folder: a crash of this node will not be noticed"
    sync "\${above%/*}" "$above" || fail "the rejoin guard cannot write $above to the disk: a crash of this node will not be noticed"
  fi
  if echo "\${INVOCATION_ID:-}" >"$next" && sync "$next"; then
    mv -f "$next" "$running" || fail "the rejoin guard cannot write $running: a crash of this node will not be noticed"
  else
    echo "<4>the rejoin guard cannot write the id of this run to $folder, and notes only that it runs" >&2
    rm -f "$next"
    : >"$running" || fail "the rejoin guard cannot write $running: a crash of this node will not be noticed"
    sync "$running" || fail "the rejoin guard cannot write $running to the disk: a crash of this node may not be noticed"
  fi
  sync "$folder" || fail "the rejoin guard cannot write $folder to the disk: a crash of this node may not be noticed"
  # Last, because \`running\` counts while both files exist.
  rm -f "$clean"
}

# After both daemons have stopped. If one of them did not stop properly, \`running\` stays.
mark_clean() {
  for unit in corosync.service pacemaker.service; do
    # No answer is no sign of a crash. If it counted as one, a healthy node could be held after each orderly reboot.
    if ! how=$(systemctl show --property=ActiveState,Result,ExecMainStatus "$unit"); then
      echo "<4>systemd does not tell how $unit ended, so it counts as stopped in order" >&2
      continue
    fi
    for wanted in ActiveState=inactive Result=success ExecMainStatus=0; do
      case "
$how
" in
        *"
$wanted
"*) ;;
        *)
          echo "<4>$unit did not stop in order ($(echo "$how" | tr '\\n' ' ')): this stop counts as a crash" >&2
          return 0
          ;;
      esac
    done
  done
  mv -f "$running" "$clean" || fail "the rejoin guard cannot write $clean: this stop counts as a crash"
  sync "$folder" || fail "the rejoin guard cannot write $folder to the disk: this stop may count as a crash"
}

case "\${1:-}" in
  running) mark_running ;;
  clean) mark_clean ;;
  *) fail "usage: muster-guard running|clean" ;;
esac
`;

/** examples/muster.yaml */
export const example = `# yaml-language-server: $schema=/usr/local/lib/muster/schema.json
#
# What this cluster node needs before corosync, pacemaker and pcsd are started.
#
# This file is valid as it is and holds nothing up: muster then waits only for a corosync.conf that is valid and whose
# addresses exist, which it does by itself. Name below what else must be there first, then try it without starting
# anything:
#
#   muster check          is each of them there now?
#   muster plan           what would be done, in which order, and how long could it take?
#   muster up --dry-run   wait as at boot, and start nothing
#
# A mistake in this file is shown with its line; the first line lets an editor with yaml-language-server complete and
# check it. The reference of all fields is muster.yaml(5), examples of whole sites are in /usr/share/doc/muster/examples
# (of the packages) and in examples/ of the source. Files in /etc/muster/muster.d/*.yaml add to this one, and win over it.

version: 1

# For all prerequisites together. At boot, muster goes on trying after that; by hand, it ends.
deadline: 10min

# A name of your choice, and one kind. Take out the \`#\` of what fits, and change the values.
prerequisites:
  # The address of this node in corosync.conf is on an interface and can be used:
  # ring0:  { address: 10.77.0.11 }

  # A file system is mounted that the cluster does not mount itself:
  # data:   { mount: /srv/data }

  # A disk is there:
  # lun:    { path: /dev/disk/by-id/wwn-0x5000c500a1b2c3d4, type: block }

  # A unit is active, or has done its work:
  # iscsi:  { unit: iscsid.service }

  # A server takes connections; look only once the address is there; it must hold for five seconds:
  # nas:    { tcp: "nas.example.com:2049", after: [ring0], stable: 5s }

  # A command ends with 0; there is no shell. Worth two minutes, but not worth staying down for:
  # clock:  { command: [chronyc, waitsync, "1", "0.5"], timeout: 2min, required: false }

# Started in this order, each as soon as the one before is active. This list is the default (pcsd where it is installed).
# services:
#   - corosync
#   - pacemaker
#   - pcsd
`;
