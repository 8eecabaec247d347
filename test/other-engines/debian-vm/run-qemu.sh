#!/bin/sh
# In the machine of enter.sh: boots the disk of make-disk.sh, and serves the guest's Docker on /engine/run/socket.
# The two forwarded ports exist only in the machine's network namespace, and `restrict` keeps the guest from connecting to anything.
set -eu
cd /engine/run

(
  until printf 'GET /_ping HTTP/1.0\r\n\r\n' | socat -t 2 - TCP:127.0.0.1:2375 2>/dev/null | grep -q OK; do sleep 1; done
  # After a client has closed its input, the output of its command can still take any time.
  exec socat -t 86400 -b 65536 UNIX-LISTEN:socket,fork,backlog=128,mode=600 TCP:127.0.0.1:2375,nodelay
) &

# `snapshot` sends all writes to a file that is deleted as soon as it is open.
# The processor and the kernel's options are those that electron/engines/vm/accelerator.ts has found fastest under emulation.
# One processor is too slow for Quorate's timeouts. Two need an idle host, or each waits for locks that the other holds.
exec qemu-system-x86_64 -nodefaults -no-user-config -display none -no-reboot -serial stdio \
  -machine q35 -accel tcg,tb-size=1024 -cpu Westmere -smp 2 -m 2048 -device virtio-rng-pci \
  -kernel vmlinuz -initrd initrd.img \
  -append 'root=/dev/vda rw console=ttyS0 quiet systemd.show_status=1 panic=-1 mitigations=off tsc=reliable no_timer_check norandmaps cryptomgr.notests init_on_alloc=0' \
  -drive if=virtio,format=raw,file=disk.img,snapshot=on \
  -netdev user,id=host,restrict=on,ipv6=off,hostfwd=tcp:127.0.0.1:2375-:2375,hostfwd=tcp:127.0.0.1:2300-:2300 \
  -device virtio-net-pci,netdev=host,romfile=
