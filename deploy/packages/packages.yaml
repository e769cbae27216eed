# Describes the .deb and the .rpm: npm run build:packages

name: muster
summary: ordered start of a Linux HA cluster node
description: |
  muster starts a Pacemaker cluster node in the right order. One YAML file lists
  what the node needs first, such as its storage and its ring address. muster
  waits for exactly that, starts corosync, pacemaker and pcsd, checks that each
  one works, and reports what happened and what to do.

  It replaces sleeps and start scripts. Installing the package changes nothing:
  run "muster install" to use muster at boot.
maintainer: The muster authors <muster@packages.invalid>
licence: MIT and others, see copyright

deb:
  section: admin
  # `dpkg -i` would otherwise replace a muster that runs with one that cannot, and leave out the steps of the upgrade.
  preDepends:
    - libatomic1
  # The first three are what Node.js asks for. dpkg-shlibdeps would name the versions of the machine that builds the package, and
  # Debian 11 would refuse it. flock (util-linux) is essential.
  depends:
    - libc6 (>= 2.28)
    - libgcc-s1
    - libstdc++6 (>= 7)
    - systemd (>= 247)
    - default-dbus-system-bus | dbus-system-bus
    - iproute2
  recommends:
    - iputils-ping
  # The cluster's daemons are never recommended: apt and dnf bring along what is, and once muster is removed take it away again as
  # unused, from under a running cluster. Without them muster runs, rehearses and reports, and `muster plan` says what is missing.
  # Debian would also enable and start them at once.
  suggests:
    - pacemaker | pacemaker-remote
    - pacemaker-cli-utils
    - pcs
    - chrony
    - corosync-qdevice
    - graphviz
  enhances:
    - corosync
    - pacemaker

rpm:
  # rpmbuild adds what the executable needs of shared libraries.
  requires:
    # RHEL 8.7. The systemd of 8.6 refuses the boot unit, because it is a oneshot with Restart=.
    - systemd >= 239-61
    # SUSE's has another name.
    - (dbus or dbus-1)
    - iproute
    - util-linux
    - coreutils
    - findutils
    - grep
    - sed
  # What the scripts below call. rpm then installs these before muster, and removes them after it.
  scriptsRequire:
    post: [systemd, coreutils, util-linux]
    preun: [systemd, coreutils, util-linux, findutils, grep, sed]
    postun: [systemd, coreutils]
  recommends:
    - iputils
  suggests:
    - (pacemaker or pacemaker-remote)
    - pcs
    - chrony
    - corosync-qdevice
    - graphviz

# What goes where. `from` is below the root of the project, or, as `made:`, what the build of the packages makes. A folder
# is taken with all that is in it, but for `except`. `only`: one of the two packages.
files:
  # rpm removes only the folders that a package names.
  - { to: /etc/muster, kind: folder }
  - { to: /usr/lib/muster, kind: folder }
  - { to: /usr/share/muster, kind: folder }
  - { to: /usr/share/doc/muster, kind: folder }
  - { to: /usr/sbin/muster, from: 'made:muster', mode: '755' }
  - { to: /usr/lib/muster/muster-guard, from: units/muster-guard, mode: '755' }
  - { to: /usr/lib/muster/muster-fallback, from: 'made:units/muster-fallback', mode: '755' }
  - { to: /usr/lib/systemd/system/muster.service, from: 'made:units/muster.service' }
  - { to: /usr/lib/systemd/system/muster-boot.target, from: 'made:units/muster-boot.target' }
  - { to: /usr/lib/systemd/system/muster-catch-up.service, from: 'made:units/muster-catch-up.service' }
  - { to: /usr/lib/systemd/system/muster-fallback.service, from: 'made:units/muster-fallback.service' }
  - { to: /usr/lib/systemd/system/muster-gate.service, from: 'made:units/muster-gate.service' }
  - { to: /usr/lib/systemd/system/muster-guard.service, from: 'made:units/muster-guard.service' }
  - { to: /usr/lib/systemd/system/muster-once.service, from: 'made:units/muster-once.service' }
  - { to: /usr/lib/systemd/system/muster-requested.target, from: 'made:units/muster-requested.target' }
  - { to: /usr/lib/systemd/system/muster-stop-order.service, from: 'made:units/muster-stop-order.service' }
  - { to: /usr/lib/systemd/system/muster-stop-order.target, from: 'made:units/muster-stop-order.target' }
  - { to: /usr/lib/systemd/system/muster-unpark.service, from: 'made:units/muster-unpark.service' }
  - { to: /usr/lib/systemd/system/muster-waiting.target, from: 'made:units/muster-waiting.target' }
  - { to: /usr/lib/systemd/system/muster-wanted.target, from: 'made:units/muster-wanted.target' }
  - { to: /usr/lib/systemd/system/parked-by-muster@.target, from: 'made:units/parked-by-muster@.target' }
  - { to: /usr/lib/tmpfiles.d/muster.conf, from: deploy/packages/tmpfiles.conf }
  - { to: /usr/share/muster/schema.json, from: 'made:schema.json' }
  - { to: /usr/share/muster/muster.cdx.json, from: 'made:muster.cdx.json' }
  - { to: /etc/muster/muster.yaml, from: 'made:muster.yaml', kind: config, only: rpm }
  - { to: /usr/share/muster/muster.yaml, from: 'made:muster.yaml' }
  - { to: /etc/muster/muster.d, kind: folder }
  - { to: /usr/share/bash-completion/completions/muster, from: 'made:completion.bash' }
  - { to: /usr/share/zsh/vendor-completions/_muster, from: 'made:completion.zsh', only: deb }
  - { to: /usr/share/zsh/site-functions/_muster, from: 'made:completion.zsh', only: rpm }
  - { to: /usr/share/fish/vendor_completions.d/muster.fish, from: 'made:completion.fish' }
  - { to: /usr/share/man/man8/muster.8.gz, from: dist/man/muster.8, kind: doc }
  - { to: /usr/share/man/man5/muster.yaml.5.gz, from: dist/man/muster.yaml.5, kind: doc }
  - { to: /usr/share/doc/muster/copyright, from: 'made:copyright', kind: licence }
  - { to: /usr/share/doc/muster/changelog.gz, from: 'made:changelog', kind: doc, only: deb }
  - { to: /usr/share/doc/muster/CHANGELOG.md, from: CHANGELOG.md, kind: doc }
  - { to: /usr/share/doc/muster/README.md, from: README.md, kind: doc }
  - { to: /usr/share/doc/muster/docs, from: docs, kind: doc, except: [design.md, testing.md, wording.md] }
  - { to: /usr/share/doc/muster/examples, from: examples, kind: doc }
  - { to: /usr/share/muster/muster.rules.yml, from: deploy/prometheus/muster.rules.yml }
  - { to: /usr/share/lintian/overrides/muster, from: deploy/packages/lintian-overrides, only: deb }

# Shell, run by root at these moments: see deploy/packages/scripts.
scripts:
  first: deploy/packages/scripts/first
  placed: deploy/packages/scripts/placed
  leaving: deploy/packages/scripts/leaving
  gone: deploy/packages/scripts/gone
  purged: deploy/packages/scripts/purged
