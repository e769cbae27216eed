#!/bin/bash
# Runs at the end of the building of a Debian tree: customize-tree.sh ROOT.
set -euo pipefail
root=$1

# Debian enables daemons as it installs them; a test says itself what shall be enabled.
for unit in corosync pacemaker pcsd corosync-qdevice corosync-qnetd chrony logd ssh dbus-broker \
  firewalld networking NetworkManager nftables redis-server libvirtd memcached nginx postgresql; do
  systemctl --quiet --root="$root" disable "$unit.service" 2>/dev/null || true
done
# The pcsd of Debian 11 does not pull in its Ruby part, which has to be enabled.
if grep -q '^Requires=pcsd-ruby' "$root/lib/systemd/system/pcsd.service"; then
  systemctl --quiet --root="$root" disable pcsd-ruby.service
fi

# What an upgrade of a node without a network brings: the daemons' packages once more.
packages=$root/opt/packages
mkdir -p "$packages"
# apt-get gives up its rights for a download.
chmod 777 "$packages"
(cd "$packages" && APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get --quiet --quiet download corosync pacemaker pacemaker-remote)
chmod 755 "$packages"

# The node that stands in for RHEL installs these. All other nodes have neither NetworkManager nor udev.
mkdir -p "$packages/network-manager/partial"
APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get --quiet --quiet --download-only -o Dir::Cache::Archives="$packages/network-manager" \
  -o APT::Sandbox::User=root install network-manager

# The coreutils in Rust take the place of GNU's, as in Ubuntu 26.04.
for program in "$root"/usr/lib/cargo/bin/coreutils/*; do
  replaced=$root/usr/bin/${program##*/}
  if [ -e "$replaced" ] && grep -qxF "${replaced#"$root"}" "$root/var/lib/dpkg/info/coreutils.list"; then
    ln -sf "${program#"$root"}" "$replaced"
  fi
done

# Debian lets one have pacemaker or pacemaker-remote; a lab needs both, and no file of theirs has the same name.
remote=$(mktemp -d)
trap 'rm -rf "$remote"' EXIT
dpkg-deb --extract "$packages"/pacemaker-remote_*.deb "$remote"
install -m 755 "$remote/usr/sbin/pacemaker-remoted" "$root/usr/sbin/"
install -D -m 644 -t "$root/usr/lib/systemd/system" "$(find "$remote" -name pacemaker_remote.service)"

# Each node gets its own.
rm -f "$root/etc/machine-id" "$root/etc/hostname" "$root/etc/resolv.conf"
: >"$root/etc/resolv.conf"

# Nothing has changed since these times: no caches to rebuild at the first boot.
touch "$root/etc/.updated" "$root/var/.updated"
