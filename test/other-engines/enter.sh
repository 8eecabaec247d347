#!/bin/sh
# enter.sh SLOT TREE ENGINE
# In new namespaces: makes a machine of the unpacked packages in TREE, with SLOT as /engine, and runs serve.sh in it. TREE is not changed.
set -eu
slot=$1 tree=$2 engine=$3

mkdir -p "$slot/mounts"
mount -t tmpfs tmpfs "$slot/mounts"
root=$slot/mounts/root
mkdir "$root" "$slot/mounts/changes" "$slot/mounts/work"
mount -t overlay overlay -o "lowerdir=$tree,upperdir=$slot/mounts/changes,workdir=$slot/mounts/work" "$root"
cp "$(dirname "$0")/serve.sh" "$root/"
cd "$root"
mkdir -p dev engine machine proc run sys tmp var/tmp
mount --bind "$slot" engine
mount -t proc proc proc
mount -t sysfs sysfs sys
mount -t tmpfs -o mode=755 tmpfs run
mkdir -p -m 1777 "$slot/run" "$slot/run/tmp"
mount --bind "$slot/run/tmp" var/tmp

# Devices of its own, with the modes of a usual machine, whatever they are on this one.
mount -t tmpfs -o mode=755 tmpfs dev
mkdir dev/net dev/pts dev/shm
for device in 'null 1 3' 'zero 1 5' 'full 1 7' 'random 1 8' 'urandom 1 9' 'tty 5 0' 'net/tun 10 200'; do
  set -- $device
  mknod -m 666 "dev/$1" c "$2" "$3"
done
mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
mount -t tmpfs tmpfs dev/shm
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd

# Only cgroup v2 can be delegated to a user.
if [ "$engine" = podman-rootless ] || [ -f /sys/fs/cgroup/cgroup.controllers ]; then
  mount -t cgroup2 cgroup2 sys/fs/cgroup
else
  mount -t tmpfs -o mode=755 tmpfs sys/fs/cgroup
  for controllers in $(cut -d : -f 2 /proc/self/cgroup); do
    folder=sys/fs/cgroup/${controllers#name=}
    mkdir "$folder"
    case $controllers in
      name=*) mount -t cgroup -o "none,$controllers" cgroup "$folder" ;;
      *) mount -t cgroup -o "$controllers" cgroup "$folder" ;;
    esac
  done
fi

ln -sf dash usr/bin/sh
pivot_root . machine
exec /usr/bin/env -i PATH=/usr/sbin:/usr/bin HOME=/root catatonit -- sh /serve.sh "$engine"
