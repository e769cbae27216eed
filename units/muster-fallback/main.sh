#!/bin/sh
# Does what must happen to the jobs of the boot even if muster cannot run. It needs only a shell and systemctl.
#
#   watch       muster-fallback.service: follows muster until it has started the cluster or stops trying.
#               If muster cannot run, this starts the enabled cluster and fails.
#   gate-ended  muster-gate.service: parks the jobs if the gate ends although nobody has opened it.
#   once        muster-once.service: makes systemd skip the oneshots that this boot has finished.
#   unpark      muster-unpark.service: requests the parked units when somebody starts the cluster.
#   catch-up    muster-catch-up.service: starts again what has failed after a boot that ended without the cluster.
#   hand-back   the removal of muster: leaves in /run all that the parked units need to start with the cluster.
#   before-stop muster-stop-order.service: starts `follow-stop`, which lifts those orders of muster that block a resource.
#               `restore-orders` then puts them back.
#
# The files of src/start/gate explain what muster writes for this script. Tests hold both sides to it.
set -fu
# `muster uninstall` runs this script with the umask of a shell, and it then writes units.
umask 022
# DefaultEnvironment= and the kernel command line must not change the output that this script reads.
export SYSTEMD_COLORS=0 SYSTEMD_LOG_TARGET=console SYSTEMD_LOG_LEVEL=info
export SYSTEMD_LOG_COLOR=0 SYSTEMD_LOG_LOCATION=0 SYSTEMD_LOG_TIME=0 SYSTEMD_LOG_TID=0

# Only tests set this.
root=${MUSTER_FALLBACK_ROOT:-}
folder=$root/run/muster
guard=$root/var/lib/muster/guard
login_message=$root/run/motd.d/muster
runtime_units=$root/run/systemd/system
gate=muster-gate.service
daemons='corosync.service pacemaker.service pacemaker_remote.service'
# A drop-in sets MUSTER_CLUSTER on a node where corosync is the whole cluster.
cluster=${MUSTER_CLUSTER:-pacemaker.service pacemaker_remote.service}
handed_back='muster-unpark.service muster-once.service muster-catch-up.service muster-waiting.target muster-wanted.target
  parked-by-muster@.target'
# A pattern for whole names, because a site may have other units that begin with muster-.
own_units='muster(-(gate|fallback|unpark|once|catch-up|stop-order|guard))?\.service'
own_units=$own_units'|muster-(waiting|requested|boot|stop-order|wanted|starts)\.target|parked-by-muster@.*'
never_listed=$own_units'|sbd(_remote)?\.service'
# In seconds.
unable_limit=15
silence_limit=120
unanswered_limit=15
# systemd gives its generators that long.
reexec_limit=90
# Invocations in a row that sent heartbeats and then died.
crash_limit=5
stop_before_decision=
# The units that start without their dependencies, because they would pull in a cluster that has to stay down.
wanting_cluster=
# Set if the requests only follow somebody's start of the cluster, so that they must not undo a later stop.
follows_start=

. ./word-sets.sh
. ./systemd.sh
. ./records.sh
. ./parked-list.sh
. ./stops.sh
. ./pending-starts.sh
. ./start-units.sh
. ./missing-requirements.sh
. ./order-holder.sh
. ./lost-orders.sh
. ./added-orders.sh
. ./crossed-stops.sh
. ./once.sh
. ./manual-start.sh
. ./safe-reload.sh
. ./late-start.sh
. ./prepare-parking.sh
. ./gate.sh
. ./hand-back.sh
. ./stop-notes.sh
. ./stop-requests.sh
. ./last-start.sh
. ./conflicts.sh
. ./stopped-requirements.sh
. ./stopped-wants.sh
. ./holds.sh
. ./watch.sh
. ./resource-stops.sh

case ${1:-} in
  watch) watch ;;
  gate-ended) gate_ended ;;
  once) once ;;
  unpark) unpark ;;
  catch-up) catch_up ;;
  hand-back) hand_back ;;
  before-stop) before_stop ;;
  follow-stop) follow_stop "$2" "$3" ;;
  restore-orders) restore_orders ;;
  *) echo '<3>usage: muster-fallback watch|gate-ended|once|unpark|catch-up|hand-back|before-stop' >&2 && exit 2 ;;
esac
