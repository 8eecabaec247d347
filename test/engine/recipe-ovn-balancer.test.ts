import { afterAll, beforeAll, expect, it } from 'vitest';
import { actOnNode } from '../../electron/engines/node-actions.ts';
import { recipes } from '../../electron/products/index.ts';
import { listPromotedNodes, describeMissingPacemakerHealth } from '../../electron/products/ovn/pacemaker/health.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { findDrillEvent } from '../../shared/model/drill.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { runDrillWithWitness } from './drill-with-witness.ts';
import { expectLogs } from './expect-logs.ts';
import { openLab, type OpenLab } from './recipe-suite-lab.ts';
import { until } from './until.ts';
import { expectWrites } from './expect-safe.ts';

/** OVN's databases on two nodes with Pacemaker, behind HAProxy on a third node that is not a member. */
const lab = `rec-balancer-${process.pid}`;
let open: OpenLab;

beforeAll(async () => {
  open = await openLab(lab, 'pacemaker', recipes, '/var/log/pacemaker/pacemaker.log');
}, 600_000);

afterAll(() => open.close());

const two = ['node-1', 'node-2'];
const look = () => open.labs.inspect(lab, { timeoutMs: 60_000 });
const waitFor = (unmet: (view: LabView) => string | null, timeout = 60_000) =>
  open.labs.waitFor(lab, unmet, { timeoutMs: timeout, signal: new AbortController().signal });
const act = (node: string, action: Parameters<typeof actOnNode>[3]) =>
  actOnNode({ engine: open.engine, labs: open.labs }, lab, node, action);
const codes = ({ warnings }: LabView) => warnings.map(({ code }) => code);
/**
 * The first warning about the balancer. Failures in Pacemaker's list stay until they are cleaned up, so they are
 * ignored here.
 */
const ofBalancer = (view: LabView) => codes(view).find((code) => code.startsWith('balancer/')) ?? null;

/** Nodes to which HAProxy sends the clients of a database. */
const trafficTo = ({ entities }: LabView, backend: string) =>
  (entities?.entities.find(({ kind, name }) => kind === 'backend' && name === backend)?.on ?? []).map(
    ({ node }) => node,
  );

/** HAProxy's status of a Northbound server, e.g. `DOWN since 12:03:04, L7TOUT`. */
const serverIn = ({ entities }: LabView, node: string) =>
  entities?.entities.find(({ name }) => name === 'nb')?.facts.find(({ label }) => label === node)?.value ?? '';

/** The promoted node, and the other. */
async function pair(): Promise<readonly [string, string]> {
  const [node = '', ...more] = listPromotedNodes(await look());
  expect(more).toEqual([]);
  return [node, two.find((one) => one !== node) ?? ''];
}

/** Connects through the balancer, as OVN's tools on a node do by default. */
const nbctl = (node: string, ...words: string[]) => open.exec(node, 'ovn-nbctl', '--timeout=2', ...words);

/** Names of the switches in a node's own copy. */
async function copyOn(node: string): Promise<ReadonlySet<string>> {
  const words = '--db=unix:/var/run/ovn/ovnnb_db.sock --timeout=5 --bare --columns=name list Logical_Switch'.split(' ');
  const { stdout } = await open.exec(node, 'ovn-nbctl', ...words);
  return new Set(stdout.trim().split(/\s+/));
}

it('deploys in one run, and accepts writes through the balancer', async () => {
  const settings = { address: 'haproxy' };
  const run = await open.done(open.runs.deploy({ recipe: 'ovn-pacemaker', name: lab, nodes: 2, settings }));
  console.info(`${lab}: ${(run.endedAt ?? 0) - run.startedAt} ms`);
  const view = await look();
  const [active, standby] = await pair();
  expect(describeMissingPacemakerHealth(view, two)).toBeNull();
  expect([view.state, view.warnings]).toEqual(['complete', []]);
  expect(view.nodes.find(({ name }) => name === 'balancer')).toMatchObject({
    auxiliary: 'balancer',
    entry: true,
    services: ['haproxy'],
    memoryLimitMiB: 128,
    answers: { answers: true },
  });
  expect(['nb', 'sb'].map((name) => trafficTo(view, name))).toEqual([[active], [active]]);
  // It was started before any server was promoted. Unlike what OVN's documentation says, it listens.
  await waitFor((now) =>
    /^DOWN since [\d:]{8}, L7TOUT$/.test(serverIn(now, standby)) ? null : serverIn(now, standby),
  );
  expect(view.entities?.entities.some(({ kind }) => kind === 'address')).toBe(false);
  // It takes 15 s on an idle machine. Each step has its own time limit.
}, 300_000);

it('has lines in its logs, also those of HAProxy', () => expectLogs(open, ['watchdog']));

it('has a root shell on the balancer, and runs HAProxy without privileges', async () => {
  expect((await open.exec('balancer', 'id', '-un')).stdout).toBe('root\n');
  const processes = await open.exec(
    'balancer',
    'sh',
    '-c',
    'for pid in $(pgrep -x haproxy); do cat /proc/$pid/status; done',
  );
  const all = (name: string) => [
    ...new Set([...processes.stdout.matchAll(new RegExp(`^${name}:\\s+(.*)$`, 'gm'))].map(([, value]) => value)),
  ];
  expect(processes.stdout).toContain('Name:\thaproxy');
  for (const set of ['CapPrm', 'CapEff', 'CapAmb']) expect([set, all(set)]).toEqual([set, ['0000000000000000']]);
  expect(all('NoNewPrivs')).toEqual(['1']);
  expect(all('Uid').some((ids) => ids?.split('\t').includes('0'))).toBe(false);
});

it('shows that a check that only connects sends clients to backups', async () => {
  const output = ({ steps }: Awaited<ReturnType<OpenLab['done']>>) =>
    steps
      .find(({ id }) => id === 'writes')
      ?.commands.map((command) => command.output)
      .join('\n') ?? '';
  const plain = output(await open.done(open.runs.startAction(lab, { action: 'plain-check' })));
  expect([plain.includes('written'), plain.includes('refused')]).toEqual([true, true]);
  expect(plain).toContain('not allowed');
  expect(codes(await look())).toContain('balancer/several-servers');
  const asked = output(await open.done(open.runs.startAction(lab, { action: 'transact-check' })));
  expect([asked.match(/written/g)?.length, asked.includes('refused')]).toEqual([6, false]);
  // The action does not wait for the backups, which are reconnecting. The next test needs them.
  await waitFor((view) => describeMissingPacemakerHealth(view, two));
});

it('sends clients to the other node after the promoted one was killed, without losing a write', async () => {
  const [first, second] = await pair();
  expect((await nbctl(second, '--may-exist', 'ls-add', 'before')).exitCode).toBe(0);
  const moved = (view: LabView) =>
    trafficTo(view, 'nb').join() === second &&
    listPromotedNodes(view).join() === second &&
    /^DOWN since \d\d:\d\d:\d\d, L4/.test(serverIn(view, first)) &&
    ofBalancer(view) === null;
  const { nodes } = await open.engine.list(lab);
  const address = nodes.find(({ node }) => node === 'balancer')?.attachedNetworks[0]?.address ?? '';
  const [{ drill }] = await Promise.all([
    runDrillWithWitness(open, first, [`${address}:6641`], { fault: 'kill', restore: true }),
    waitFor((view) => (moved(view) ? null : `to ${trafficTo(view, 'nb').join()}; ${serverIn(view, first)}`)),
  ]);
  expectWrites(drill.writes.lost ?? []).toEqual([]);
  expect(drill).toMatchObject({ way: 'haproxy', writes: { lost: [] } });
  // The address stays on the balancer the whole time.
  expect(findDrillEvent(drill, 'address')).toBeUndefined();
  expect(listPromotedNodes(await look())).toEqual([second]);
  await waitFor((view) => describeMissingPacemakerHealth(view, two));
  expect((await nbctl(first, '--may-exist', 'ls-add', 'after')).exitCode).toBe(0);
  for (const node of two) {
    let copy: ReadonlySet<string> = new Set();
    await until(
      async () => ((copy = await copyOn(node)).has('after') && copy.has('before') ? true : null),
      () => `on ${node}: ${[...copy].join()}`,
    );
  }
});

it('shows that clients cannot reach the databases without the balancer', async () => {
  const away = (how: string) => (view: LabView) => {
    const warning = view.warnings.find(({ code }) => code === 'balancer/away');
    return warning?.message.startsWith(`balancer ${how}`) ? null : JSON.stringify(warning ?? view.warnings);
  };
  const drill = open.trials.startDrill(lab, { fault: 'kill', target: 'balancer', restore: true, limit: 5 });
  await waitFor(away('does not run'));
  const view = await look();
  expect(computeVerdict(view, view.at).text).toBe('Clients cannot reach the databases');
  expect(trafficTo(view, 'nb')).toEqual([]);
  const { drill: measured } = await open.done(drill);
  expectWrites(measured?.writes.lost ?? []).toEqual([]);
  expect(measured).toMatchObject({ outcome: 'limit', restored: true, writes: { lost: [] } });
  await waitFor((now) => describeMissingPacemakerHealth(now, two));
  await act('balancer', 'pause');
  await waitFor(away('is paused'));
  await act('balancer', 'resume');
  await waitFor(ofBalancer);
  expect((await open.exec('balancer', 'systemctl', 'stop', 'haproxy')).exitCode).toBe(0);
  await waitFor(away('runs, but HAProxy on it does not'));
  const without = await look();
  expect(computeVerdict(without, without.at)).toMatchObject({ detail: 'balancer does not respond' });
  expect((await open.exec('balancer', 'systemctl', 'start', 'haproxy')).exitCode).toBe(0);
  await waitFor(ofBalancer);
  await act('balancer', 'cut');
  await waitFor(away('is cut off'));
  await act('balancer', 'reconnect');
  await waitFor((now) => describeMissingPacemakerHealth(now, two) ?? ofBalancer(now));
  const [, standby] = await pair();
  expect((await nbctl(standby, '--may-exist', 'ls-add', 'again')).exitCode).toBe(0);
});

it('updates the configuration of HAProxy when a member is added or removed, and refuses to remove the balancer', async () => {
  await expect(open.runs.removeMember(lab, 'balancer', true)).rejects.toMatchObject({ code: 'input/invalid' });
  await open.done(open.runs.addMember(lab));
  expect(serverIn(await look(), 'node-3')).toMatch(/^DOWN/);
  await open.done(open.runs.removeMember(lab, 'node-3', false));
  await waitFor((view) =>
    serverIn(view, 'node-3') === '' ? describeMissingPacemakerHealth(view, two) : 'HAProxy still has node-3',
  );
  expect((await open.nodes()).toSorted()).toEqual(['balancer', ...two]);
});

it('lists what it removed when it is destroyed', async () => {
  const { receipt } = await open.done(open.runs.destroy(lab));
  expect(receipt?.removed.map(({ name }) => name).toSorted()).toEqual(
    ['balancer', ...two, 'mgmt', 'underlay'].map((part) => `${lab}-${part}`).toSorted(),
  );
  expect(receipt?.remained).toEqual([]);
});
