#!/bin/sh
# make-disk.sh FOLDER MIRROR
# Installs Debian 13 with Docker into FOLDER/disk.img, unless FOLDER exists, and puts its kernel and initrd beside it.
set -eu
folder=$1 mirror=$2
here=$(dirname "$0")

exec 9>"$folder.lock"
flock 9
[ ! -d "$folder" ] || exit 0

work=$folder.partial
rm -rf "$work"
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/result"
root=$work/root

# The namespaces take mmdebstrap's mounts and processes with them, however this script ends.
# shellcheck disable=SC2016 # mmdebstrap's shell expands the hook.
HERE=$here setpriv --pdeathsig KILL unshare --mount --pid --kill-child --mount-proc mmdebstrap --quiet --mode=root --variant=apt \
  --keyring=/usr/share/keyrings/debian-archive-keyring.gpg --aptopt='Acquire::Retries "3"' \
  --include=linux-image-amd64,initramfs-tools,systemd-sysv,dbus,apparmor,docker.io,docker-cli \
  --setup-hook='cp -R "$HERE/files/." "$1"' \
  trixie "$root" "deb $mirror trixie main"

chroot "$root" systemctl --quiet enable systemd-networkd.service test-shell.socket
# Periodic jobs would take the emulated processors away from the lab.
chroot "$root" systemctl --quiet mask timers.target
echo debian-vm >"$root/etc/hostname"
: >"$root/etc/resolv.conf"

cp "$root/vmlinuz" "$root/initrd.img" "$work/result/"
mke2fs -q -t ext4 -E lazy_itable_init=0 -d "$root" "$work/result/disk.img" 8G
mv "$work/result" "$folder"
