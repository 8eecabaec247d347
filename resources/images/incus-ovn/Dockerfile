# Incus 6.0 of Debian 13 on the image of OVN. Built by the classic builder: no COPY --chmod, no heredocs.
# with ../lxd/common
# with ../incus/root
ARG PARENT=quorate/ovn
FROM ${PARENT}

RUN install-packages incus-base incus-client dnsmasq-base nftables iptables busybox-static btrfs-progs sqlite3 \
 && rm -rf /var/lib/incus /var/log/incus \
 && mkdir -p /var/lib/incus /var/log/incus

COPY common/root/ root/ /
COPY common/build/ /tmp/build/
COPY node/ /
RUN sh /tmp/build/finish-image incus incus incusd.log \
 && chmod 0755 /usr/local/lib/quorate/incusd/ip \
 && sed -i 's|^exec |PATH=/usr/local/lib/quorate/incusd:$PATH\n&|' /etc/service/incus/run \
 && mkdir -p /usr/share/lxc/config/common.conf.d \
 && printf 'lxc.hook.%s = /usr/local/sbin/instance-hook\n' start-host post-stop >/usr/share/lxc/config/common.conf.d/50-quorate.conf

CMD ["/usr/local/sbin/cloud-node-init"]
