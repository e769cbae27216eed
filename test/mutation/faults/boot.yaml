src/boot/behind-the-gate.ts:
  test: test/boot/behind-the-gate.test.ts
  login-parked:
    means: one line of fstab locks the administrator out for as long as the storage is away
    code: '|| ofTheLogin.test(unit)'
    becomes: ''
  boot-target-parked:
    means: multi-user.target is parked with the cluster, so the boot never reaches it
    code: 'ofTheBoot.test(unit) ||'
    becomes: ''
  requisite-only-follows:
    means: a unit with Requisite=pacemaker.service is started without the cluster, fails, and never comes back
    code: '[name, ...requisite].some'
    becomes: '[name].some'

src/boot/parking.ts:
  test: test/boot/parking.test.ts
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
    code: await stopsEnded(units, ports);
    becomes: ''
  wanting-unit-starts-cluster:
    means: a parked unit that wants pacemaker brings the cluster up before its prerequisites
    code: await systemd.startAlone(one.unit);
    becomes: await systemd.start(one.unit);

src/boot/signs-of-life.ts:
  test: test/boot/signs-of-life.test.ts
  first-sign-at-once:
    means: a muster that crashes soon after each start keeps the fallback from starting the cluster
    code: await clock.sleep(firstAfter, signal);
    becomes: ''

src/control/boot-run.ts:
  test: test/control/boot-run.test.ts
  lost-bus-counts-as-ended:
    means: the cluster stays down on a node without D-Bus, which starts it without muster
    code: if (atBoot && !lostSystemd)
    becomes: if (atBoot)

src/boot/waiting-units.ts:
  test: test/engine/boot-queue.test.ts
  failed-jobs-forgotten:
    means: a unit that requires pacemaker stays down because the first attempt of corosync has failed
    code: mergeLists(saved, this.#seen).map(asOwed)
    becomes: saved.map(asOwed)
  earlier-list-forgotten:
    means: a unit that an earlier attempt of muster.service has parked stays down if corosync fails once
    code: this.#remember(saved);
    becomes: ''

src/engine/boot-wait.ts:
  test: test/engine/boot-wait.test.ts
  parked-behind-other-job:
    means: the boot is called finished while the cluster only waits for what it also waits for without muster
    code: '!isLate && (await this.#hasJobsAhead(graph))'
    becomes: 'false'

src/engine/boot-queue.ts:
  test: test/engine/boot-queue.test.ts
  later-service-let-through:
    means: a service after pacemaker starts without what it requires
    code: one.isLate || later.includes(one.unit)
    becomes: one.isLate
  late-unit-let-through:
    means: a unit starts before the later service that it is ordered after
    code: one.isLate || later.includes(one.unit)
    becomes: later.includes(one.unit)
  retry-parked:
    means: muster parks the jobs that it has just requested itself
    code: this.#isStarting = true; this.#jobs.clear();
    becomes: this.#jobs.clear();

src/engine/stop-orders.ts:
  test: test/engine/stop-orders.test.ts
  missed-stop-forgotten:
    means: the next attempt of muster.service starts a cluster that somebody has just stopped
    code: if (target.activeExitAt <= lastOwnStop) return false;
    becomes: return false;
  own-stop-holds:
    means: the node stays down because an earlier run has stopped corosync
    code: if (target.activeExitAt <= lastOwnStop) return false;
    becomes: ''
