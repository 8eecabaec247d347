import { fillSmallDiskScript } from '../../../core/recipes/troubles/common.ts';

type DatabaseId = 'nb' | 'sb';

/** The folders in which a recipe's nodes have OVN's files. */
export interface OvnFolders {
  /** The run directory, which holds the sockets and pid files. */
  readonly runDir: string;
  /** The folder with the database files. */
  readonly dataDir: string;
}

/**
 * What the scripts of troubles need to know about a recipe: its folders, and how its users control the Northbound
 * server.
 */
export interface OvnLayout extends OvnFolders {
  /** The remote on which the Northbound server listens for clients. */
  readonly remote: string;
  /** The shell command that stops the Northbound server. */
  readonly stopCommand: string;
  /** The shell command that starts the Northbound server. */
  readonly startCommand: string;
}

/** The folders of Debian's OVN packages. */
export const debianOvnFolders: OvnFolders = { runDir: '/var/run/ovn', dataDir: '/var/lib/ovn' };

/** Returns the start of an `ovs-appctl` command for a database server. */
export const appctlScript = ({ runDir }: OvnFolders, databaseId: DatabaseId = 'nb'): string =>
  `ovs-appctl -t ${runDir}/ovn${databaseId}_db.ctl`;

/** Returns a command that sends a signal to the Northbound server. */
export const signalNorthboundScript = ({ runDir }: OvnFolders, signal: string): string =>
  `pkill -${signal} -F ${runDir}/ovnnb_db.pid`;

/** Returns a command that closes the Northbound server to clients on other nodes. */
export const removeRemoteScript = (layout: OvnLayout): string =>
  `${appctlScript(layout)} ovsdb-server/remove-remote ${layout.remote}`;

/**
 * Returns a script that moves the Northbound's file to a small file system (/dev/shm), and restarts the server. It
 * waits until the server knows its leader, and thus has written its new term.
 */
export const moveNorthboundToSmallDiskScript = (layout: OvnLayout): string => `${layout.stopCommand}
mv ${layout.dataDir}/ovnnb_db.db /dev/shm/ && ln -s /dev/shm/ovnnb_db.db ${layout.dataDir}/
${layout.startCommand}
wait-for ${layout.runDir}/ovnnb_db.ctl
while [[ $(${appctlScript(layout)} cluster/status OVN_Northbound 2>&1) == *'Leader: unknown'* ]]; do sleep 0.1; done`;

/** Returns a script that moves the Northbound's file to a small file system, and fills that. */
export const fillNorthboundDiskScript = (layout: OvnLayout): string =>
  `${moveNorthboundToSmallDiskScript(layout)}\n${fillSmallDiskScript}`;

/**
 * Returns a script that makes the server with this address the leader. It runs on all nodes at once: whichever server
 * leads hands over to an arbitrary other one, until the right one leads.
 * `$leading` is the leader's id, or `self`. The first `grep` finds the leader's line in the status, e.g.
 * `5d1a (5d1a at ssl:10.0.0.11:6643) (self)`, and the second checks its address.
 */
export const moveLeadershipScript = (
  layout: OvnFolders,
  databaseId: DatabaseId,
  address: string,
): string => `while :; do
  status=$(${appctlScript(layout, databaseId)} cluster/status OVN_${databaseId === 'nb' ? 'North' : 'South'}bound)
  leading=$(sed -n 's/^Leader: //p' <<<"$status")
  if grep -E "^ +$leading |[(]$leading[)]" <<<"$status" | grep -F ":${address}:"; then break; fi
  [ "$leading" != self ] || ${appctlScript(layout, databaseId)} cluster/failure-test transfer-leadership
  sleep 1
done`;

/**
 * A script that makes a server on a full disk fail. It adds 30 switches, because the first few writes still fit into
 * the last block of the database file.
 */
export const bulkWriteScript = 'for i in $(seq 30); do ovn-nbctl --timeout=5 ls-add "much-$i" || break; done';

/**
 * Returns a script that replaces the certificate for the key with this path prefix, e.g. `/etc/ovn/node-1`.
 * @param signingOptions options of `openssl req`. Without any, the certificate is self-signed
 */
export const replaceCertificateScript = (pathPrefix: string, signingOptions = ''): string =>
  `openssl req -x509 -key ${pathPrefix}-privkey.pem -subj /CN=replaced ${signingOptions} -out ${pathPrefix}-cert.pem && touch ${pathPrefix}-cert.pem ${pathPrefix}-privkey.pem`;

/** Returns the options of `openssl req` for a certificate that this authority has signed, and that has expired. */
export const expiredCertificateOptions = (certificate: string, key: string): string =>
  `-CA ${certificate} -CAkey ${key} -not_before 20200101000000Z -not_after 20210101000000Z`;
