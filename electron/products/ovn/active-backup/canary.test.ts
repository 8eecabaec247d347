import { expect, it, test } from 'vitest';
import { activeBackup } from '../../../../test/fakes/shared/replicas.ts';
import { activeBackupCanary, computeNorthboundDigest } from './canary.ts';
import {
  ovnCtlPath,
  buildActiveBackupLab,
  buildLabFromSyncConditions,
  request,
  subnets,
  type SampleActiveBackupLab,
} from '../../../../test/fakes/products/active-backup-lab.ts';
import { parseOvsdbDump } from '../ovsdb-replica-comparer.ts';

const drillOf = (present: SampleActiveBackupLab, target: string, fault: 'kill' | 'process') => {
  const nodes = ['node-1', 'node-2', 'node-3'];
  return { request, subnets, image: 'tag', ...present, nodes, target, fault };
};
const lines = (commands: readonly { node: string; words: readonly unknown[] }[] | undefined) =>
  (commands ?? []).map(({ node, words }) => `${node}: ${words.join(' ')}`);

it('never promotes a backup that excludes tables', () => {
  const base = activeBackup(['active', 'backup', 'backup'], 1);
  const replicas = base.replicas.map((one) =>
    one.node === 'node-2' && one.sync ? { ...one, sync: { ...one.sync, exclude: ['OVN_Northbound:Meter'] } } : one,
  );
  const [first] = lines(
    activeBackupCanary.buildPromoteCommands?.(
      drillOf(buildActiveBackupLab({ ...base, replicas }, base), 'node-1', 'kill'),
    ),
  );
  expect(first).toBe(`node-3: ${ovnCtlPath} promote_ovnnb`);
});

it('promotes the first backup that is in sync; the lost node becomes its backup when it is back', () => {
  const drill = drillOf(buildLabFromSyncConditions(['active', 'backup', 'backup']), 'node-1', 'kill');
  const commands = activeBackupCanary.buildPromoteCommands?.(drill) ?? [];
  const promoted = lines(commands);
  expect(promoted.slice(0, 2)).toEqual([`node-2: ${ovnCtlPath} promote_ovnnb`, `node-2: ${ovnCtlPath} promote_ovnsb`]);
  expect(promoted.some((line) => line.startsWith('node-1'))).toBe(false);
  expect(promoted.find((line) => line.includes('start_northd'))).toContain('tcp:172.28.31.12:6641');
  expect(promoted.some((line) => line.startsWith('node-3'))).toBe(true);
  const rejoined = lines(activeBackupCanary.buildRejoinCommands?.(drill, commands));
  expect(rejoined[0]).toContain('wait-for /var/run/ovn/ovnnb_db.ctl');
  expect(rejoined).toContain(`node-1: ${ovnCtlPath} --db-sb-sync-from-addr=172.28.31.12 demote_ovnsb`);
  expect(rejoined.every((line) => line.startsWith('node-1'))).toBe(true);
});

it('runs no commands on nodes that are not available, because they would fail', () => {
  for (const condition of ['dead', 'silent'] as const) {
    const all = lines(
      activeBackupCanary.buildPromoteCommands?.(
        drillOf(buildLabFromSyncConditions(['active', 'backup', condition]), 'node-1', 'kill'),
      ),
    );
    expect(all.map((line) => line.split(':')[0])).toEqual(all.map(() => 'node-2'));
    expect(all.some((line) => line.includes('start_northd'))).toBe(true);
  }
});

it('makes the lost node a backup only for databases that were promoted, if the promotion was interrupted', () => {
  const drill = drillOf(buildLabFromSyncConditions(['active', 'backup', 'backup']), 'node-1', 'kill');
  const commands = activeBackupCanary.buildPromoteCommands?.(drill) ?? [];
  const rejoined = (typed: number) => lines(activeBackupCanary.buildRejoinCommands?.(drill, commands.slice(0, typed)));
  expect(rejoined(0)).toEqual([]);
  const half = rejoined(1);
  expect(half[0]).toBe('node-1: wait-for /var/run/ovn/ovnnb_db.ctl /var/run/ovn/ovn-northd.pid');
  expect(half.filter((line) => line.includes('demote_'))).toEqual([
    `node-1: ${ovnCtlPath} --db-nb-sync-from-addr=172.28.31.12 demote_ovnnb`,
  ]);
  // northd moves with the Northbound, and connects to the Southbound on its old node.
  expect(half.find((line) => line.includes('start_northd'))).toMatch(
    /^node-2: .*--ovn-northd-nb-db=tcp:172\.28\.31\.12:6641 --ovn-northd-sb-db=tcp:172\.28\.31\.11:6642/,
  );
  const both = rejoined(2);
  expect(both.filter((line) => line.includes('demote_'))).toHaveLength(2);
  expect(both.filter((line) => line.startsWith('node-2')).map((line) => line.split(' ').at(-1))).toEqual([
    'start_northd',
    '/etc/default/ovn-central',
    'ovn-northd',
  ]);
});

it('promotes only the Northbound if only its server was killed, and nothing if a backup was lost', () => {
  const lab = buildLabFromSyncConditions(['active', 'backup', 'backup']);
  const drill = drillOf(lab, 'node-1', 'process');
  const promoted = lines(activeBackupCanary.buildPromoteCommands?.(drill));
  expect(promoted.filter((line) => line.includes('promote_'))).toEqual([`node-2: ${ovnCtlPath} promote_ovnnb`]);
  expect(promoted.find((line) => line.includes('start_northd'))).toContain('--ovn-northd-sb-db=tcp:172.28.31.11:6642');
  // Its saved options make it start as a backup.
  const saved = promoted.find((line) => line.startsWith('node-1: perl'));
  expect(saved).toContain('--db-nb-sync-from-addr=172.28.31.12 ');
  expect(saved).not.toContain('--db-sb-sync-from-addr');
  expect(
    lines(
      activeBackupCanary.buildStartServerCommand === undefined
        ? []
        : [activeBackupCanary.buildStartServerCommand('node-1')],
    )[0],
  ).toContain('start_ovsdb');
  const commands = activeBackupCanary.buildPromoteCommands?.(drill) ?? [];
  expect(activeBackupCanary.buildRejoinCommands?.(drill, commands)).toEqual([]);
  // Its options were not saved yet, so its server started as active.
  expect(lines(activeBackupCanary.buildRejoinCommands?.(drill, commands.slice(0, 1)))).toContain(
    `node-1: ${ovnCtlPath} --db-nb-sync-from-addr=172.28.31.12 demote_ovnnb`,
  );
  expect(activeBackupCanary.buildPromoteCommands?.(drillOf(lab, 'node-3', 'kill'))).toEqual([]);
  expect(activeBackupCanary.buildRejoinCommands?.(drillOf(lab, 'node-3', 'kill'), [])).toEqual([]);
});

const digest = (tables: object) => computeNorthboundDigest(parseOvsdbDump(`{}\n${JSON.stringify(tables)}\n`));
const port = (columns: object) => ({ Logical_Switch_Port: { p1: { name: 'vm1', ...columns } } });
const dns = (key: string) => ({ DNS: { d1: { external_ids: ['map', [[key, 'e1.1']]] } } });

test("changes with what a user writes, but not with the test client's rows or northd's status", () => {
  const before = digest(port({ up: true }));
  expect(digest({ ...port({ up: false }), ...dns('quorate-canary') })).toBe(before);
  expect(digest({ ...port({ up: true }), ...dns('mine') })).not.toBe(before);
  expect(digest(port({ up: true, enabled: false }))).not.toBe(before);
  expect(digest({})).not.toBe(before);
});
