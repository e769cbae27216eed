src/lib/async.ts:
  test: test/lib/async/time-limit.test.ts
  timer-not-cleared:
    means: the program lives on until the last timeout, long after its report
    code: timer.abort(settled);
    becomes: ''
  abort-not-heard:
    means: an order to stop is heard only at the end of a start
    code: return await Promise.race([promise, aborted.promise,
    becomes: return await Promise.race([promise,
