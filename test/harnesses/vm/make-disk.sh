#!/bin/bash
# Makes the disk of a node without muster: make-disk.sh TREE FILE. It needs a mount namespace of its own.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
tree=$1 disk=$2

work=/run/make-disk
mkdir -p $work
mount -t tmpfs tmpfs $work
mkdir $work/{upper,work,root}
root=$work/root
# Without xino, files seem to lie on another device than their folders, and setfiles skips them.
mount -t overlay overlay -o "xino=on,lowerdir=$tree,upperdir=$work/upper,workdir=$work/work" $root
cp -r --no-preserve=ownership "$here"/guest/. "$here/../lab/dummies/pcsd.pl" $root/
rm -rf $root/images $root/usr/bin/qemu-system-* $root/boot/vmlinu*

# Debian enables daemons as it installs them. A test says itself what shall be enabled.
systemctl --quiet --root=$root disable corosync pacemaker sbd sbd_remote dlm logd chrony open-iscsi multipathd tgt \
  nfs-ganesha nfs-ganesha-lock nfs-client.target nfs-blkmap rpcbind rpcbind.socket e2scrub_reap 2>/dev/null
systemctl --quiet --root=$root enable lab-agent lab-network

# Each process costs an emulated processor up to a second, and no scenario needs these.
needless=(
  {apt-daily,apt-daily-upgrade,dpkg-db-backup,e2scrub_all,fstrim,logrotate,systemd-tmpfiles-clean}.timer
  {ldconfig,lvm2-monitor,qemu-guest-agent,serial-getty@,modprobe@drm,modprobe@efi_pstore,modprobe@fuse}.service
  systemd-{binfmt,firstboot,hwdb-update,journal-catalog-update,logind,machine-id-commit,network-generator}.service
  systemd-{pstore,random-seed,sysctl,sysusers,udev-load-credentials,update-done,user-sessions}.service
  {dev-hugepages,dev-mqueue,sys-fs-fuse-connections,sys-kernel-debug,sys-kernel-tracing,tmp}.mount
  getty.target proc-sys-fs-binfmt_misc.automount
)
systemctl --quiet --root=$root mask "${needless[@]}"
mkdir -p $root/etc/systemd/system-generators $root/var/log/journal
for generator in "$root"/usr/lib/systemd/system-generators/*; do
  [[ $generator == *fstab* || $generator == *debug* ]] || ln -s /dev/null "$root/etc/systemd/system-generators/${generator##*/}"
done

rm -f $root/etc/hostname $root/etc/resolv.conf
touch $root/etc/{resolv.conf,fstab,.updated} $root/var/.updated
tr -d - </proc/sys/kernel/random/uuid >$root/etc/machine-id
# One scenario boots with SELinux, and an emulated processor would need long to build the policy and to label the files.
# Debian's policy does not let corosync 3 start, with or without muster.
echo '(typepermissive corosync_t) (typepermissive pacemaker_t)' >$root/root/cluster.cil
chroot $root semodule --noreload --install /root/cluster.cil
chroot $root setfiles -F /etc/selinux/default/contexts/files/file_contexts /
mke2fs -q -t ext4 -E lazy_itable_init=0 -d $root "$disk" 2G >/dev/null
