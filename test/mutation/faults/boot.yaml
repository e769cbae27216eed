src/start/gate/job-graph.ts:
  test: test/start/gate/queued-units.test.ts
  login-parked:
    means: one line of fstab locks the administrator out for as long as the storage is away
    code: '|| loginUnitPattern.test(unit)'
    becomes: ''
  boot-target-parked:
    means: multi-user.target is parked with the cluster, so the boot never reaches it
    code: bootTargetPattern.test(unit) ||
    becomes: ''

src/start/gate/queued-units.ts:
  test: test/start/gate/queued-units.test.ts
  requisite-only-follows:
    means: a unit with Requisite=pacemaker.service is started without the cluster, fails, and never comes back
    code: '[name, ...requisite].some'
    becomes: '[name].some'
  failed-unit-not-parked:
    means: a queued unit that has failed before is not parked
    code: "['inactive', 'failed'].includes(facts.activeState)"
    becomes: "['inactive'].includes(facts.activeState)"
  refusing-unit-not-parked:
    means: a unit with RefuseManualStart= runs without the cluster
    code: '|| !clusterDaemonUnits.includes(facts.name)'
    becomes: ''

src/start/gate/parking/park-jobs.ts:
  test: test/start/gate/parking/park-jobs.test.ts
  first-job-parked-first:
    means: a unit that is ordered after pacemaker runs as soon as the job of pacemaker is gone
    code: of units.toReversed()
    becomes: of units
  sbd-keeps-its-job:
    means: sbd starts without its disk when the gate opens
    code: for (const jobId of cancelLast) await systemd.cancel(jobId);
    becomes: ''
  stops-not-awaited:
    means: systemd refuses the start of a unit that was parked a moment ago, and that unit is lost
    code: await waitForStopJobs(units, ports);
    becomes: ''
  parking-forgets-earlier:
    means: a second parking forgets the units of the first
    code: mergeParkedLists(listed, earlier)
    becomes: listed

src/start/gate/parking/pending-starts.ts:
  test: test/start/gate/parking/park-jobs.test.ts
  catch-up-without-limit:
    test: test/start/gate/parking/waiting-units.test.ts
    means: a parked unit that hangs keeps a failed web server down
    code: startTimeoutMs, clock
    becomes: '3_600_000, clock'
  wanting-unit-starts-cluster:
    means: a parked unit that wants pacemaker brings the cluster up before its prerequisites
    code: systemd.startAlone(unit)
    becomes: systemd.start(unit)
  start-limit-not-reset:
    test: test/start/gate/parking/pending-starts.test.ts
    means: a unit at its start limit stays down when the cluster comes
    code: if (facts.activeState === 'failed') await systemd.resetFailed(facts.name);
    becomes: ''

src/start/gate/stops/stopped-units.ts:
  test: test/start/gate/stops/stopped-units/waiting-units.test.ts
  earlier-stop-forgotten:
    means: a stopped unit starts because somebody has stopped the cluster after it
    code: if (source.activeExitAt <= stoppedAt) return
    becomes: if (true) return
  cluster-stop-costs-start:
    means: a unit stays down because a stop of the cluster has taken its job
    code: await Promise.all(propagated.map(unit => restoreStopMarker(unit, ports.systemd)));
    becomes: ''

src/start/gate/heartbeat.ts:
  test: test/start/gate/heartbeat.test.ts
  first-heartbeat-at-once:
    means: a muster that crashes soon after each start keeps the fallback from starting the cluster
    code: await clock.sleep(firstDelayMs, signal);
    becomes: ''
  silent-bus-counts-alive:
    means: the fallback waits two minutes for a muster without a bus
    code: "answer === timedOut ? 'unable' : answer"
    becomes: "answer === timedOut ? 'alive' : answer"

src/commands/up/boot-run.ts:
  test: test/commands/up/boot-run.test.ts
  lost-bus-counts-as-ended:
    means: the cluster stays down on a node without D-Bus, which starts it without muster
    code: if (atBoot && !lostSystemd)
    becomes: if (atBoot)

src/start/gate/parking/waiting-units.ts:
  test: test/start/gate/boot-job-queue.test.ts
  failed-jobs-forgotten:
    means: a unit that requires pacemaker stays down because the first attempt of corosync has failed
    code: const waiting = await this.#readAll();
    becomes: const waiting = await readParkedUnits(ports);
  earlier-list-forgotten:
    means: a unit that an earlier attempt of muster.service has parked stays down if corosync fails once
    code: this.#remember(saved);
    becomes: ''

src/start/gate/boot-wait.ts:
  test: test/start/gate/boot-wait.test.ts
  parked-behind-other-job:
    means: the boot is called finished while the cluster only waits for what it also waits for without muster
    code: '!isParkingDue && (await this.#hasJobsAhead(graph))'
    becomes: 'false'
  boot-wait-begins-anew:
    means: each attempt lets the boot wait for the whole bootWait again
    code: '{ ...saved,'
    becomes: '{ gateJob, since: ports.clock.now(),'
  pcsd-held-between-attempts:
    means: pcsd stays behind the gate after a failed attempt
    code: holdsPcsdBack ||
    becomes: ''
  boot-waits-through-pause:
    means: cron and monitoring stay down for the whole pause after a crash
    code: ports.clock.now() < progress.pausedUntil
    becomes: 'false'

src/start/gate/gated-jobs.ts:
  test: test/start/gate/gated-jobs.test.ts
  later-service-let-through:
    test: test/start/services/queued-job-order.test.ts
    means: a service after pacemaker starts without what it requires
    code: entry.isLate || (later.includes(entry.unit) && !entry.comesWithDaemon)
    becomes: entry.isLate
  late-unit-let-through:
    test: test/start/services/queued-job-order.test.ts
    means: a unit starts before the later service that it is ordered after
    code: entry.isLate || (later.includes(entry.unit) && !entry.comesWithDaemon)
    becomes: later.includes(entry.unit)
  request-lost-in-parking:
    means: a start of the cluster during parking is lost
    code: await parkWithoutLosingRequest(this.#context, park)
    becomes: await park()

src/start/gate/boot-job-queue.ts:
  test: test/start/gate/boot-job-queue.test.ts
  retry-parked:
    means: muster parks the jobs that it has just requested itself
    code: "this.#monitor.phase = { is: 'starting' }; this.#jobs.clear();"
    becomes: this.#jobs.clear();
  dry-run-moves-jobs:
    means: a dry run changes the jobs of the boot
    code: return !dryRun && (unitStates
    becomes: return (unitStates

src/start/gate/parking/stack-rollback.ts:
  test: test/start/gate/parking/stack-rollback/interruptions.test.ts
  stopped-stack-forgotten:
    means: units that need the cluster stay down after a retry
    code: if (recorded.length > 0) await this.#finish(recorded, requested).catch(logError);
    becomes: ''

src/start/gate/stops/stop-requests.ts:
  test: test/start/gate/stops/stop-requests/holds.test.ts
  missed-stop-forgotten:
    means: the next attempt of muster.service starts a cluster that somebody has just stopped
    code: target.activeExitAt <= countsAfter
    becomes: 'true'
  own-stop-holds:
    means: the node stays down because an earlier run has stopped corosync
    code: target.activeExitAt <= countsAfter
    becomes: target.activeExitAt <= 0
  start-after-stop-ignored:
    means: a stop wins over the start that has followed it
    code: if (!isStartedSince ||
    becomes: if (true ||

src/start/gate/stops/conflicting-unit.ts:
  test: test/start/gate/stops/conflicting-unit.test.ts
  old-conflict-holds:
    means: a start of muster does not overrule a conflicting unit
    code: unit.inactiveExitAt > lastStartAt
    becomes: 'true'
  queued-conflict-overruled:
    means: a conflicting unit whose job is still queued holds nothing
    code: isAboutToStart(unit) && isDaemonParked
    becomes: 'false'

src/start/gate/stops/stopped-requirement.ts:
  test: test/start/gate/stops/stopped-requirement.test.ts
  old-stop-of-requirement-holds:
    means: a start of muster does not overrule the stop of a unit that pacemaker requires
    code: stoppedAt > since
    becomes: 'true'
  lost-device-holds:
    means: the loss of a device counts as a stop of its mount
    code: causes.length === 0
    becomes: 'true'

src/start/gate/stops/last-start.ts:
  test: test/start/gate/stops/last-start.test.ts
  conflict-holds-run-by-hand:
    means: muster up by hand does not overrule a conflicting unit
    code: if (!isBootRun(context)) return firstRunAt;
    becomes: ''

src/start/gate/cluster-enabled.ts:
  test: test/start/gate/cluster-enabled.test.ts
  disabled-without-mark:
    means: a cluster that an old muster has disabled does not start
    code: return hasInstallEnabledDaemons(files);
    becomes: return true;

src/start/gate/parking/finished-oneshots.ts:
  test: test/start/gate/parking/finished-oneshots.test.ts
  queued-oneshot-runs-again:
    means: a oneshot that is still queued runs again at a late start
    code: facts.inactiveExitAt > 0 || facts.job !== undefined
    becomes: facts.inactiveExitAt > 0

src/start/gate/parking/parked-list.ts:
  test: test/start/gate/parking/parked-list.test.ts
  own-service-not-unparked:
    means: a start by hand leaves the parked services of the file down
    code: role === 'own' && clusterDaemonUnits.includes(unit)
    becomes: role === 'own'

src/start/gate/wait-record.ts:
  test: test/start/gate/wait-record.test.ts
  wait-record-with-fraction:
    means: the next attempt cannot read since when the boot waits
    code: Math.round(since)
    becomes: since

src/start/services/queued-job-order.ts:
  test: test/start/services/queued-job-order.test.ts
  only-first-later-parked:
    means: a later service overtakes one that waits
    code: .slice(first) .map
    becomes: .slice(first, first + 1) .map
  optional-qdevice-parks-all:
    means: an optional corosync-qdevice makes muster park the boot
    code: required || unit !== qdevice
    becomes: 'true'

src/start/gate/parking/expected-corosync-failure.ts:
  test: test/start/gate/parking/expected-corosync-failure.test.ts
  failing-start-pulls-guard:
    means: the restart of a corosync that must fail counts as a crash
    code: if (service?.restart !== 'no' && isRejoinGuardConfigured(config.rejoin)) return;
    becomes: ''
  failing-start-by-hand:
    means: muster up by hand lets corosync fail
    code: if (!isBootRun(context)) return;
    becomes: ''

src/start/gate/stops/package-upgrade.ts:
  test: test/start/gate/stops/package-upgrade.test.ts
  unpacked-is-no-upgrade:
    means: the stop by an unpacked pacemaker package holds the node
    code: '(half-|unpacked)'
    becomes: '(half-)'

src/start/gate/stops/stop-markers.ts:
  test: test/start/gate/stops/stop-sources.test.ts
  bound-unit-stop-holds-node:
    means: the repair of a unit that pacemaker is bound to holds the node
    code: '[...requires, ...bindsTo, ...requisite,'
    becomes: '[...requires, ...requisite,'
  requisite-stop-holds-node:
    means: the repair of a requisite of pacemaker holds the node
    code: '...requisite, ...partOf,'
    becomes: '...partOf,'
  part-of-stop-holds-node:
    means: the repair of a unit that pacemaker is part of holds the node
    code: '...requisite, ...partOf,'
    becomes: '...requisite,'

src/start/gate/parking/after-parking.ts:
  test: test/start/gate/parking/expected-corosync-failure.test.ts
  failing-start-in-pause:
    means: muster starts corosync during the pause after a crash
    code: '&& !isPaused'
    becomes: ''
  end-of-pause-missed:
    means: monitoring hears late of a wrong corosync.conf after a crash
    code: parkingDueAt, progress.pausedUntil]
    becomes: parkingDueAt]
