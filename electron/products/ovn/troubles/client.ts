import type { ClientScripts } from '../../../core/recipes/troubles/trouble.ts';
import { clientTimeoutExpression } from '../../../core/recipes/troubles/common.ts';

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

/**
 * The scripts with which troubles test a lab as a client would, using `ovn-nbctl` as it is set up on a chassis.
 * @param runFolder the folder with the sockets
 */
export const chassisClient = (runFolder: string, failoverSeconds: number): ClientScripts => ({
  database: 'nb',
  failover: failoverSeconds,
  write: buildWriteScript(4),
  // Checks that the node's own server has the test write.
  has: `[ -n "$(ovn-nbctl --db=unix:${runFolder}/ovnnb_db.sock --no-leader-only --timeout=4 find ${testRow})" ]`,
  list: `ovn-nbctl --timeout=${clientTimeoutExpression(4)} ${listWritesArgs}`,
  // Waits until all chassis are up to date, then pings the other nodes' workloads from this node's workload. The node
  // with the address x.x.x.(10 + N) has the workload `vmN` with the address 10.0.0.N.
  works: `ovn-nbctl --timeout=6 --wait=hv sync
for other in $addresses; do [ "$other" = "$address" ] || ping -c 1 -W 2 -I "vm\${node#node-}" "10.0.0.$((\${other##*.} - 10))"; done`,
});

/**
 * The client scripts for the active-backup recipe. Nothing directs clients to the active server there, so they try each
 * server, their own node's first.
 */
export function activeBackupClient(runFolder: string): ClientScripts {
  // Only the active server gets as far as the `abort` of this test transaction. A backup refuses the insert.
  const runOnActiveServer = (script: string) => `for server in $address \${addresses/$address/}; do
  export OVN_NB_DB=tcp:$server:6641 OVN_SB_DB=tcp:$server:6642
  ovsdb-client --timeout=1 transact "$OVN_NB_DB" '["OVN_Northbound",{"op":"insert","table":"DNS","row":{}},{"op":"abort"}]' | grep -q aborted || continue
  ${script}
  exit
done
echo 'No server is active.' >&2 && exit 1`;
  // Only these two fields are shared, so the failover time of 0 is never used.
  const { database, has: checkLocalReplica } = chassisClient(runFolder, 0);
  return {
    database,
    failover: 15,
    write: runOnActiveServer(buildWriteScript(3)),
    has: checkLocalReplica,
    list: runOnActiveServer(`ovn-nbctl --timeout=4 ${listWritesArgs}`),
  };
}
