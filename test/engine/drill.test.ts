import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { findDrillEvent, type DrillView, type DrillFault } from '../../shared/model/drill.ts';
import {
  expectDrillMatchesWitness,
  runDrillWithWitness,
  listNorthboundServers,
  startWitness,
} from './drill-with-witness.ts';
import type { DrillWitness } from './drill-witness.ts';
import { quorateJson, buildCli, cli } from './quorate.ts';
import { openLab, type OpenLab } from './recipe-suite-lab.ts';
import { until } from './until.ts';
import { expectWrites } from './expect-safe.ts';

/** Drills on a real cluster. Their times are compared with those of a witness that shares no code with them. */
const name = 'drill-see';
let lab: OpenLab;
let witness: DrillWitness | null = null;

beforeAll(async () => {
  await buildCli();
  lab = await openLab(name, 'ovn');
  await lab.done(lab.runs.deploy({ recipe: 'ovn-raft', name }));
});

afterEach(async () => {
  await witness?.close();
  witness = null;
  await repairAll();
});

afterAll(async () => {
  await lab.close();
});

const leads = async (node: string) => {
  const status = await lab.exec(
    node,
    'ovs-appctl',
    '-t',
    '/var/run/ovn/ovnnb_db.ctl',
    'cluster/status',
    'OVN_Northbound',
  );
  return /^Role: leader$/m.test(status.stdout);
};

async function leader(): Promise<string> {
  return until(async () => {
    for (const node of await lab.nodes()) if (await leads(node)) return node;
    return null;
  });
}

/**
 * Starts all nodes, and waits until every server is connected to the cluster, so that each test begins with a
 * working one.
 */
async function repairAll(): Promise<void> {
  for (const { id, state } of (await lab.engine.list(name)).nodes) {
    if (state === 'paused') await lab.engine.nodes.unpause(id);
    if (state === 'stopped') await lab.engine.nodes.start(id);
  }
  for (const node of await lab.nodes())
    await until(async () => {
      const words = ['--timeout=5', 'wait', 'unix:/var/run/ovn/ovnnb_db.sock', 'OVN_Northbound', 'connected'];
      return (await lab.exec(node, 'ovsdb-client', ...words)).exitCode === 0 ? true : null;
    });
}

/** The rows of a drill in the node's own copy of the database. Without `--db`, ovn-nbctl asks any server. */
async function canaryRows(node: string): Promise<string> {
  const own = ['--db=unix:/var/run/ovn/ovnnb_db.sock', '--no-leader-only', '--timeout=10'];
  return (await lab.exec(node, 'ovn-nbctl', ...own, '--bare', '--columns=_uuid', 'list', 'dns')).stdout.trim();
}

/** A server that has just come back shows its old copy until it hears from the leader. */
async function catchesUp(node: string): Promise<void> {
  await until(
    async () => ((await canaryRows(node)) === '' ? true : null),
    () => `${node} still has rows of the drill`,
    10_000,
  );
}

const processes = async (node: string) => (await lab.exec(node, 'ps', 'ax', '-o', 'args=')).stdout;

test('a drill that kills the leader agrees with a witness, finds every acknowledged write, and leaves nothing behind', async () => {
  const led = await leader();
  const seen = await startWitness(lab, led, await listNorthboundServers(lab));
  witness = seen;
  const drill = await quorateJson<DrillView>('drill', name, '--fault', 'kill', '--target', 'leader', '--restore');
  expect(drill).toMatchObject({
    lab: name,
    recipe: 'ovn-raft',
    fault: 'kill',
    target: { asked: 'leader', node: led, led: true },
    outcome: 'recovered',
    left: null,
    restored: true,
  });
  expectDrillMatchesWitness(drill, seen);
  expectWrites(drill.writes.lost).toEqual([]);
  expect(drill.writes.failed).toBeGreaterThan(0);
  expect(drill.writes.attempted).toBe(drill.canary.ticks.length);
  // A write cannot succeed before there is a leader.
  const order = ['last-write', 'leader', 'first-write'].map((id) => findDrillEvent(drill, id)?.ms ?? Number.NaN);
  expect(order).toEqual(order.toSorted((a, b) => a - b));
  expect(findDrillEvent(drill, 'leader')?.title).toBe(`${await leader()} leads`);
  expect(await canaryRows(drill.canary.from)).toBe('');
  // The backend closes its own connections a moment after the deploy.
  const left = async () => (await processes(drill.canary.from)).match(/quorate-relay|socat/g);
  await until(async () => ((await left()) === null ? true : null));
});

test('a drill that pauses the leader agrees with a witness, and the leader refuses old writes after it wakes up', async () => {
  const led = await leader();
  const { drill } = await runDrillWithWitness(lab, led, await listNorthboundServers(lab), {
    fault: 'pause',
    restore: false,
  });
  expectWrites(drill.writes.lost).toEqual([]);
  await repairAll();
  await catchesUp(led);
  expect(await canaryRows(drill.canary.from)).toBe('');
});

test('a cancelled drill starts the node again and removes its rows', async () => {
  const led = await leader();
  const { runId } = await lab.trials.startDrill(name, { fault: 'kill', target: 'leader', restore: false, limit: 60 });
  await new Promise<void>((resolve) => {
    const undo = lab.runs.watch(runId, (run) => {
      if (run.steps.find(({ id }) => id === 'strike')?.state !== 'done') return;
      queueMicrotask(() => undo());
      resolve();
    });
  });
  await lab.runs.cancel(runId);
  const ended = await lab.runs.waitUntilSettled(runId);
  expect(ended.state).toBe('undone');
  const node = (await lab.engine.list(name)).nodes.find((one) => one.node === led);
  expect(node?.state).toBe('running');
  await catchesUp(led);
});

test('a backend that is killed during a drill leaves no rows and no processes behind', async () => {
  const led = await leader();
  const [beside = ''] = (await lab.nodes()).filter((node) => node !== led);
  const child = spawn(process.execPath, [cli, 'drill', name, '--fault', 'pause' satisfies DrillFault, '--target', led]);
  const ended = once(child, 'exit');
  // Look for its rows while there is a leader, because a server without one does not respond.
  await until(async () => ((await canaryRows(beside)) === '' ? null : true), undefined, 60_000);
  const state = async () => (await lab.engine.list(name)).nodes.find(({ node }) => node === led)?.state;
  await until(async () => ((await state()) === 'paused' ? true : null), undefined, 60_000);
  child.kill('SIGKILL');
  await ended;
  const left = async () => {
    const words = await processes(beside);
    return `${(words.match(/socat[^\n]*6641|ping -n -O/g) ?? []).join(', ')} ${await canaryRows(beside)}`.trim();
  };
  let last = '';
  await until(
    async () => ((last = await left()) === '' ? true : null),
    () => last,
    40_000,
  );
});

test('a drill works over TLS with MicroOVN, where the killed server restarts by itself', async () => {
  const other = await openLab('drill-tls', 'microovn');
  try {
    await other.done(other.runs.deploy({ recipe: 'microovn', name: other.name, settings: { electionTimer: 1000 } }));
    const asked = { fault: 'process', target: 'leader', restore: true, limit: 60 } as const;
    const { drill } = await other.done(other.trials.startDrill(other.name, asked));
    expectWrites(drill?.writes.lost ?? []).toEqual([]);
    expect(drill).toMatchObject({ recipe: 'microovn', outcome: 'recovered', left: null, writes: { lost: [] } });
    expect(drill?.laps.map(({ id }) => id)).toEqual(
      expect.arrayContaining(['broken', 'closed', 'leader', 'first-write']),
    );
  } finally {
    await other.close();
  }
});
