#!/bin/sh
# Run once while the image is built: puts on the PATH what lies beside this file in /usr/local/lib/microovn.
set -e
lib=/usr/local/lib/microovn
chmod 0755 $lib/microovn $lib/microovn.cjs $lib/wrapper $lib/refresh-expiring-certs $lib/snap.cjs $lib/ovn-server
mkdir -p /usr/share/microovn
mv $lib/microovn.ovsschema /usr/share/microovn/
mv $lib/ovs.env /etc/
cd /usr/local/bin
mv ovs-vsctl $lib/
for name in ovn-appctl ovn-nbctl ovn-sbctl ovn-trace ovs-appctl ovs-dpctl ovs-ofctl ovs-vsctl ovsdb-client ovsdb-tool; do
	ln -sf $lib/wrapper "$name"
	ln -sf $lib/wrapper "microovn.$name"
done
ln -sf $lib/wrapper ovn-detrace
mkdir -p $lib/node
ln -sf ../microovn.cjs $lib/node/microovn
ln -sf $lib/microovn .
ln -sf $lib/refresh-expiring-certs microovn.refresh-expiring-certs
ln -sf $lib/snap.cjs snap
# Scripts and cron jobs name a snap's commands by this folder.
mkdir /snap
ln -s /usr/local/bin /snap/bin

# Node 20 cannot save the modules for HTTP, TLS and processes, so the daemon's code only runs after the snapshot is loaded.
. $lib/daemon-env.sh
{
	echo 'for (const name of ["crypto", "fs/promises", "net", "os"]) require(name);'
	echo 'require("v8").startupSnapshot.setDeserializeMainFunction((function () {'
	tail -n +2 $lib/microovnd.cjs
	echo '}));'
} >/tmp/microovnd.js
$node --snapshot-blob $loaded --build-snapshot /tmp/microovnd.js
rm /tmp/microovnd.js

ovsdb-tool create $lib/conf.db /usr/share/openvswitch/vswitch.ovsschema

# first_contents nb|sb DATABASE ROOT_TABLE PORT: a database as after `set-connection`, from which the daemon creates a new Raft cluster.
first_contents() {
	ovsdb-tool create "$lib/ovn-$1.db" "/usr/share/ovn/ovn-$1.ovsschema"
	ovsdb-tool transact "$lib/ovn-$1.db" '["'"$2"'",
		{"op": "insert", "table": "Connection", "row": {"target": "pssl:'"$4"':[::]"}, "uuid-name": "clients"},
		{"op": "insert", "table": "'"$3"'", "row": {"connections": ["named-uuid", "clients"]}}]' | grep -v '"error"'
}
first_contents nb OVN_Northbound NB_Global 6641
first_contents sb OVN_Southbound SB_Global 6642
