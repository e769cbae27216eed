src/system/systemd/down-reasons.ts:
  test: test/start/services/start-job/job-verdict.test.ts
  condition-of-no-start-counts:
    means: a unit that was never tried counts as one with an unmet condition
    code: "activeState === 'inactive' && unit.conditionAt > 0"
    becomes: "activeState === 'inactive'"

src/system/systemd/dbus/jobs.ts:
  test: test/system/systemd/dbus/jobs/lost-answers.test.ts
  lost-end-counts-as-done:
    means: a start that ended while the bus was away is taken for one that succeeded
    code: decodeJobId(end.body[0]) !== tracked.jobId) this.#end(tracked, 'lost');
    becomes: decodeJobId(end.body[0]) !== tracked.jobId) this.#end(tracked, 'done');
  started-twice:
    means: a start whose answer was lost is asked for again, also where the service has started and an administrator has stopped it since
    code: job || hasChanged
    becomes: job
  jobs-of-others-replaced:
    means: a start by muster takes back the stop that an administrator has just asked for
    code: mode = 'fail'
    becomes: mode = 'replace'
  early-end-missed:
    means: a start that ends before systemd has answered the request is waited for without end
    code: else if (tracked.jobId === undefined) this.#removed.set(id, result);
    becomes: ''

src/system/systemd/properties.ts:
  test: test/system/systemd/properties.test.ts
  unmet-condition-not-seen:
    means: a service that systemd skipped for a condition is told without the condition that has to be made true
    code: "state < 0 ? 'unmet' : 'untested'"
    becomes: "'untested'"
  infinity-is-a-number:
    means: a unit that may take as long as it likes to start is given up before that
    code: 'value === 0xffff_ffff_ffff_ffffn ? Infinity : Number(value) / 1000'
    becomes: Number(value) / 1000
