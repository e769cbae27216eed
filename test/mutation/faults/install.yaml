src/commands/install/install-muster.ts:
  test: test/commands/install/install-muster/install.test.ts
  broken-program-enabled:
    means: a program that does not run becomes the only way in which the node starts
    code: if (exitCode !== 0) throw new Error(`the installed program
    becomes: if (false) throw new Error(`the installed program
  refused-unit-enabled:
    means: a boot unit that systemd refuses takes the place of the autostart, and the node starts nothing
    code: if (loadState === 'loaded') continue;
    becomes: continue;
    test: test/commands/install/install-muster/refused.test.ts

src/commands/install/steps/steps.ts:
  test: test/commands/install/install-muster/install.test.ts
  file-of-others-lost:
    means: a file that an administrator had is overwritten, and cannot be put back
    code: if (toBackUp) await files.copy(path, toBackUp.backup, toBackUp.mode);
    becomes: ''
  changed-file-removed:
    means: muster uninstall removes what an administrator has changed
    code: 'if (onDisk && isEdited(recorded, onDisk)) return { path, intent: recorded, kept: true };'
    becomes: ''
    test: test/commands/uninstall/uninstall-muster.test.ts

src/commands/install/takeover.ts:
  test: test/commands/install/install-muster/install.test.ts
  disabled-is-enabled-again:
    means: a second muster install enables the cluster again that an administrator has disabled with pcs cluster disable
    code: if (!isFirst) return record.units.filter(unit => !isClusterOrPcsdUnit(unit));
    becomes: ''
  left-for-the-boot:
    means: the gate is not enabled, so the boot starts pacemaker past muster, before its prerequisites hold
    code: "...ownUnits.map(unit => planEnableOrDisable('enable', unit, unitFiles)),"
    becomes: ''
  cluster-disable-ignored:
    means: muster starts the cluster at boot after pcs cluster disable, because the mark was never written
    code: '...(isClusterDisabled ? [] : marking),'
    becomes: ''
  upgrade-enables-disabled:
    means: an upgrade of the package enables the cluster that somebody had disabled
    code: const isFirst = !(await hasInstallEnabledDaemons(files));
    becomes: const isFirst = true;
    test: test/commands/install/takeover.test.ts

src/commands/install/drop-ins.ts:
  test: test/commands/install/install-muster/install.test.ts
  drop-in-not-written:
    means: the gate does not stand before the other services of the file, which start before their prerequisites hold
    code: createGateDropIn([...gated,
    becomes: createGateDropIn([
  stop-order-turned-round:
    means: at power-off the storage goes away below the resources that use it, and the node is fenced
    code: renderSection('Unit', 'After', stopLater)
    becomes: renderSection('Unit', 'Before', stopLater)

src/commands/uninstall/uninstall-muster.ts:
  test: test/commands/uninstall/uninstall-muster.test.ts
  daemons-left-disabled:
    means: after muster uninstall, the units that muster has disabled stay disabled
    code: "...toEnable.map(unit => planEnableOrDisable('enable', unit, unitFiles)),"
    becomes: ''
  disabled-comes-back:
    means: muster uninstall enables a cluster that an administrator has disabled
    code: return isChosen ?
    becomes: return false ?
