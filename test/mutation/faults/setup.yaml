src/setup/install.ts:
  test: test/install/install.test.ts
  disabled-is-enabled-again:
    means: a second muster install enables the cluster again that an administrator has disabled with pcs cluster disable
    code: isFirst && known.has(unit) && isDisabled(unit)
    becomes: known.has(unit) && isDisabled(unit)
  left-for-the-boot:
    means: the boot starts pacemaker past muster, before its prerequisites hold
    code: 'for (const other of others(wantedBy)) await files.remove(`${unitFolder}/${other}.wants/${unit}`);'
    becomes: ''
  cluster-disable-ignored:
    means: muster starts the cluster at boot after pcs cluster disable, since its condition was never written
    code: '...links.steps, ...last]'
    becomes: '...links.steps]'
  broken-program-enabled:
    means: a program that does not run becomes the only way in which the node starts
    code: if (exitCode !== 0) throw new Error(`the installed program
    becomes: if (false) throw new Error(`the installed program
  refused-unit-enabled:
    means: a boot unit that systemd refuses takes the place of the autostart, and the node starts nothing
    code: if (loadState === 'loaded') continue;
    becomes: continue;
    test: test/install/refused.test.ts

src/setup/steps.ts:
  test: test/install/install.test.ts
  file-of-others-lost:
    means: a file that an administrator had is overwritten, and cannot be put back
    code: if (toSetAside) await files.copy(path, toSetAside.backup, toSetAside.mode);
    becomes: ''
  changed-file-removed:
    means: muster uninstall removes what an administrator has changed
    code: 'if (there && isEdited(known, there)) return { path, intent: known, kept: true };'
    becomes: ''
    test: test/install/uninstall.test.ts

src/setup/migrate.ts:
  test: test/install/migrating.test.ts
  upgrade-enables-disabled:
    means: an upgrade of the package enables the cluster that somebody had disabled
    code: if ((await files.type(conditionPath)) !== undefined) {
    becomes: if (false) {

src/setup/files.ts:
  test: test/install/install.test.ts
  drop-in-not-written:
    means: systemctl enable of a daemon means the boot again, which starts it before its prerequisites hold
    code: ...units.map(unit => dropIn(unit,
    becomes: ...[].map(unit => dropIn(unit,
  stop-order-turned-round:
    means: at power-off the storage goes away below the resources that use it, and the node is fenced
    code: '`After=${name}`'
    becomes: '`Before=${name}`'

src/setup/uninstall.ts:
  test: test/install/uninstall.test.ts
  daemons-left-disabled:
    means: after muster uninstall nothing starts the cluster at boot
    code: |-
      ...enabling,
          ...(trace.isClusterDisabled
    becomes: ...(trace.isClusterDisabled
  disabled-comes-back:
    means: muster uninstall enables a cluster that an administrator has disabled
    code: return trace.isLeftDisabled(facts) ?
    becomes: return false ?
