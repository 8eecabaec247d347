import type Docker from 'dockerode';
import { connect } from 'node:net';
import { readUuidColumn, type OvsdbRow } from '../../shared/ovsdb/rows.ts';
import { createContainer, members } from './reference-container.ts';

const ctl = '/usr/share/ovn/scripts/ovn-ctl';
const insecure = '--db-nb-create-insecure-remote=yes --db-sb-create-insecure-remote=yes';

/**
 * The fewest engine calls we know for a lab of `ovn-active-backup`. It creates a network and three containers in
 * parallel, starts the active node and then the others. Starting all three together takes longer: a backup that is up
 * first waits a second for a response to its first ARP request. The first process of each node starts the daemons with
 * the same commands as Quorate; a backup waits until its source listens. The databases are queried directly over TCP.
 * @param mgmt first three bytes of its network
 * @returns milliseconds from the first call until all backups have the row of their source, and northd has written to
 *   the database
 */
export async function deployActiveBackup(docker: Docker, image: string, name: string, mgmt: string): Promise<number> {
  const begun = performance.now();
  await docker.createNetwork({
    Name: `${name}-mgmt`,
    Driver: 'bridge',
    IPAM: { Config: [{ Subnet: `${mgmt}.0/24` }] },
  });
  const containers = await Promise.all(members.map((k) => create(docker, image, name, mgmt, k)));
  const [active, ...backups] = containers;
  await active?.start();
  await Promise.all(backups.map((container) => container.start()));
  await healthy(mgmt);
  return performance.now() - begun;
}

function create(docker: Docker, image: string, name: string, mgmt: string, k: number): Promise<Docker.Container> {
  const active = `${mgmt}.11`;
  const northd = `--ovn-northd-nb-db=tcp:${active}:6641 --ovn-northd-sb-db=tcp:${active}:6642 --ovn-northd-priority=0`;
  const script =
    k === 1
      ? `${ctl} ${insecure} start_ovsdb; ${ctl} --ovn-manage-ovsdb=no ${northd} start_northd; exec sleep infinity`
      : `await-server ${active} 6642; ${ctl} --db-nb-sync-from-addr=${active} --db-sb-sync-from-addr=${active} ${insecure} start_ovsdb; exec sleep infinity`;
  return createContainer(docker, { image, name, mgmt, k, script });
}

/**
 * Waits until the rows of NB_Global and SB_Global are the same on all servers, and northd has written its version to
 * the active one.
 */
async function healthy(mgmt: string): Promise<void> {
  const deadline = performance.now() + 60_000;
  for (;;) {
    const rows = await Promise.all(
      [['OVN_Northbound', 'NB_Global', 6641] as const, ['OVN_Southbound', 'SB_Global', 6642] as const].flatMap(
        ([database, table, port]) => members.map((k) => ask(`${mgmt}.${10 + k}`, port, database, table)),
      ),
    );
    const [nb, sb] = [rows.slice(0, 3), rows.slice(3)];
    const same = (of: typeof rows) => of.every((row) => row !== null && id(row) === id(of[0] ?? null));
    if (same(nb) && same(sb) && JSON.stringify(sb[0]).includes('northd')) return;
    if (performance.now() > deadline) throw new Error(`not healthy within 60 s: ${JSON.stringify(rows)}`);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

const id = (row: OvsdbRow | null) => (row === null ? null : readUuidColumn(row['_uuid'])[0]);

/** The only row of a table, or null if the server does not respond or the table is empty. */
function ask(host: string, port: number, database: string, table: string): Promise<OvsdbRow | null> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    let text = '';
    const done = (row: OvsdbRow | null) => {
      socket.destroy();
      resolve(row);
    };
    socket.setTimeout(1000, () => done(null)).on('error', () => done(null));
    socket.on('data', (bytes: Buffer) => {
      text += bytes.toString();
      try {
        const { result } = JSON.parse(text) as { result: readonly { rows?: readonly OvsdbRow[] }[] | null };
        done(result?.[0]?.rows?.[0] ?? null);
      } catch {
        // The response is not complete yet.
      }
    });
    const select = { op: 'select', table, where: [] };
    socket.write(JSON.stringify({ id: 0, method: 'transact', params: [database, select] }));
  });
}
