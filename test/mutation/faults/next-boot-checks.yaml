src/checks/forecast.ts:
  test: test/checks/forecast.test.ts
  other-file-touches-alarms:
    means: a check of a draft file leaves or clears the alarms of the node
    code: buildForecast(decided, advised, request)
    becomes: 'buildForecast(decided, advised, { ...request, isOtherFile: false })'

src/checks/verdict.ts:
  test: test/checks/verdict.test.ts
  implicit-doubt-ignored-without-muster:
    means: without muster, a node with a doubtful ring address is said to start
    code: deriveStartVerdict(doubts, hasMuster, implicitPrerequisites)
    becomes: deriveStartVerdict(doubts, hasMuster, [])

src/checks/memo.ts:
  test: test/checks/memo.test.ts
  listed-folder-not-stamped:
    means: monitoring misses a new file in a listed folder for an hour
    code: files.list(await stamp(path))
    becomes: files.list(path)

src/checks/standing-alarms.ts:
  test: test/checks/standing-alarms.test.ts
  starter-forgotten-at-timeout:
    means: after a time-out, a node that starts without muster is judged as if muster started it
    code: predictsBootFailure(result) || 'startedBy' in result
    becomes: predictsBootFailure(result)

src/checks/boot/required-mounts.ts:
  test: test/checks/boot/required-mounts.test.ts
  linked-mount-point-undefined:
    means: a required mount whose line in fstab goes through a link raises a false alarm
    code: (await resolveSymlinks(line.path, node)) === path
    becomes: line.path === path

src/checks/boot/routes.ts:
  test: test/checks/boot/routes.test.ts
  equal-rival-route-ignored:
    means: a second default route that is saved on another card leaves no doubt
    code: getPrefixLength(route) >= longest
    becomes: getPrefixLength(route) > longest

src/checks/boot/fstab.ts:
  test: test/checks/boot/fstab.test.ts
  netdev-line-stops-boot:
    means: an iSCSI mount with _netdev is said to end the boot in emergency mode
    code: nofail|_netdev|
    becomes: nofail|
  never-mounted-counts-as-early:
    means: a new line for an iSCSI disk without _netdev passes until it is first mounted
    code: mount.activeEnterAt > 0
    becomes: mount.activeEnterAt >= 0

src/checks/boot/needed-units.ts:
  test: test/checks/boot/needed-units.test.ts
  bound-unit-not-needed:
    means: a broken service that a daemon names in BindsTo= is not checked
    code: "['Requires', 'BindsTo', 'Requisite']"
    becomes: "['Requires', 'Requisite']"

src/checks/boot/placement.ts:
  test: test/checks/boot/placement.test.ts
  bundled-resource-needed-on-host:
    means: the software of a resource in a bundle is demanded of the host
    code: ({ isDisabled, isInBundle }) => !isDisabled && !isInBundle
    becomes: ({ isDisabled }) => !isDisabled

src/checks/boot/reach-peers.ts:
  test: test/checks/boot/reach-peers.test.ts
  half-the-votes-suffice-after-boot:
    means: two of four nodes with lowered expected votes are promised quorum after a reboot
    code: 2 * totalVotes > nodes
    becomes: 2 * totalVotes >= nodes

src/checks/boot/starter.ts:
  test: test/checks/boot/starter.test.ts
  guard-trouble-not-forecast:
    means: a guard that cannot record the shutdown holds the node without a warning
    code: (trouble === undefined && isUp(await node.unit(rejoinGuardUnit)))
    becomes: isUp(await node.unit(rejoinGuardUnit))

src/checks/boot/resolve-path.ts:
  test: test/checks/boot/resolve-path.test.ts
  link-target-appended:
    means: a path below a link is resolved wrongly, so files on shared storage count as missing
    code: names.unshift(...splitPath(target))
    becomes: names.push(...splitPath(target))

src/checks/boot/saved-corosync.ts:
  test: test/checks/boot/saved-corosync.test.ts
  unset-config-version-too-old:
    means: a corosync.conf without config_version is said to keep the node out
    code: version > 0 && version < newest
    becomes: version < newest
  one-changed-ring-keeps-out:
    means: a change of the first ring raises an alarm, although the node joins over the second
    code: 'ringFaults.includes(undefined) ? undefined : ringFaults[0]'
    becomes: ringFaults[0]

src/checks/boot/shared-storage.ts:
  test: test/checks/boot/shared-storage.test.ts
  cloned-storage-exclusive:
    means: a GFS2 clone with a line in fstab is said to take the storage of a peer
    code: ({ isCloned, isDisabled }) => !isCloned && !isDisabled
    becomes: ({ isDisabled }) => !isDisabled
  volume-list-not-asked:
    means: a volume group that volume_list keeps inactive raises a false alarm
    code: "['auto_activation_volume_list', 'volume_list']"
    becomes: "['auto_activation_volume_list']"

src/checks/boot/resource-network.ts:
  test: test/checks/boot/resource-network.test.ts
  fence-ipaddr-route-unchecked:
    means: an unsaved route to a fence device with ipaddr= goes unnoticed
    code: "['ip', 'ipaddr']"
    becomes: "['ip']"

src/checks/boot/firewall/ruleset.ts:
  test: test/checks/boot/firewall/ruleset.test.ts
  nft-range-lacks-last-port:
    means: a rule for the ports 5404-5405 is taken not to cover the ring on 5405
    code: value <= Number(term.range[1])
    becomes: value < Number(term.range[1])

src/checks/boot/firewall/firewalld.ts:
  test: test/checks/boot/firewall/firewalld.test.ts
  interface-zone-before-source:
    means: a peer that a zone drops by its source is judged by the open zone of the interface
    code: bySource ?? byLink
    becomes: byLink ?? bySource

src/checks/boot/daemons.ts:
  test: test/checks/boot/daemons.test.ts
  ldd-skips-symbols:
    means: a daemon that lacks a symbol after half an upgrade is said to load
    code: "['ldd', '-r', ...binaries]"
    becomes: "['ldd', ...binaries]"

src/checks/boot/missing-paths.ts:
  test: test/checks/boot/missing-paths.test.ts
  master-role-not-running-here:
    means: with pacemaker 2.0, a missing file is expected from a resource that is already promoted here
    code: "['Started', 'Promoted', 'Master']"
    becomes: "['Started', 'Promoted']"

src/outlook/devices.ts:
  test: test/outlook/devices.test.ts
  multipath-needs-every-login:
    means: a multipath disk counts as lost when one of its paths does not come back
    code: "uuid.startsWith('mpath-') ? 1 : below.length"
    becomes: below.length

src/outlook/mounts.ts:
  test: test/outlook/mounts.test.ts
  first-of-ro-and-rw-counts:
    means: a line with rw,ro in fstab is said to come back writable
    code: options.findLast(
    becomes: options.find(

src/outlook/paths.ts:
  test: test/outlook/paths.test.ts
  tmpfiles-adjustment-makes-path:
    means: a path in /run that tmpfiles only adjusts with z is said to come back
    code: '[fFdDvqQpLcbC]'
    becomes: '[fFdDvqQpLcbCzZ]'

src/outlook/listeners.ts:
  test: test/outlook/listeners.test.ts
  listener-port-by-prefix:
    means: the service on port 8080 is judged in place of the one on port 80
    code: address.endsWith(
    becomes: address.includes(

src/outlook/daily-cache.ts:
  test: test/outlook/daily-cache.test.ts
  link-target-change-unseen:
    means: an edit of a file behind a link leaves monitoring with the old answer
    code: (await files.entry(real))
    becomes: (await files.entry(path))

src/outlook/network/networkd.ts:
  test: test/outlook/network/networkd.test.ts
  manual-activation-comes-up:
    means: an interface with ActivationPolicy=manual is said to come up at boot
    code: (manual|down|always-down)
    becomes: (down|always-down)

src/outlook/network/ifupdown.ts:
  test: test/outlook/network/ifupdown.test.ts
  ifupdown-alias-dropped:
    means: an address that is saved under eth0:1 counts as lost
    code: name.split(/[:=]/)
    becomes: name.split('=')

src/outlook/network/network-manager.ts:
  test: test/outlook/network/network-manager.test.ts
  active-connection-ties-priority:
    means: a connection whose priority is higher by one may be overlooked, although it replaces the active one
    code: 2 * Number(profile.value('connection.autoconnect-priority'))
    becomes: Number(profile.value('connection.autoconnect-priority'))
