src/start/daemons/corosync.ts:
  test: test/start/daemons/corosync.test.ts
  ready-without-membership:
    means: pacemaker is started on a corosync that has not joined any membership
    code: if (!/\(local\)\s*$/m.test(stdout))
    becomes: if (false)
  no-answer-is-ready:
    means: a corosync that does not answer counts as ready
    code: if (exitCode !== 0 && exitCode !== notQuorateExitCode) return createNoAnswerResult
    becomes: if (false) return createNoAnswerResult
  quorum-not-required:
    means: '`requireQuorum: true` is not heard, and a run without quorum ends ready'
    code: "requireQuorum ? 'unmet' : 'met'"
    becomes: "'met'"

src/start/daemons/qdevice.ts:
  test: test/start/daemons/qdevice.test.ts
  disconnected-device-votes:
    means: a quorum device without its server counts as working, and its vote is missing when a node dies
    code: if (!/^Connected\b/.test(state))
    becomes: if (false)

src/start/stop/quorum-after-leaving.ts:
  test: test/start/stop/quorum-after-leaving.test.ts
  loss-of-quorum-not-told:
    means: muster down stops a node without a word though all others lose their quorum and stop their resources
    code: remainingVotes >= quorum) return false;
    becomes: remainingVotes > 0) return false;

src/start/daemons/pacemaker.ts:
  test: test/start/daemons/pacemaker/pacemaker.test.ts
  pending-is-online:
    means: the run ends ready with a pacemaker that is still joining, and may never join
    code: if (node.pending && !node.unclean) return
    becomes: if (false) return
  unclean-is-online:
    means: the run ends ready on a node that its peers are about to fence
    code: if (node.unclean)
    becomes: if (false)
  online-without-dc:
    means: a node counts as online before any DC has judged it
    code: if (dc === undefined) {
    becomes: if (false) {
  other-node-judged:
    means: a node counts as online because another one is
    code: nodes.find(candidate => candidate.name === name)
    becomes: nodes[0]

src/start/daemons/pcsd.ts:
  test: test/start/daemons/pcsd.test.ts
  error-is-an-answer:
    means: a pcsd that answers each request with an error counts as working
    code: if (answer.status >= 500)
    becomes: if (false)
