#!/bin/sh
# kit.sh FOLDER: makes what every machine boots with, from packages of this Debian or Ubuntu. Needs the network and the package lists, but
# not root. FOLDER appears when everything in it is complete:
#   vmlinuz      the kernel
#   boot.cpio    finds the disks and starts `init` (see `boot`)
#   kit.img      modules, the agent and `init`. Every machine mounts it read-only at /lib/modules, whatever its image is
#   empty.qcow2  a formatted disk
set -eu
out=$1
here=$(cd "$(dirname "$0")" && pwd)
PATH=$PATH:/usr/sbin:/sbin
work=$(mktemp -d "$out.XXXXXX")
trap 'rm -rf "$work"' EXIT
mkdir "$work/packages" "$work/unpacked" "$work/kit" "$work/boot" "$work/done"

# The small kernels for virtual machines, which contain only their drivers.
architecture=$(dpkg --print-architecture)
kernels=
for name in "linux-image-cloud-$architecture" linux-image-virtual; do
	kernels=$(apt-cache depends --recurse --no-recommends --no-suggests "$name" 2>/dev/null |
		grep -Eo '^linux-(image|modules)-[0-9][^ ]*' | grep -v unsigned | sort -u) && [ -n "$kernels" ] && break
done
if [ -z "$kernels" ]; then
	echo 'The package lists of this system have no kernel for virtual machines. To update them: sudo apt-get update' >&2
	exit 1
fi
# shellcheck disable=SC2086 # a list of words
(cd "$work/packages" && apt-get download -qq -o APT::Sandbox::User=root $kernels busybox-static dropbear-bin libtomcrypt1 libtommath1)
for package in "$work"/packages/*.deb; do dpkg -x "$package" "$work/unpacked"; done

from=$work/unpacked
busybox=$(find "$from" -path '*bin/busybox' -type f)
modules=$(dirname "$(find "$from" -maxdepth 5 -type d -path '*lib/modules/*/kernel')")
version=$(basename "$modules")
cp "$from/boot/vmlinuz-$version" "$work/done/vmlinuz"

# Machines load modules faster if these are not compressed.
find "$modules" -name '*.ko.xz' -exec xz -d {} +
find "$modules" -name '*.ko.zst' -exec zstd -q -d --rm {} +
mkdir -p "$work/lib/modules"
mv "$modules" "$work/lib/modules/$version"
"$busybox" depmod -b "$work" "$version"
mv "$work/lib/modules/$version" "$work/kit/"

mkdir -p "$work/kit/quorate/bin" "$work/kit/quorate/lib"
tools=$work/kit/quorate
cp "$busybox" "$tools/bin/"
for applet in $("$busybox" --list); do [ "$applet" = busybox ] || ln -s busybox "$tools/bin/$applet"; done
# The agent has its own libraries and loader, since those of a node can be older than it needs.
cp "$from/usr/sbin/dropbear" "$from"/usr/lib/*/libtom*.so.? "$tools/lib/"
for library in $(LD_LIBRARY_PATH=$tools/lib ldd "$tools/lib/dropbear" | grep -v -F "$tools" | grep -o '/[^ ]*'); do
	case $library in
	# Quorate finds the commands that it started in a node by the name of their parent (electron/engines/node-sessions.ts).
	*/ld-linux*) cp "$library" "$tools/bin/quorate-agent" ;;
	*) cp "$library" "$tools/lib/" ;;
	esac
done
cp "$here/init" "$here/exec" "$here/wake" "$here/clock" "$tools/"
chmod 0755 "$work/kit" "$tools" "$tools/init" "$tools/exec" "$tools/wake"
LD_LIBRARY_PATH=$tools/lib "$from/usr/bin/dropbearkey" -t ed25519 -f "$tools/hostkey" >/dev/null 2>&1
size=$(($(du -sk "$work/kit" | cut -f1) * 11 / 10 + 4096))
mke2fs -q -t ext4 -O ^has_journal -E root_owner=0:0 -m 0 -d "$work/kit" "$work/done/kit.img" "${size}k" >/dev/null

# What the kernel does not have built in to read a disk.
(cd "$work/kit/$version" && find . -name 'virtio*.ko' \( -path '*/drivers/virtio/*' -o -name 'virtio_blk*' \) && echo ./modules.dep) |
	while read -r file; do
		mkdir -p "$work/boot/lib/modules/$version/$(dirname "$file")"
		cp "$work/kit/$version/$file" "$work/boot/lib/modules/$version/$file"
	done
mkdir "$work/boot/bin"
cp "$busybox" "$work/boot/bin/"
cp "$here/boot" "$work/boot/init"
chmod 0755 "$work/boot/init"
(cd "$work/boot" && find . | "$busybox" cpio -o -H newc -R 0:0 2>/dev/null) >"$work/done/boot.cpio"

# With a journal, since machines are killed. A small one, since each disk that is made from this one writes it.
mke2fs -q -t ext4 -J size=8 -E root_owner=0:0,lazy_itable_init=1 -m 0 "$work/empty.raw" 16G >/dev/null
qemu-img convert -O qcow2 "$work/empty.raw" "$work/done/empty.qcow2"
mv -T "$work/done" "$out" 2>/dev/null || [ -e "$out/vmlinuz" ] # Somebody else was faster.
