import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { WritingView } from '../../shared/model/writing.ts';
import { startBackend, type Backend } from '../e2e/backend.ts';
import { buildCli, quorate } from './quorate.ts';
import { until } from './until.ts';
import { expectWrites } from './expect-safe.ts';

function expectNoLoss(view: WritingView | null, expected: Partial<WritingView>): void {
  expectWrites(view?.lost ?? 0).toBe(0);
  expect(view).toMatchObject(expected);
}

/** Keep writing runs in a backend, and the command line breaks and changes its lab from another process. */
beforeAll(buildCli, 300_000);

const long = { timeout: 480_000 };

const northbound = 'ovsdb-client dump unix:/var/run/ovn/ovnnb_db.sock OVN_Northbound DNS';
const tables = (database: string) => `psql -d ${database} -c '\\dt'`;

/** For each recipe, a command that prints the rows of test clients on a node, or what holds them. */
const rowCommands = {
  postgres: tables('app'),
  'ovn-raft': northbound,
  etcd: 'etcdctl get --prefix --keys-only quorate/',
  'ovn-active-backup': northbound,
  'ovn-pacemaker': northbound,
  microovn: 'microovn.ovn-nbctl --no-leader-only list DNS',
  lxd: 'lxc project list',
  incus: 'incus project list',
  openattic: tables('openattic'),
  patroni: `psql -Atc "SELECT 'quorate' FROM quorate_canary"`,
  valkey: "valkey-cli KEYS 'quorate:*'",
};

async function output(...words: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate(...words);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

/** A lab and a backend for the tests of one group. */
function labOf(recipe: keyof typeof rowCommands) {
  const name = `writing-${recipe.split('-').at(-1)}-${process.pid}`;
  let backend: Backend;
  let view: WritingView | null = null;
  const connect = async () => {
    backend = await startBackend({});
    await backend.client.call('engine.look', {});
  };
  const watch = () => backend.client.subscribe('writing', { lab: name }, (next) => (view = next));
  beforeAll(async () => {
    await output('deploy', recipe, '--name', name);
    await connect();
    watch();
  }, 900_000);
  afterAll(async () => {
    await quorate('destroy', name);
    await backend.close();
  }, 240_000);
  const when = (isMet: (now: WritingView) => boolean) =>
    until(
      () => (view !== null && isMet(view) ? view : null),
      () => ({ ...view, spans: undefined }),
      120_000,
    );
  const writesOn = async () => {
    const before = (await when(() => true)).acknowledged;
    return when(({ acknowledged, lost }) => acknowledged >= before + 10 && lost !== null);
  };
  const rowsOn = (node: string) => output('exec', name, node, '--', 'bash', '-lc', rowCommands[recipe]);
  const hasRows = async (node = 'node-1') => /quorate[-_/:\n]/.test(await rowsOn(node));
  return {
    name,
    when,
    writesOn,
    hasRows,
    watch,
    start: async () => {
      await backend.client.call('writing.start', { lab: name });
      await when(({ state }) => state !== 'ended');
      return writesOn();
    },
    stop: async () => {
      await backend.client.call('writing.stop', { lab: name });
      return when(({ state }) => state === 'ended');
    },
    killBackend: async () => {
      await backend.close('SIGKILL');
      view = null;
      await connect();
    },
    expectNoRows: async (nodes = ['node-1', 'node-2', 'node-3']) => {
      for (const node of nodes)
        await expect.poll(() => rowsOn(node), { timeout: 60_000, interval: 1000 }).not.toMatch(/quorate[-_/:\n]/);
    },
  };
}

describe('postgres', () => {
  const lab = labOf('postgres');
  const { name } = lab;

  it('counts the writes of an isolated primary as at risk, and as lost once it has rejoined', long, async () => {
    await lab.start();
    await output('partition', name, 'node-1', 'node-2,node-3');
    const cut = await lab.when(({ atRisk, clients }) => (atRisk ?? 0) > 20 && clients[1]?.writes === 'failed');
    expect(cut).toMatchObject({ lost: 0, atRiskGroups: [{ nodes: ['node-1'] }], lastPause: { to: null } });
    expect(cut.clients).toMatchObject([
      { node: 'node-1', writes: 'acknowledged', reads: 'current' },
      { side: ['node-2', 'node-3'], error: expect.stringContaining('read-only transaction'), reads: 'stale' },
    ]);
    await output('do', name, 'promote', 'node-2', '--set', 'force=true');
    await lab.when(({ clients }) => clients[1]?.writes === 'acknowledged');
    await output('heal', name);
    await lab.when(({ clients }) => clients.length === 1 && clients[0]?.server === 'node-2');
    const split = await lab.writesOn();
    const only = split.atRiskGroups.find(({ nodes }) => nodes.join() === 'node-1')?.count;
    expect([split.lost, only]).toEqual([0, expect.any(Number)]);
    // Rows of test clients are no reason to refuse.
    await output('do', name, 'rejoin', 'node-1');
    expect(await lab.when(({ atRisk, lost }) => atRisk === 0 && lost !== 0)).toMatchObject({ lost: only });
    expect(await lab.stop()).toMatchObject({ lost: only, unchecked: 0, problem: null });
    await lab.expectNoRows();
  });

  it('lets a hand-over, a drill, a snapshot and a restore pass, and loses nothing by them', long, async () => {
    await lab.start();
    await output('do', name, 'promote', 'node-1');
    expect((await lab.writesOn()).lastPause?.to).toEqual(expect.any(Number));
    await output('drill', name, '--fault', 'kill', '--target', 'node-3', '--restore');
    const { failed } = await lab.writesOn();
    await output('snapshot', 'take', name, 'before');
    await lab.writesOn();
    await output('snapshot', 'restore', name, 'before');
    await lab.writesOn();
    expectNoLoss(await lab.stop(), { lost: 0, failed, unchecked: 0, problem: null });
    await output('snapshot', 'restore', name, 'before');
    expect(await lab.hasRows('node-1')).toBe(false);
  });

  it('leaves its rows to finish after kill -9, or to the next backend that shows the lab', long, async () => {
    await lab.start();
    await lab.killBackend();
    expect(await lab.hasRows()).toBe(true);
    await output('finish', name);
    await lab.expectNoRows();
    lab.watch();
    await lab.start();
    await lab.killBackend();
    expect(await lab.hasRows()).toBe(true);
    lab.watch();
    await lab.expectNoRows();
  });
});

describe.each(['ovn-raft', 'etcd'] as const)('%s', (recipe) => {
  const lab = labOf(recipe);
  const { name } = lab;
  const leader = recipe === 'etcd' ? 'leader' : 'leader-nb';

  it('writes on the majority of a partition only, and puts nothing at risk', long, async () => {
    await lab.start();
    await output('partition', name, 'node-1', 'node-2,node-3');
    const cut = await lab.when(
      ({ clients: [small, large], lost }) =>
        small?.writes === 'failed' &&
        /stale|failed/.test(small.reads ?? '') &&
        large?.writes === 'acknowledged' &&
        lost !== null,
    );
    expect(cut).toMatchObject({ atRisk: 0, lost: 0 });
    await output('heal', name);
    await lab.when(({ clients }) => clients.length === 1);
    await lab.writesOn();
    expectNoLoss(await lab.stop(), { lost: 0, problem: null });
    await lab.expectNoRows();
  });

  it('writes again after a partition in which every server has given up its clients', long, async () => {
    await lab.start();
    await output('partition', name, 'node-1', 'node-2', 'node-3');
    await lab.when(
      ({ clients, lastPause }) =>
        clients.length === 3 && lastPause?.to === null && Date.now() - lastPause.from > 30_000,
    );
    await output('heal', name);
    await lab.when(({ clients }) => clients.length === 1);
    await lab.writesOn();
    expectNoLoss(await lab.stop(), { lost: 0, problem: null });
  });

  it(
    'measures the loss of the leader, does not know what is lost without a quorum, and ends with its lab',
    long,
    async () => {
      await lab.start();
      await output('kill', name, leader);
      const { lastPause } = await lab.when((view) => view.lastPause?.to != null);
      expect((lastPause?.to ?? 0) - (lastPause?.from ?? 0)).toBeGreaterThan(200);
      expectNoLoss(await lab.writesOn(), { lost: 0, atRisk: 0 });
      await output('kill', name, leader);
      await lab.when((view) => view.lost === null && view.lastPause?.to === null);
      await output('start', name);
      expectNoLoss(await lab.writesOn(), { lost: 0 });
      await output('destroy', name);
      expect(await lab.when(({ state }) => state === 'ended')).toMatchObject({ lost: 0 });
    },
  );
});

describe.each([
  'ovn-active-backup',
  'ovn-pacemaker',
  'microovn',
  'lxd',
  'incus',
  'openattic',
  'patroni',
  'valkey',
] as const)('%s', (recipe) => {
  const lab = labOf(recipe);

  it('writes, reads, and removes its rows', long, async () => {
    await lab.start();
    const view = await lab.when(({ atRisk, clients }) => atRisk === 0 && clients[0]?.reads === 'current');
    expect([view.lost, await lab.hasRows()]).toEqual([0, true]);
    expectNoLoss(await lab.stop(), { lost: 0, unchecked: 0, problem: null });
    await lab.expectNoRows(recipe === 'openattic' ? ['node-1'] : ['node-1', 'node-2']);
  });
});
