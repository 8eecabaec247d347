#!/bin/bash
# The first process of a bare machine, see bare-machine.ts. Runs in new namespaces, with the folder of a Debian tree as its argument.
set -eu
tree=$1
mount --bind "$tree" "$tree"
cd "$tree"
mount -t proc proc proc
mount -t sysfs sysfs sys
mount --rbind /sys/fs/cgroup sys/fs/cgroup
mount --rbind /dev dev
mount -t tmpfs -o mode=755 tmpfs run
hostname fresh
# Unlike chroot, this lets containers and user namespaces work.
pivot_root . mnt
cd /
hash -r
umount --lazy /mnt
mount --make-rshared /
echo ready
# When the test ends or is killed, this returns, and the kernel ends all other processes of the machine.
read -r _
