src/prerequisites/shared/combine-parts.ts:
  test: test/prerequisites/kinds/combinations/all.test.ts
  one-is-enough:
    means: the cluster starts though only one of several things that it needs is there
    code: if (groups.met.length >= needed) return
    becomes: if (groups.met.length > 0) return

src/prerequisites/kinds/local/command.ts:
  test: test/prerequisites/kinds/local/command.test.ts
  failed-command-is-met:
    means: the cluster starts though the command that checks its storage has failed
    code: if (!exit.includes(result.exitCode))
    becomes: if (false)

src/prerequisites/kinds/storage/mount.ts:
  test: test/prerequisites/kinds/storage/mount.test.ts
  mounting-is-mounted:
    means: the cluster starts on an empty folder while its file system is still being mounted
    code: 'if (isUp(state)) return met('
    becomes: "if (state.activeState !== 'inactive') return met("

src/prerequisites/shared/unit/finished-service.ts:
  test: test/prerequisites/kinds/local/unit.test.ts
  skipped-is-finished:
    means: a unit that failed or was skipped counts as one that has done its work
    code: "unit.activeState !== 'inactive' || service.result !== 'success'"
    becomes: "unit.activeState === 'active'"

src/prerequisites/kinds/local/unit.ts:
  test: test/prerequisites/kinds/local/unit.test.ts
  restarting-is-stopped:
    means: a unit that systemd is about to start again counts as stopped
    code: if (isAutoRestartPending(state)) return unmet(`${name} is down, and systemd starts it again`);
    becomes: ''
