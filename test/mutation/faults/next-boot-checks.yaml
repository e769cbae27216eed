src/advice/next-boot/forecast.ts:
  test: test/advice/next-boot/forecast.test.ts
  other-file-touches-alarms:
    means: a check of a draft file leaves or clears the alarms of the node
    code: buildForecast(decided, advised, request)
    becomes: 'buildForecast(decided, advised, { ...request, isOtherFile: false })'

src/advice/next-boot/verdict.ts:
  test: test/advice/next-boot/verdict.test.ts
  implicit-doubt-ignored-without-muster:
    means: without muster, a node with a doubtful ring address is said to start
    code: deriveStartVerdict(doubts, hasMuster, implicitPrerequisites)
    becomes: deriveStartVerdict(doubts, hasMuster, [])

src/advice/checks/cache.ts:
  test: test/advice/checks/cache.test.ts
  listed-folder-not-stamped:
    means: monitoring misses a new file in a listed folder for an hour
    code: files.list(await stamp(path))
    becomes: files.list(path)

src/advice/next-boot/stored-alarms.ts:
  test: test/advice/next-boot/stored-alarms.test.ts
  starter-forgotten-at-timeout:
    means: after a time-out, a node that starts without muster is judged as if muster started it
    code: predictsBootFailure(result) || 'startedBy' in result
    becomes: predictsBootFailure(result)

src/advice/next-boot/storage/required-mounts.ts:
  test: test/advice/next-boot/storage/required-mounts.test.ts
  linked-mount-point-undefined:
    means: a required mount whose line in fstab goes through a link raises a false alarm
    code: (await resolveSymlinks(line.path, node)) === path
    becomes: line.path === path

src/advice/next-boot/network/next-hop.ts:
  test: test/advice/next-boot/network/next-hop.test.ts
  equal-rival-route-ignored:
    means: a second default route that is saved on another card leaves no doubt
    code: getPrefixLength(route) >= longest
    becomes: getPrefixLength(route) > longest

src/advice/next-boot/storage/fstab.ts:
  test: test/advice/next-boot/storage/fstab.test.ts
  netdev-line-stops-boot:
    means: an iSCSI mount with _netdev is said to end the boot in emergency mode
    code: nofail|_netdev|
    becomes: nofail|
  never-mounted-counts-as-early:
    means: a new line for an iSCSI disk without _netdev passes until it is first mounted
    code: mount.activeEnterAt > 0
    becomes: mount.activeEnterAt >= 0

src/advice/next-boot/units/needed-units.ts:
  test: test/advice/next-boot/units/needed-units.test.ts
  bound-unit-not-needed:
    means: a broken service that a daemon names in BindsTo= is not checked
    code: "['Requires', 'BindsTo', 'Requisite']"
    becomes: "['Requires', 'Requisite']"

src/advice/next-boot/resources/placement.ts:
  test: test/advice/next-boot/resources/placement.test.ts
  bundled-resource-needed-on-host:
    means: the software of a resource in a bundle is demanded of the host
    code: ({ isDisabled, isInBundle }) => !isDisabled && !isInBundle
    becomes: ({ isDisabled }) => !isDisabled

src/advice/next-boot/corosync/reach-peers.ts:
  test: test/advice/next-boot/corosync/reach-peers.test.ts
  half-the-votes-suffice-after-boot:
    means: two of four nodes with lowered expected votes are promised quorum after a reboot
    code: 2 * totalVotes > nodes
    becomes: 2 * totalVotes >= nodes

src/advice/next-boot/units/autostart.ts:
  test: test/advice/next-boot/units/autostart.test.ts
  guard-trouble-not-forecast:
    means: a guard that cannot record the shutdown holds the node without a warning
    code: (trouble === undefined && isUp(await node.unit(rejoinGuardUnit)))
    becomes: isUp(await node.unit(rejoinGuardUnit))

src/advice/next-boot/storage/resolve-path.ts:
  test: test/advice/next-boot/storage/resolve-path.test.ts
  link-target-appended:
    means: a path below a link is resolved wrongly, so files on shared storage count as missing
    code: names.unshift(...splitPath(target))
    becomes: names.push(...splitPath(target))

src/advice/next-boot/corosync/saved-settings.ts:
  test: test/advice/next-boot/corosync/saved-settings.test.ts
  unset-config-version-too-old:
    means: a corosync.conf without config_version is said to keep the node out
    code: version > 0 && version < newest
    becomes: version < newest
  one-changed-ring-keeps-out:
    means: a change of the first ring raises an alarm, although the node joins over the second
    code: 'ringFaults.includes(undefined) ? undefined : ringFaults[0]'
    becomes: ringFaults[0]

src/advice/next-boot/storage/shared-storage.ts:
  test: test/advice/next-boot/storage/shared-storage.test.ts
  cloned-storage-exclusive:
    means: a GFS2 clone with a line in fstab is said to take the storage of a peer
    code: ({ isCloned, isDisabled }) => !isCloned && !isDisabled
    becomes: ({ isDisabled }) => !isDisabled
  volume-list-not-asked:
    means: a volume group that volume_list keeps inactive raises a false alarm
    code: "['auto_activation_volume_list', 'volume_list']"
    becomes: "['auto_activation_volume_list']"

src/advice/next-boot/resources/network.ts:
  test: test/advice/next-boot/resources/network.test.ts
  fence-ipaddr-route-unchecked:
    means: an unsaved route to a fence device with ipaddr= goes unnoticed
    code: "['ip', 'ipaddr']"
    becomes: "['ip']"

src/advice/next-boot/firewall/nft-ruleset.ts:
  test: test/advice/next-boot/firewall/nft-ruleset.test.ts
  nft-range-lacks-last-port:
    means: a rule for the ports 5404-5405 is taken not to cover the ring on 5405
    code: value <= Number(term.range[1])
    becomes: value < Number(term.range[1])

src/advice/next-boot/firewall/firewalld.ts:
  test: test/advice/next-boot/firewall/firewalld.test.ts
  interface-zone-before-source:
    means: a peer that a zone drops by its source is judged by the open zone of the interface
    code: bySource ?? byLink
    becomes: byLink ?? bySource

src/advice/next-boot/units/daemons.ts:
  test: test/advice/next-boot/units/daemons.test.ts
  ldd-skips-symbols:
    means: a daemon that lacks a symbol after half an upgrade is said to load
    code: "['ldd', '-r', ...binaries]"
    becomes: "['ldd', ...binaries]"

src/advice/next-boot/resources/missing-paths.ts:
  test: test/advice/next-boot/resources/missing-paths.test.ts
  master-role-not-running-here:
    means: with pacemaker 2.0, a missing file is expected from a resource that is already promoted here
    code: "['Started', 'Promoted', 'Master']"
    becomes: "['Started', 'Promoted']"

src/advice/next-boot/prerequisites/devices.ts:
  test: test/advice/next-boot/prerequisites/devices.test.ts
  multipath-needs-every-login:
    means: a multipath disk counts as lost when one of its paths does not come back
    code: "uuid.startsWith('mpath-') ? 1 : below.length"
    becomes: below.length

src/advice/next-boot/prerequisites/mounts.ts:
  test: test/advice/next-boot/prerequisites/mounts.test.ts
  first-of-ro-and-rw-counts:
    means: a line with rw,ro in fstab is said to come back writable
    code: options.findLast(
    becomes: options.find(

src/advice/next-boot/prerequisites/paths.ts:
  test: test/advice/next-boot/prerequisites/paths.test.ts
  tmpfiles-adjustment-makes-path:
    means: a path in /run that tmpfiles only adjusts with z is said to come back
    code: '[fFdDvqQpLcbC]'
    becomes: '[fFdDvqQpLcbCzZ]'

src/advice/node/listening-sockets.ts:
  test: test/advice/node/listening-sockets.test.ts
  listener-port-by-prefix:
    means: the service on port 8080 is judged in place of the one on port 80
    code: address.endsWith(
    becomes: address.includes(

src/advice/next-boot/daily-cache.ts:
  test: test/advice/next-boot/daily-cache.test.ts
  link-target-change-unseen:
    means: an edit of a file behind a link leaves monitoring with the old answer
    code: (await files.entry(real))
    becomes: (await files.entry(path))

src/advice/next-boot/network/networkd.ts:
  test: test/advice/next-boot/network/networkd.test.ts
  manual-activation-comes-up:
    means: an interface with ActivationPolicy=manual is said to come up at boot
    code: (manual|down|always-down)
    becomes: (down|always-down)

src/advice/next-boot/network/ifupdown.ts:
  test: test/advice/next-boot/network/ifupdown.test.ts
  ifupdown-alias-dropped:
    means: an address that is saved under eth0:1 counts as lost
    code: name.split(/[:=]/)
    becomes: name.split('=')

src/advice/next-boot/network/network-manager.ts:
  test: test/advice/next-boot/network/network-manager.test.ts
  active-connection-ties-priority:
    means: a connection whose priority is higher by one may be overlooked, although it replaces the active one
    code: 2 * Number(profile.value('connection.autoconnect-priority'))
    becomes: Number(profile.value('connection.autoconnect-priority'))
