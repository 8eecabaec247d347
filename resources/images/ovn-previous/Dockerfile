# The image `ovn` with the packages of Debian 12, for rehearsing an upgrade.
FROM quorate/ovn

# with ../node/older
COPY older/ /usr/local/sbin/

RUN chmod 0755 /usr/local/sbin/older-packages \
 && older-packages bookworm openvswitch-common openvswitch-switch ovn-common ovn-central ovn-host \
 && rm -f /var/lib/openvswitch/conf.db /var/lib/openvswitch/.conf.db.~lock~ \
 && ovsdb-tool create /var/lib/openvswitch/conf.db /usr/share/openvswitch/vswitch.ovsschema
