import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { DrillView } from '../../shared/model/drill.ts';
import type { ExperimentReport } from '../../shared/model/experiment.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { quorateJson, buildCli, inspectWithCli, quorate, startQuorate } from './quorate.ts';
import { expectWrites } from './expect-safe.ts';

/** What each kind of replication loses at a partition, through the command line. */
beforeAll(buildCli, 300_000);

const long = 480_000;

/**
 * A lab for the tests of one group.
 * @param rows a command that prints the rows of the clients on a node, or what holds them
 */
function labOf(recipe: string, rows: readonly string[], ...settings: readonly string[]) {
  const name = `experiments-${recipe.split('-').at(-1)}-${process.pid}`;
  beforeAll(() => output('deploy', recipe, '--name', name, ...settings.flatMap((one) => ['--set', one])), 900_000);
  afterAll(() => quorate('destroy', name, '--yes'), 240_000);
  const on = (node: string, ...words: readonly string[]) => output('exec', name, node, '--', ...words);
  const leaders = async () => {
    const { databases } = await inspectWithCli(name);
    return getQuorum(databases[0] ?? expect.fail('no database')).leaders;
  };
  return {
    name,
    on,
    leaders,
    run: async (experiment: string) => {
      const { exitCode, stdout, stderr } = await quorate('experiment', name, experiment, '--json');
      expect(stdout, stderr).toContain('"history"');
      return { ...(JSON.parse(stdout) as ExperimentReport), exitCode };
    },
    /** Starts `split-brain`, and returns while the lab is split. */
    split: async () => {
      const started = startQuorate(['experiment', name, 'split-brain', '--json']);
      let progress = '';
      started.child.stderr.on('data', (bytes: Buffer) => (progress += bytes.toString()));
      await vi.waitFor(() => expect(progress).toMatch(/✓ \d+ Wait until /), { timeout: 120_000 });
      return started;
    },
    expectNothingLeft: async () => {
      const { nodes, networks } = await inspectWithCli(name);
      expect(networks.flatMap(({ links = [] }) => links)).toEqual([]);
      expect(await leaders()).toHaveLength(1);
      for (const node of nodes) expect(await on(node.name, ...rows)).not.toContain('canary');
    },
  };
}

async function output(...words: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate(...words);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

/** Only the isolated leader loses writes, and exactly those that it has acknowledged during the partition. */
function expectSplitBrain({ exitCode, verdict, complete, left, lost, faults, clients, history }: Ran, old = '') {
  expect({ exitCode, verdict, complete, left }).toEqual({ exitCode: 1, verdict: 'lost', complete: true, left: [] });
  const { from = 0, inPlace = null } = faults[0] ?? {};
  const writes = history.find(({ node }) => node === old)?.writes ?? [];
  const alone = writes.filter(({ result, ms }) => result === 'acknowledged' && ms > (inPlace ?? 0));
  expect(lost).toMatchObject([{ node: old, last: alone.at(-1)?.n }]);
  expect(lost[0]?.count).toBeGreaterThanOrEqual(alone.length);
  expect(lost[0]?.from).toBeGreaterThan(from - 1000);
  expect(clients.find(({ node }) => node === old)?.maxAge).toBeGreaterThan(3000);
}

/** The other side took writes during the partition, and none is lost. */
function expectNoLoss({ exitCode, verdict, complete, left, writes, points, faults, duration }: Ran) {
  expectWrites(writes.lost ?? 0).toBe(0);
  expect({ exitCode, verdict, complete, left }).toEqual({ exitCode: 0, verdict: 'kept', complete: true, left: [] });
  expect(writes).toMatchObject({ lost: 0, refusedPresent: 0 });
  const during = points.filter(({ ms, result }) => result === 'acknowledged' && ms > (faults[0]?.inPlace ?? duration));
  expect(new Set(during.map(({ node }) => node)).size).toBeOneOf([1, 2]);
}

type Ran = ExperimentReport & { readonly exitCode: number };
const northbound = ['ovsdb-client', 'dump', 'unix:/var/run/ovn/ovnnb_db.sock', 'OVN_Northbound', 'DNS'];

describe('PostgreSQL', () => {
  const lab = labOf('postgres', ['psql', '-d', 'app', '-c', '\\dt']);
  const sql = (node: string, statement: string) => lab.on(node, 'psql', '-Atc', statement);

  it('loses what an isolated primary acknowledges, but no earlier data', { timeout: long }, async () => {
    await sql('node-1', 'CREATE TABLE mine (n serial); INSERT INTO mine DEFAULT VALUES');
    await sql('node-1', 'CREATE DATABASE "a=b c"');
    expectSplitBrain(await lab.run('split-brain'), 'node-1');
    await lab.expectNothingLeft();
    expect(await sql('node-1', 'TABLE mine')).toBe('1\n');
  });

  it('shows the same in a drill that disconnects the primary', { timeout: long }, async () => {
    const { writes, target, left } = await quorateJson<DrillView>('drill', lab.name, '--fault', 'cut', '--restore');
    expect(writes.lost?.filter(({ node }) => node === target.node).length).toBeGreaterThan(3);
    expect(left).toBeNull();
    await lab.expectNothingLeft();
  });

  it(
    "keeps the user's write on the old primary after Ctrl-C, and says how to give it up",
    { timeout: long },
    async () => {
      const [old = ''] = await lab.leaders();
      const { child, ended } = await lab.split();
      await lab.on(old, 'env', 'PGDATABASE=a=b c', 'psql', '-c', 'CREATE TABLE late ()');
      child.kill('SIGINT');
      const { exitCode, stdout } = await ended;
      expect({ exitCode, ...(JSON.parse(stdout) as object) }).toMatchObject({
        exitCode: 1,
        complete: false,
        left: [expect.stringContaining(`rejoin ${old} --set force=true`)],
      });
      expect(await lab.leaders()).toHaveLength(2);
      await output('do', lab.name, 'rejoin', old, '--set', 'force=true', '--yes');
      await lab.expectNothingLeft();
    },
  );

  it('is put back by finish after kill -9', { timeout: long }, async () => {
    const { child, ended } = await lab.split();
    expect((await quorate('experiment', lab.name, 'split-brain')).stderr).toContain('An experiment is running');
    child.kill('SIGKILL');
    await ended;
    const { warnings } = await inspectWithCli(lab.name);
    expect(warnings.map(({ code }) => code)).toContain('experiment/interrupted');
    await output('finish', lab.name);
    await lab.expectNothingLeft();
  });

  it('loses nothing if replication is synchronous', { timeout: long }, async () => {
    await output('do', lab.name, 'synchronous');
    const report = await lab.run('split-brain');
    expectNoLoss(report);
    expect(report.settings).toEqual(['synchronous=true']);
    expect(report.writes.unknown).toBeGreaterThan(0);
    await lab.expectNothingLeft();
  });
});

describe('OVN active-backup', () => {
  const lab = labOf('ovn-active-backup', northbound);
  it('loses what an isolated active server acknowledges', { timeout: long }, async () => {
    expectSplitBrain(await lab.run('split-brain'), 'node-1');
    await lab.expectNothingLeft();
  });
});

describe('OVN on Raft', () => {
  const lab = labOf('ovn-raft', northbound, 'demo=false');
  it('loses nothing when its leader is isolated', { timeout: long }, async () => {
    expectNoLoss(await lab.run('split-brain'));
    await lab.expectNothingLeft();
  });
});

describe('LXD', () => {
  const lab = labOf('lxd', ['lxc', 'project', 'list']);
  it('loses nothing when its leader is isolated', { timeout: long }, async () => {
    expectNoLoss(await lab.run('split-brain'));
    await lab.expectNothingLeft();
  });
});
