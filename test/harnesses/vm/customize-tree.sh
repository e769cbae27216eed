#!/bin/bash
# Runs at the end of the building of the tree of the virtual machines: customize-tree.sh ROOT.
set -euo pipefail
root=$1
version=$(ls "$root/usr/lib/modules")

# An emulated processor needs seconds to unpack the kernel and each module, so they lie unpacked.
modules=(virtio_blk ext4 crc32c_generic virtio_net i6300esb iscsi_tcp sd_mod dm_multipath dm_service_time dlm gfs2 drbd nfsv4 bonding)
chroot "$root" modprobe --set-version "$version" --all --show-depends "${modules[@]}" |
  awk -v root="$root" '$1 == "insmod" {print root $2}' | sort -u | xargs unxz
chroot "$root" depmod "$version"
chroot "$root" mktirfs -o /boot/initrd -m no -M no --include-modules=virtio_blk,crc32c_generic,ext4 "$version"

# qemu starts the ELF file inside vmlinuz directly. The boot protocol has its place and length at 0x248 and 0x24c,
# counted from the end of the setup sectors, whose number is at 0x1f1. The last 4 bytes are no part of the zstd stream.
image=$root/boot/vmlinuz-$version
number() { od --address-radix=n --format="u$2" --skip-bytes="$1" --read-bytes="$2" "$image"; } # OFFSET SIZE
start=$((($(number 0x1f1 1) + 1) * 512 + $(number 0x248 4)))
dd if="$image" iflag=skip_bytes,count_bytes skip="$start" count=$(($(number 0x24c 4) - 4)) bs=1M status=none |
  chroot "$root" zstd --quiet --decompress --stdout >"$root/boot/vmlinux"
