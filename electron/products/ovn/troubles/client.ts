import type { ClientScripts } from '../../../core/recipes/troubles/trouble.ts';
import { clientTimeoutExpression } from '../../../core/recipes/troubles/common.ts';

// The shell scripts with which a recipe test uses an OVN lab as a client would. A script runs on one node, and gets
// that node's name as `$node`, its address as `$address`, and the addresses of all members as `$addresses`.
// `clientTimeoutExpression(4)` stands for 4 seconds, or for more under a trouble that slows writes down.

/** The row of one test write, which is named after its series (`$drill`) and its number (`$n`). */
const testRow = 'Address_Set name="q.$drill.$n"';

/** The arguments of `ovn-nbctl`, and a filter, that print one line `SERIES NUMBER` for each test write. */
const listWritesArgs = "--bare --columns=name list Address_Set | sed -n 's/^q[.]\\(.*\\)[.]\\([0-9]*\\)$/\\1 \\2/p'";

/**
 * Returns a script that writes a row and checks that it reaches the Southbound. `--wait` alone would also succeed with
 * a northd whose commits fail.
 */
const buildWriteScript = (timeoutSeconds: number) =>
  `ovn-nbctl --timeout=${clientTimeoutExpression(timeoutSeconds)} --wait=sb create ${testRow} && [ -n "$(ovn-sbctl --timeout=${clientTimeoutExpression(timeoutSeconds)} find ${testRow})" ]`;

/** The script `write` of {@link chassisClient}. */
export const writeToNorthboundScript = buildWriteScript(4);

/** Returns a script that checks whether the node's own server has the test write. */
const buildLocalReadScript = (runFolder: string) =>
  `[ -n "$(ovn-nbctl --db=unix:${runFolder}/ovnnb_db.sock --no-leader-only --timeout=4 find ${testRow})" ]`;

/**
 * The client scripts for a lab in which `ovn-nbctl` on a chassis is already set up to find the server that accepts
 * writes.
 * @param runFolder the folder with the sockets
 * @param failoverSeconds the time within which writes work again after the leader is lost
 */
export const chassisClient = (runFolder: string, failoverSeconds: number): ClientScripts => ({
  database: 'nb',
  failover: failoverSeconds,
  write: writeToNorthboundScript,
  has: buildLocalReadScript(runFolder),
  list: `ovn-nbctl --timeout=${clientTimeoutExpression(4)} ${listWritesArgs}`,
  // `works` checks the rest of a healthy lab: it waits until all chassis are up to date, then pings the other nodes'
  // workloads from this node's, at its MTU. `node-2`, at x.x.x.12, has the workload `vm2` with the address 10.0.0.2.
  works: `ovn-nbctl --timeout=6 --wait=hv sync
size=$(($(cat "/sys/class/net/vm\${node#node-}/mtu") - 28))
for other in $addresses; do [ "$other" = "$address" ] || ping -c 1 -W 2 -M do -s "$size" -I "vm\${node#node-}" "10.0.0.$((\${other##*.} - 10))"; done`,
});

/**
 * The client scripts for the active-backup recipe. Nothing directs clients to the active server there, so they try each
 * server, their own node's first.
 * @param remotes the remotes of the databases on the node with the address `$server`
 */
export function activeBackupClient(
  runFolder: string,
  remotes = { nb: 'tcp:$server:6641', sb: 'tcp:$server:6642' },
): ClientScripts {
  // Wraps a script in a loop that finds the active server by a test transaction, which inserts a row and then aborts. A
  // backup refuses the insert, so only the active server responds with `aborted`.
  const runOnActiveServer = (script: string) => `for server in $address \${addresses/$address/}; do
  export OVN_NB_DB=${remotes.nb} OVN_SB_DB=${remotes.sb} OVN_NBCTL_OPTIONS="$(ovn-tls)" OVN_SBCTL_OPTIONS="$(ovn-tls)"
  ovsdb-client $(ovn-tls) --timeout=1 transact "$OVN_NB_DB" '["OVN_Northbound",{"op":"insert","table":"DNS","row":{}},{"op":"abort"}]' | grep -q aborted || continue
  ${script}
  exit
done
echo 'No server is active.' >&2 && exit 1`;
  return {
    database: 'nb',
    failover: 15,
    write: runOnActiveServer(buildWriteScript(3)),
    has: buildLocalReadScript(runFolder),
    list: runOnActiveServer(`ovn-nbctl --timeout=4 ${listWritesArgs}`),
  };
}
