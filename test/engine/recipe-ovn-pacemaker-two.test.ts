import { afterAll, beforeAll, expect, it } from 'vitest';
import { listPromotedNodes, describeMissingPacemakerHealth } from '../../electron/products/ovn/pacemaker/health.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { openPacemaker, type PacemakerLab } from './pacemaker-lab.ts';
import { until } from './until.ts';

/**
 * A cluster of two nodes: what operators do with its resources, what can go wrong with them, and a network failure,
 * after which both nodes keep quorum and are promoted, because nothing fences. Finally it gets a third node, and loses
 * one. The Northbound uses TLS and the Southbound does not, to test both modes of the agent.
 */
const name = `rec-pcm-two-${process.pid}`;
const two = ['node-1', 'node-2'];
const three = [...two, 'node-3'];
let lab: PacemakerLab;

beforeAll(async () => {
  lab = await openPacemaker(name);
}, 600_000);
afterAll(() => lab.open.close());

const otherThan = (node: string) => (node === 'node-1' ? 'node-2' : 'node-1');
const healthy = (nodes: readonly string[]) =>
  lab.waitFor((view) => describeMissingPacemakerHealth(view, nodes), 90_000);
const votes = async (node: string) => {
  const output = await lab.output(node, 'corosync-quorumtool -s');
  return { twoNode: /^Flags:.*2Node/m.test(output), expected: Number(/^Expected votes: +(\d+)/m.exec(output)?.[1]) };
};
const codes = async () => (await lab.look()).warnings.map(({ code }) => code);
const syncStatus = (node: string) =>
  lab.output(node, 'ovn-appctl -t /var/run/ovn/ovnnb_db.ctl ovsdb-server/sync-status');
const constraints = (node: string) => lab.output(node, 'pcs constraint --full');
const hasAddress = async (node: string) => / inet [0-9.]+\.100\//.test(await lab.output(node, 'ip -4 -o address show'));

/** Disconnects the promoted node, waits until both nodes are promoted, and writes a different row on each. */
async function split(left: string, right: string): Promise<{ readonly old: string; readonly other: string }> {
  const old = await lab.promoted();
  const other = otherThan(old);
  await lab.act(old, 'cut');
  await lab.waitFor((view) => {
    const isWarned = view.warnings.some(({ code }) => code === 'resource/two-promoted');
    return isWarned && listPromotedNodes(view).length === 2 ? null : `promoted on ${listPromotedNodes(view).join()}`;
  });
  await lab.nbctl(other, '--may-exist', 'ls-add', right);
  await lab.write(old, left);
  return { old, other };
}

it('deploys with certificates: backups and clients can only use the Northbound over TLS', async () => {
  const settings = {
    nb_master_protocol: 'ssl',
    monitorInterval: 2,
    monitorPromoted: 3,
    monitorAddress: 3,
  };
  await lab.open.done(lab.open.runs.deploy({ recipe: 'ovn-pacemaker', name, nodes: 2, settings }));
  const active = await lab.promoted();
  const other = otherThan(active);
  expect(await syncStatus(other)).toMatch(/replicating: ssl:[0-9.]+\.100:6641/);
  await lab.nbctl(other, '--may-exist', 'ls-add', 'formed');
  await lab.copyIs(other, 'formed');
  const [, address = ''] = /ssl:([0-9.]+):6641/.exec(await syncStatus(other)) ?? [];
  const plain = ['ovn-nbctl', `--db=tcp:${address}:6641`, '--timeout=3', 'show'];
  expect((await lab.open.exec(other, ...plain)).exitCode).not.toBe(0);
  const { stdout } = await lab.open.exec(other, 'ovn-sbctl', `--db=tcp:${address}:6642`, '--timeout=5', 'show');
  expect(stdout).toContain('Chassis');
});

it('moves the promoted role together with the address, and warns about a constraint that a move left behind', async () => {
  const from = await lab.promoted();
  const to = otherThan(from);
  await lab.action('move', to);
  expect(await lab.promoted()).toBe(to);
  expect([await hasAddress(from), await hasAddress(to)]).toEqual([false, true]);
  await lab.nbctl(from, '--may-exist', 'ls-add', 'moved');
  await lab.copyIs(from, 'formed moved');
  expect(await constraints(from)).not.toContain('cli-');
  await lab.action('move', from, { keep: true });
  expect(await lab.promoted()).toBe(from);
  expect(await constraints(to)).toContain('cli-prefer-ovndb_servers-master');
  await lab.waitFor((view) => (view.warnings.some(({ code }) => code === 'resource/moved') ? null : 'no warning yet'));
  await lab.action('clear');
  expect(await constraints(to)).not.toContain('cli-');
  await lab.waitFor((view) => view.warnings.find(({ code }) => code === 'resource/moved')?.message ?? null);
});

it('restarts a killed server with its rows, and shows the failure until it is cleaned up', async () => {
  const node = await lab.promoted();
  const pid = await lab.output(node, 'cat /var/run/ovn/ovnsb_db.pid');
  await lab.action('kill-server', node, { database: 'sb' });
  expect(await lab.output(node, 'cat /var/run/ovn/ovnsb_db.pid')).not.toBe(pid);
  expect(await codes()).toContain('resource/failed');
  expect(await lab.output(otherThan(node), 'crm_mon -1')).toContain('Failed Resource Actions');
  for (const one of two) await lab.copyIs(one, 'formed moved');
  await lab.action('cleanup');
  expect(await lab.output(otherThan(node), 'crm_mon -1')).not.toContain('Failed Resource Actions');
  expect(await codes()).not.toContain('resource/failed');
});

it('shows that it cannot lose the active node while it is in maintenance', async () => {
  const [northbound] = (await lab.look()).databases.filter(({ id }) => id === 'nb').map(getQuorum);
  expect(northbound?.canLose).toBe(1);
  await lab.output('node-1', 'pcs property set maintenance-mode=true');
  await lab.waitFor((view) => {
    const fix = view.warnings.find(({ code }) => code === 'resource/unmanaged')?.fix;
    const spare = view.databases.filter(({ id }) => id === 'nb').map((database) => getQuorum(database).canLose);
    return fix === 'pcs property set maintenance-mode=false' && spare.join() === '0' ? null : `${fix}, ${spare.join()}`;
  });
  await lab.output('node-1', 'pcs property set maintenance-mode=false');
  await lab.waitFor((view) => describeMissingPacemakerHealth(view, two) ?? view.warnings[0]?.message ?? null);
});

it('shows backups that replicate nothing although Pacemaker sees no problem, and repairs them', async () => {
  await lab.action('silent-notify');
  const standby = otherThan(await lab.promoted());
  const mon = await lab.output(standby, 'crm_mon -1');
  expect(mon).toContain(`Unpromoted: [ ${standby} ]`);
  expect(mon).not.toContain('Failed');
  expect(await syncStatus(standby)).toContain('192.0.2.254');
  await lab.nbctl(standby, '--may-exist', 'ls-add', 'unseen');
  expect(await lab.copyOn(standby)).toBe('formed moved');
  expect(await codes()).toEqual(expect.arrayContaining(['resource/silent-notify', 'resource/role-differs']));
  await lab.action('mend-notify');
  for (const node of two) await lab.copyIs(node, 'formed moved unseen');
  await lab.waitFor((view) => describeMissingPacemakerHealth(view, two) ?? view.warnings[0]?.message ?? null);
});

it('shows two promoted nodes after a network failure and the rows that only one has; a node fenced by hand comes back as a backup', async () => {
  const fresh = 'ls-del formed -- ls-del moved -- ls-del unseen -- ls-add before';
  await lab.nbctl('node-1', ...fresh.split(' '));
  for (const node of two) await lab.copyIs(node, 'before');
  const { old, other } = await split('left', 'right');
  await lab.waitFor((view) => {
    const message = view.warnings.find(({ code, database }) => code === 'database/split' && database === 'nb')?.message;
    const each = [`Only on ${old}: 1 row: Logical_Switch left.`, `Only on ${other}: 1 row: Logical_Switch right.`];
    return each.every((part) => message?.includes(part)) ? null : (message ?? 'no warning about a split');
  });
  for (const action of ['kill', 'reconnect', 'start'] as const) await lab.act(old, action);
  await healthy(two);
  expect(await lab.promoted()).toBe(other);
  for (const node of two) await lab.copyIs(node, 'before right');
});

it('demotes the node that lost its address when the network returns, and gives it the rows of the other', async () => {
  const { old, other } = await split('lost', 'kept');
  await until(
    async () => (/VirtualIP.*Stopped/.test(await lab.output(old, 'crm_mon -1 --inactive')) ? true : null),
    () => `${old} has not found that its address is gone`,
    30_000,
  );
  await lab.act(old, 'reconnect');
  await healthy(two);
  expect(await lab.promoted()).toBe(other);
  for (const node of two) await lab.copyIs(node, 'before kept right');
  // The address could not start there, so it cannot return before the failure is cleaned up.
  await lab.action('cleanup');
  await lab.waitFor((view) => view.warnings[0]?.message ?? null);
});

it('gets a third node, whose password is masked; then one node alone has no quorum', async () => {
  expect(await votes('node-1')).toEqual({ twoNode: true, expected: 2 });
  const run = await lab.open.done(lab.open.runs.addMember(name));
  const typed = run.steps.flatMap(({ commands }) => commands.map(({ line }) => line));
  expect(typed.find((line) => line.startsWith('pcs host auth'))).toMatch(/-u hacluster <<EOF\s+\S*[•…]/);
  expect(JSON.stringify(run)).not.toMatch(/hacluster:[0-9a-f]{8}-/);
  for (const node of three) expect(await votes(node)).toEqual({ twoNode: false, expected: 3 });
  await lab.copyIs('node-3', 'before kept right');
});

it('loses no acknowledged row while the promoted DC is paused; once resumed, it is demoted', async () => {
  const dc = (await lab.look()).members.find(({ role }) => role === 'DC')?.name ?? '';
  if ((await lab.promoted()) !== dc) await lab.action('move', dc);
  await lab.act(dc, 'pause');
  await lab.waitFor((view) => {
    const [now] = listPromotedNodes(view);
    return now !== undefined && now !== dc ? null : `promoted on ${now ?? 'no node'}`;
  });
  const writer = three.find((node) => node !== dc) ?? '';
  await lab.nbctl(writer, '--may-exist', 'ls-add', 'meanwhile');
  const promoted = await lab.promoted();
  await lab.act(dc, 'resume');
  await healthy(three);
  expect(await lab.promoted()).toBe(promoted);
  for (const node of three) await lab.copyIs(node, 'before kept meanwhile right');
  // The watchdog killed its Corosync. Its shared memory, 30 MB each time, must not stay behind.
  expect((await lab.output(dc, 'ls /dev/shm')).match(/^qb-corosync-\d+-blackbox-data$/gm)).toHaveLength(1);
});

it('goes back to two nodes, of which one alone has quorum', async () => {
  // node-1 must stay, because it has the certificate authority.
  if ((await lab.promoted()) === 'node-1') await lab.action('move', 'node-2');
  const node = await lab.promoted();
  const left = three.filter((one) => one !== node);
  await lab.open.done(lab.open.runs.removeMember(name, node, false));
  await healthy(left);
  for (const one of left) {
    expect(await votes(one)).toEqual({ twoNode: true, expected: 2 });
    expect(await lab.output(one, 'cat /etc/corosync/corosync.conf')).not.toContain(node);
    // If a controller still knew the node, it would return with the next change of membership.
    expect(await lab.output(one, 'crm_node --list')).not.toContain(node);
    await lab.copyIs(one, 'before kept meanwhile right');
  }
});
