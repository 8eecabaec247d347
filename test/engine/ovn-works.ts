import type { SuiteLab, SuiteRows } from './recipe-suite.ts';
import { until } from './until.ts';

/** What the suites of recipes with OVN have in common. */
export const ovnSuite = {
  // With the product's default, each election would take 16 s.
  settings: { electionTimer: 1000 },
  daemons: ['ovsdb-server', 'ovs-vswitchd', 'ovn-northd', 'ovn-controller'],
  capabilities: '0000000000003000',
  networks: ['mgmt', 'underlay'],
  database: 'nb',
  works: pingsCross,
  rows: ovnRows('ovn-nbctl', '/var/run/ovn/ovnnb_db.sock'),
} as const;

/** Logical switches, as rows of the Northbound. @param socket of a node's own server */
export function ovnRows(nbctl: string, socket: string): SuiteRows {
  const done = async ({ exec }: SuiteLab, ...words: string[]) => {
    let last = '';
    await until(
      async () => {
        const { exitCode, stderr } = await exec('node-1', nbctl, '--timeout=5', ...words);
        last = stderr;
        return exitCode === 0 ? true : null;
      },
      () => last,
    );
  };
  return {
    write: (lab, name) => done(lab, '--may-exist', 'ls-add', name),
    remove: (lab, name) => done(lab, '--if-exists', 'ls-del', name),
    on: async ({ exec }, node) => {
      const own = [`--db=unix:${socket}`, '--no-leader-only', '--timeout=5'];
      const { stdout } = await exec(node, nbctl, ...own, '--bare', '--columns=name', 'list', 'Logical_Switch');
      return stdout.split(/\s+/);
    },
  };
}

/**
 * Milliseconds for one port to reach another. An `ovn-controller` that found nobody at the Southbound's address tries again after 8 s, for 8 s
 * (OVN 23.03): where that address had to move first, its node has no flows for as long.
 */
const limit = 60_000;

/** Every workload port reaches every other; the first packet to a peer may be lost while its address is asked for. */
async function pingsCross({ nodes, exec }: SuiteLab): Promise<void> {
  const names = await nodes();
  for (const from of names) {
    for (const to of names.filter((name) => name !== from)) {
      const [port, address] = [from.replace('node-', 'vm'), to.replace('node-', '10.0.0.')];
      let last = '';
      await until(
        async () => {
          const { exitCode, stdout } = await exec(from, 'ping', '-c', '1', '-W', '1', '-I', port, address);
          last = stdout;
          return exitCode === 0 ? true : null;
        },
        () => `${port} to ${address}: ${last}`,
        limit,
      );
    }
  }
}
