import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { actOnLab, actOnNode } from '../../electron/actions.ts';
import { recipes } from '../../electron/recipes/index.ts';
import type { Recipe } from '../../electron/recipes/recipe.ts';
import { hasVotes } from '../../shared/database.ts';
import type { LabView } from '../../shared/lab.ts';
import type { Setting } from '../../shared/request.ts';
import { quorumOf } from '../../shared/quorum.ts';
import { expectPrivileges } from './privileges.ts';
import { missingByRecipe } from './recipe-health.ts';
import { openLab, type OpenLab } from './recipe-suite-lab.ts';
import { inSample } from '../sample.ts';
import { until } from './until.ts';

/** The lab under test, as recipe-specific checks see it. */
export interface SuiteLab {
  /** Names of its nodes now. */
  nodes(): Promise<readonly string[]>;
  exec(node: string, ...command: string[]): Promise<{ exitCode: number; stdout: string; stderr: string }>;
}

/** Rows that a test writes to the product and expects on every node. */
export interface SuiteRows {
  /** Resolves once it is acknowledged. */
  write(lab: SuiteLab, name: string): Promise<void>;
  remove(lab: SuiteLab, name: string): Promise<void>;
  /** Names of the rows in the copy a node has, or answers from. */
  on(lab: SuiteLab, node: string): Promise<readonly string[]>;
}

export interface RecipeSuite {
  readonly kind: string;
  readonly settings: Readonly<Record<string, Setting>>;
  /** Names of daemons that a node restarts when they are killed, as `pkill -x` knows them. */
  readonly daemons: readonly string[];
  /** `CapEff` of a node, as the kernel prints it. */
  readonly capabilities: string;
  /** Roles of its networks. */
  readonly networks: readonly string[];
  /** A database that every node has a part in. */
  readonly database: string;
  /** Throws unless the product works on all nodes. */
  readonly works: (lab: SuiteLab) => Promise<void>;
  readonly rows: SuiteRows;
  /** How to kill a leader and bring it back. By default, the engine kills and starts its node. */
  readonly leader?: {
    readonly dies: (lab: SuiteLab, node: string) => Promise<void>;
    readonly returns: (lab: SuiteLab, node: string) => Promise<void>;
  };
  /** The daemon needs a quorum to shut down, so the engine kills the last nodes when the whole lab is stopped. */
  readonly lingers?: true;
  /** Where each node keeps the log that tells why a run failed. */
  readonly log?: string;
  /** Each node has its data in a volume of its own. */
  readonly data?: true;
  /** Tests only deploy, resize and destroy, because another suite with the same plans covers the rest. */
  readonly short?: true;
  /** Keeps three nodes, because the recipe has its own tests for resizing. */
  readonly fixed?: true;
  /** There is no automatic promotion and no quorum. */
  readonly byHand?: true;
  /** Tests of what only this recipe has, on the same lab of three before it is destroyed. */
  readonly more?: (lab: () => OpenLab) => void;
}

/** The tests that every recipe must pass on a real engine: one lab from deploy to destroy. */
export function recipeSuite(suite: RecipeSuite): void {
  const { kind, settings, daemons, database } = suite;
  const lab = `rec-${kind}-${process.pid}`;
  let open: OpenLab;
  let labs: OpenLab['labs'];
  let runs: OpenLab['runs'];
  let act: (node: string, action: Parameters<typeof actOnNode>[3]) => Promise<unknown>;

  beforeAll(async () => {
    open = await openLab(lab, recipe().image, recipes, suite.log);
    ({ labs, runs } = open);
    act = (node, action) => actOnNode({ engine: open.engine, labs }, lab, node, action);
  }, 600_000);

  afterAll(() => open.close());

  function recipe(): Recipe {
    const found = recipes.get(kind);
    if (found === undefined) throw new Error(`No recipe ${kind}.`);
    return found;
  }

  /** Waits for what the recipe itself calls healthy: half a minute for Pacemaker after a lost quorum, and twice that on a busy machine. */
  async function healthy(): Promise<void> {
    const found = await labs.find(lab);
    await waitFor((view) => missingByRecipe(recipe(), found, view), 90_000);
  }

  function waitFor(unmet: (view: LabView) => string | null, timeout = 60_000): Promise<void> {
    return labs.waitFor(lab, unmet, { timeout, signal: new AbortController().signal });
  }

  const done: OpenLab['done'] = (started) => open.done(started);
  const nodes: OpenLab['nodes'] = () => open.nodes();
  const exec: OpenLab['exec'] = (...asked) => open.exec(...asked);
  const works = () => suite.works({ nodes, exec });

  async function leaderOf(id: string): Promise<string> {
    const view = await labs.inspect(lab, { timeout: 60_000 });
    const database = view.databases.find((one) => one.id === id);
    const leader = database === undefined ? null : quorumOf(database).leader;
    if (leader === null) throw new Error(`${id} has no leader.`);
    return leader;
  }

  const last = suite.fixed === true ? ['node-1', 'node-2', 'node-3'] : ['node-1', 'node-3', 'node-5'];
  const resized = (name: string, timeout: number, run: () => Promise<void>) => {
    if (suite.fixed !== true) it(name, { timeout }, run);
  };
  const long = (name: string, run: () => Promise<void>, needsVotes = false) => {
    if (suite.short !== true && !(needsVotes && suite.byHand === true)) it.skipIf(!inSample(kind, name))(name, run);
  };

  describe(`a lab of ${kind}`, () => {
    it('is formed by one deploy', { timeout: 300_000 }, async () => {
      const run = await done(runs.deploy({ recipe: kind, name: lab, settings }));
      console.info(
        `${kind}: ${(run.endedAt ?? 0) - run.startedAt} ms; ${run.steps
          .map((step) => `${step.id} ${(step.endedAt ?? 0) - (step.startedAt ?? 0)}`)
          .join(', ')}`,
      );
      expect(run.made).toEqual({ containers: 3, networks: suite.networks.length });
      expect(run.steps.map(({ state }) => state)).not.toContain('failed');
    });

    it('works on all nodes', works);

    it('goes back to a snapshot, on every node', async () => {
      const { rows } = suite;
      const at = { nodes, exec };
      await rows.write(at, 'then');
      await done(runs.takeSnapshot(lab, 'saved'));
      await rows.write(at, 'later');
      await done(runs.restoreSnapshot(lab, 'saved'));
      await healthy();
      for (const node of await nodes()) {
        let found: readonly string[] = [];
        await until(
          async () => ((found = await rows.on(at, node)).includes('then') ? true : null),
          () => ({ node, found }),
        );
        expect(found).not.toContain('later');
      }
      await rows.remove(at, 'then');
      await runs.removeSnapshot(lab, 'saved');
    });

    it('has no more privileges than it needs', () => expectPrivileges(exec, 'node-1', suite.capabilities));

    const revive = 'has each daemon again after kill -9';
    it.skipIf(suite.short === true || daemons.length === 0 || !inSample(kind, revive))(revive, async () => {
      const pidsOf = async (daemon: string) =>
        (await exec('node-2', 'pgrep', '-x', daemon)).stdout.split('\n').filter((pid) => pid !== '');
      const before = new Map<string, readonly string[]>();
      for (const daemon of daemons) before.set(daemon, await pidsOf(daemon));
      expect([...before].filter(([, pids]) => pids.length === 0)).toEqual([]);
      const all = [...before.values()].flat();
      expect((await exec('node-2', 'kill', '-9', ...all)).exitCode).toBe(0);
      for (const [daemon, pids] of before) {
        let now: readonly string[] = [];
        await until(
          async () => {
            now = await pidsOf(daemon);
            return now.filter((pid) => !pids.includes(pid)).length === pids.length ? true : null;
          },
          () => ({ daemon, before: pids, now }),
          60_000,
        );
      }
      await healthy();
    });

    it('still works after these failures', works);

    it.skipIf(suite.byHand)('elects a new leader if the old one dies, and lets the old one rejoin', async () => {
      const leader = await leaderOf(database);
      if (suite.leader === undefined) await act(leader, 'kill');
      else await suite.leader.dies({ nodes, exec }, leader);
      await waitFor((view) => {
        const quorum = view.databases.filter(({ id }) => id === database).map(quorumOf)[0];
        return quorum?.leader !== null && quorum?.leader !== leader && quorum?.state === 'quorum'
          ? null
          : `leader ${quorum?.leader}, ${quorum?.state}`;
      });
      if (suite.leader === undefined) await act(leader, 'start');
      else await suite.leader.returns({ nodes, exec }, leader);
      await healthy();
    });

    long(
      'says that it lost its quorum, and recovers',
      async () => {
        await act('node-2', 'kill');
        await act('node-3', 'kill');
        // Databases without votes depend on the quorum of their cluster manager for an active copy.
        await waitFor((view) => {
          const states = view.databases.map((database) => [hasVotes(database.protocol), quorumOf(database).state]);
          const met = states.every(([votes, state]) => state === (votes === true ? 'lost' : 'no-leader'));
          return met ? null : states.join('; ');
        });
        await expect(runs.removeMember(lab, 'node-2', true)).rejects.toMatchObject({
          code: 'input/invalid',
          field: 'node',
        });
        await act('node-3', 'start');
        await act('node-2', 'start');
        await healthy();
      },
      true,
    );

    long('forgives a cut network', async () => {
      await act('node-3', 'cut');
      await waitFor((view) => (view.nodes.some(({ name, cut }) => name === 'node-3' && cut) ? null : 'not cut'));
      await act('node-3', 'restore');
      await healthy();
      await works();
    });

    long('stops and starts as a whole', async () => {
      await actOnLab({ engine: open.engine, labs }, lab, 'stop');
      const exits = (await labs.find(lab)).nodes.map(({ exitCode }) => exitCode);
      expect(exits.filter((code) => code !== 0 && !(suite.lingers === true && code === 137))).toEqual([]);
      await actOnLab({ engine: open.engine, labs }, lab, 'start');
      await healthy();
      await works();
    });

    resized('grows to five', 480_000, async () => {
      await done(runs.addMember(lab));
      await done(runs.addMember(lab));
      expect(await nodes()).toEqual(['node-1', 'node-2', 'node-3', 'node-4', 'node-5']);
      await works();
    });

    resized('shrinks, also by a node that is dead', 240_000, async () => {
      await done(runs.removeMember(lab, 'node-2', false));
      await act('node-4', 'kill');
      // The node may have been the leader, and a removal needs a leader.
      await waitFor((view) => {
        const leaderless = view.databases.filter((database) => [null, 'node-4'].includes(quorumOf(database).leader));
        return leaderless.length === 0 ? null : `without a leader: ${leaderless.map(({ id }) => id).join(', ')}`;
      }, 60_000);
      await done(runs.removeMember(lab, 'node-4', true));
      expect(await nodes()).toEqual(['node-1', 'node-3', 'node-5']);
      await works();
    });

    long('is finished without doing anything when nothing lacks', async () => {
      await done(runs.finish(lab));
      expect(await nodes()).toEqual(last);
      await works();
    });

    suite.more?.(() => open);

    it('is destroyed with a receipt', async () => {
      const { receipt } = await done(runs.destroy(lab));
      expect(receipt?.removed.map(({ name }) => name).toSorted()).toEqual(
        [...last, ...(suite.data === true ? last.map((node) => `${node}-data`) : []), ...suite.networks]
          .toSorted()
          .map((part) => `${lab}-${part}`),
      );
      expect(receipt?.remained).toEqual([]);
    });
  });
}
