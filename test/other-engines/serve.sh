#!/bin/sh
# serve.sh ENGINE
# In the machine of enter.sh: does what the scripts of the packages and an init system would do, and serves the engine on /engine/run/socket.
set -eu
engine=$1
user=61000

cd /
umount --lazy /machine
mount --make-rshared /
echo "$engine" >/proc/sys/kernel/hostname
printf 'root:x:0:0::/root:/bin/sh\nuser:x:%s:%s::/engine/home:/bin/sh\n' $user $user >/etc/passwd
printf 'root:x:0:\nuser:x:%s:\n' $user >/etc/group
echo "user:2000000000:65536" | tee /etc/subuid >/etc/subgid
echo "127.0.0.1 localhost $engine" >/etc/hosts
: >/etc/resolv.conf

ip link set lo up
# This machine has no engine: see test/platforms/.
[ "$engine" != wine ] || exec sh /engine/run/wine.sh serve
[ "$engine" != debian-vm ] || exec sh /engine/run/run-qemu.sh

# Some kernels have only a part of nftables.
if nft --check 'table inet probe { chain probe { fib daddr type local masquerade; }; }' 2>/dev/null; then
  filter=nft firewall=nftables
else
  filter=legacy firewall=iptables
fi
for program in iptables ip6tables; do
  for part in '' -save -restore; do ln -sf "xtables-$filter-multi" "/usr/sbin/$program$part"; done
done

# A network that leads nowhere. Rootless Podman copies the interface with the default route.
ip link add uplink up type veth peer name nowhere
ip link set nowhere up
ip address add 192.0.2.2/24 dev uplink
ip route add default via 192.0.2.1

cgroups=/sys/fs/cgroup
# A cgroup can only pass on its controllers if it has no processes itself.
pass_on() {
  mkdir "$1/service"
  for process in $(cat "$1/cgroup.procs"); do [ "$process" = 0 ] || echo "$process" >"$1/service/cgroup.procs" || true; done
  for controller in $(cat "$1/cgroup.controllers"); do echo "+$controller" >"$1/cgroup.subtree_control" || true; done
}
[ ! -f $cgroups/cgroup.controllers ] || pass_on $cgroups

as_user="setpriv --reuid $user --regid $user --clear-groups env HOME=/engine/home XDG_RUNTIME_DIR=/run/user/$user"
install -d -o $user -g $user -m 700 /engine/home /run/user/$user

docker_options='--host unix:///engine/run/socket --feature containerd-snapshotter'
if [ "$engine" = docker ]; then
  # If Docker is quit, the machine stays on, and a line in this pipe starts Docker again.
  mkfifo /run/start-engine
  while :; do
    dockerd --data-root /engine/data --pidfile /run/docker.pid --group root $docker_options
    read -r _ </run/start-engine
  done
fi
[ "$engine" != docker-rootless ] || exec $as_user /usr/share/docker.io/contrib/dockerd-rootless.sh $docker_options

cat >/etc/containers/containers.conf <<CONF
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
[network]
firewall_driver = "$firewall"
CONF
service='podman system service --time=0 unix:///engine/run/socket'
if [ "$engine" = podman ]; then
  printf '[storage]\ndriver = "overlay"\ngraphroot = "/engine/data"\nrunroot = "/run/containers/storage"\n' >/etc/containers/storage.conf
  exec $service
fi

printf '[storage]\ndriver = "overlay"\n' >/etc/containers/storage.conf
[ "$engine" != podman-rootless ] || chown -R $user:$user $cgroups
exec $as_user $service
