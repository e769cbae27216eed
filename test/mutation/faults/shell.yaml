units/muster-fallback/holds.sh:
  test: test/units/muster-fallback/holds.test.ts
  shell-release-ignored:
    means: a node that was released after a crash stays down if muster cannot run
    code: '! record_has "\"released\":$run" &&'
    becomes: ''
  shell-fence-loop-starts:
    means: a node in a fence loop starts if muster cannot run
    code: '"tooMany":true'
    becomes: '"tooMany": true'
  shell-disabled-cluster-starts:
    test: test/units/muster-fallback/fall-back.test.ts
    means: the fallback misses that the cluster was disabled during the wait
    code: grep -qsE "^$unit (own
    becomes: grep -qsxE "$unit (own

units/muster-fallback/pending-starts.sh:
  test: test/units/muster-fallback/shared-rules.test.ts
  shell-finished-unit-owed:
    means: a unit that has finished without the cluster runs a second time
    code: 'if is_in_this_boot "$inactive_exit"; then return 1; fi'
    becomes: ''
  shell-backslash-lost:
    test: test/units/muster-fallback/late-start.test.ts
    means: a parked mount with a hyphen in its path never starts
    code: 'while read -r unit words'
    becomes: 'while read unit words'
  shell-starts-masked:
    means: the fallback requests a masked unit
    code: '&& [ "$load_state" != masked ]'
    becomes: ''

units/muster-fallback/watch.sh:
  test: test/units/muster-fallback/contract.test.ts
  shell-slow-boot-counts:
    test: test/units/muster-fallback/time-limits.test.ts
    means: a long file system check before muster makes the cluster start without its prerequisites
    code: '[ "$state" != queued ] || return 0'
    becomes: ''
  shell-reexec-ends-watch:
    test: test/units/muster-fallback/time-limits.test.ts
    means: a re-exec of systemd ends the watcher in the middle of a wait
    code: gate_job=$(property "$gate" Job) || return 1
    becomes: gate_job=$(property "$gate" Job)
  shell-deaf-while-muster-lives:
    test: test/units/muster-fallback/requests.test.ts
    means: pcs cluster start blocks behind the gate while a muster that does not hear it gives signs
    code: '[ -z "$gate_job" ] || return 1'
    becomes: ''
  shell-timer-releases-hold:
    test: test/units/muster-fallback/requests.test.ts
    means: a timer that requires pacemaker lets a held node in if muster cannot run
    code: '[ -n "$listens" ] && [ -z "$(why_held)" ]'
    becomes: '[ -n "$listens" ]'
  shell-one-look-ends-watch:
    test: test/units/muster-fallback/end-of-watch.test.ts
    means: muster up by hand ends the watcher and the waiting boot
    code: '&& [ "$before" = ended ]'
    becomes: ''
  shell-adds-up-crashes:
    test: test/units/muster-fallback/time-limits.test.ts
    means: five crashes count even if they are not in a row
    code: '$earlier") crashes=0 ;;'
    becomes: '$earlier") ;;'
  shell-keeps-old-note:
    test: test/units/muster-fallback/end-of-watch.test.ts
    means: muster status reports a fallback that is over
    code: rm -f "$folder/fallback"
    becomes: ':'

units/muster-fallback/gate.sh:
  test: test/units/muster-fallback/contract.test.ts
  shell-first-job-parked-first:
    test: test/units/muster-fallback/gate-ended.test.ts
    means: a unit runs without the cluster as soon as the job before it is gone
    code: last_first="$unit $last_first"
    becomes: last_first="$last_first $unit"
  shell-parks-at-shutdown:
    test: test/units/muster-fallback/gate-ended.test.ts
    means: the fallback parks jobs during a shutdown
    code: if [ "$(systemctl is-system-running)" = stopping ] || has_job shutdown.target; then return 0; fi
    becomes: ':'

units/muster-fallback/late-start.sh:
  test: test/units/muster-fallback/contract.test.ts
  shell-catch-up-too-early:
    test: test/units/muster-fallback/late-start.test.ts
    means: a web server that has failed without the cluster stays down after pcs cluster start
    code: wait_until 3 cluster_is is_up_or_queued
    becomes: ''
  shell-trusts-stale-lock:
    means: the lock of a dead run keeps the services of the file down
    code: '[ -n "$holder" ] && [ -d "$root/proc/$holder" ]'
    becomes: '[ -n "$holder" ]'
  shell-catches-up-early:
    test: test/units/muster-fallback/late-start.test.ts
    means: a web server starts again before its parked mount
    code: seconds_left=30
    becomes: seconds_left=0

units/muster-fallback/hand-back.sh:
  test: test/units/muster-fallback/contract.test.ts
  shell-removal-starts-cluster:
    test: test/units/muster-fallback/hand-back.test.ts
    means: the removal of muster starts a waiting cluster without its prerequisites
    code: has_bound_unit_of_file || park_gated_jobs
    becomes: ':'
