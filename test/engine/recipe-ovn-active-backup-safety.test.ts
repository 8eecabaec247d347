import { afterAll, beforeAll, expect, it } from 'vitest';
import { openActiveBackup, type ActiveBackupLab } from './active-backup-lab.ts';
import { expectRunFailure } from './failure-of.ts';
import { expectWrites } from './expect-safe.ts';

/** No action erases the only copy of a row without `force`. */
const name = `rec-ab-safety-${process.pid}`;
let lab: ActiveBackupLab;

beforeAll(async () => {
  lab = await openActiveBackup(name);
  await lab.open.done(lab.open.runs.deploy({ recipe: 'ovn-active-backup', name }));
}, 600_000);
afterAll(() => lab.open.close());

const refused = async (action: string, node: string, settings = {}) =>
  (await expectRunFailure(lab.open, lab.open.runs.startAction(name, { action, node, settings }))).message;
const arrived = (node: string, row: string) =>
  lab.on(node, 'ovn-nbctl', '--timeout=20', '--no-leader-only', 'wait-until', 'Logical_Switch', row, `name=${row}`);
const sets = (node: string) => lab.on(node, 'ovn-nbctl', '--no-leader-only', 'list', 'Address_Set');
const exclude = (node: string, tables: string) => lab.action('exclude', node, { tables, show: false });
const seenAs = (node: string, kind: string) =>
  lab.waitFor(({ databases }) =>
    databases.every(({ replicas }) => replicas.find((one) => one.node === node)?.kind === kind) ? null : `not ${kind}`,
  );

it('switches over while a client writes, and loses no acknowledged row', async () => {
  const write =
    'i=0; while ovn-nbctl --timeout=5 ls-add busy-$i; do echo busy-$i; i=$((i + 1)); sleep 0.02; done 2>/dev/null';
  const client = lab.on('node-1', 'sh', '-c', write);
  await arrived('node-2', 'busy-0');
  await lab.action('promote', 'node-2');
  expectWrites(await lab.switches('node-2')).toEqual(expect.arrayContaining((await client).split('\n')));
  await lab.healthy();
});

it('refuses to promote a backup that lacks rows, and changes nothing', async () => {
  await exclude('node-1', 'OVN_Northbound:Address_Set');
  await lab.on('node-2', 'ovn-nbctl', 'create', 'Address_Set', 'name=precious', '--', 'ls-add', 'beside');
  for (const node of ['node-1', 'node-3']) await arrived(node, 'beside');
  expect(await refused('promote', 'node-1')).toContain(
    'OVN NB on node-1 lacks writes of node-2 to 1 row: Address_Set precious.',
  );
  await lab.on('node-2', 'ovn-nbctl', '--wait=sb', '--timeout=20', 'ls-add', 'still-active');
});

it('does not start the stopped active server without its file, or as a backup', async () => {
  await lab.on('node-2', 'ovn-ctl', 'stop_ovsdb');
  await seenAs('node-2', 'stopped');
  await lab.on('node-2', 'mv', '/var/lib/ovn/ovnnb_db.db', '/root/');
  expect(await refused('start-servers', 'node-2')).toContain('node-1 and node-3 would lose all rows');
  await lab.on('node-2', 'mv', '/root/ovnnb_db.db', '/var/lib/ovn/');
  await lab.open.done(lab.open.runs.finish(name));
  expect((await lab.roles()).active).toEqual(['node-2']);
  expect(await sets('node-2')).toContain('precious');
  await arrived('node-3', 'still-active');
});

it('keeps the backup that has most, when the active server is dead', async () => {
  await lab.act('node-2', 'kill');
  await lab.warned('database/no-active');
  const lacks = 'OVN NB on node-1 lacks writes of node-3';
  expect(await refused('promote', 'node-1')).toContain(lacks);
  expect(await refused('repoint', 'node-3', { source: 'node-1' })).toContain(lacks);
  const remove = async (node: string) =>
    (await expectRunFailure(lab.open, lab.open.runs.removeMember(name, node, false))).message;
  expect(await remove('node-3')).toContain(lacks);
  expect(await remove('node-2')).toContain('so it is unknown whether it has writes of OVN NB');
  const { steps } = await lab.action('promote', 'node-1', { force: true });
  expect(steps[0]?.note).toContain(`Lost by force: ${lacks}`);
});

it('keeps the rows that the repair of a split gives up, in a file that can be read', async () => {
  await lab.act('node-2', 'start');
  await seenAs('node-2', 'active');
  const { steps } = await lab.action('mend', 'node-1');
  const said = steps.find(({ id }) => id === 'save')?.note ?? '';
  const [, file = ''] = /OVN NB on node-2 gives up \d+ rows?: .*? kept in (\S+)\./.exec(said) ?? expect.fail(said);
  expect(await sets('node-2')).not.toContain('precious');
  const select = '["OVN_Northbound", {"op": "select", "table": "Address_Set", "where": []}]';
  expect(await lab.on('node-2', 'ovsdb-tool', 'query', file, select)).toContain('precious');
});
