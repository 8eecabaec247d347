import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runAndKill, waitForExternalProcesses } from '../engine/killed-backend.ts';
import { runQuorateOrThrow, KillLab } from './kill-lab.ts';
import { readKillPoint, testKillPoint } from './kill-point.ts';

/** A recipe whose runs are killed. */
export interface KillSuiteOptions {
  readonly recipe: string;
  readonly nodes: number;
  /**
   * The suite also kills a deploy at every n-th engine event, and this is n. A higher number saves time, because most
   * events are the same for all recipes.
   */
  readonly acts: number;
}

/**
 * The test that destroys a killed deploy kills it after every n-th step, and this is n. Most steps do not change what a
 * destroy has to remove.
 */
const stepStride = 6;
const never = new Promise(() => {});
const longTimeout = { timeout: 900_000 };

/**
 * Kills the backend with SIGKILL after each step of each kind of run. It must then be possible to finish or destroy the
 * lab, and a destroy must leave nothing behind: no object in the engine, no process on this machine or in a node, no
 * file. All tests share one lab if possible, because some labs take a minute to deploy. With `KILL_POINT`, it tests a
 * single kill.
 */
export function killSuite({ recipe, nodes, acts }: KillSuiteOptions): void {
  describe(recipe, () => {
    const lab = new KillLab(recipe);
    const { name } = lab;
    const deploy = lab.deploy(nodes);

    /**
     * Ensures that a complete lab exists. Reuses the lab of the previous test if possible, and otherwise deploys a new
     * one.
     */
    async function ensureLab(): Promise<void> {
      if ((await lab.atRest()).length > 0) {
        const { state, nodes: found } = await lab.inspect();
        if (state === 'complete' && found.length === nodes) return;
        await lab.destroyed();
      }
      await runQuorateOrThrow(...deploy);
    }

    beforeAll(() => lab.open());
    afterAll(async () => {
      await lab.atRest();
      await lab.destroyed();
      await lab.close();
    });

    const point = readKillPoint();
    if (point !== null) return testKillPoint(lab, nodes, point);

    test(
      'a deploy can be finished if it is killed after any step, and so can the finish itself',
      longTimeout,
      async () => {
        const steps = new StepwiseKiller();
        await steps.killed(lab, deploy);
        expect(steps.count).toBeGreaterThan(2);
        await lab.expectHealthy(nodes);
      },
    );

    test('adding and removing a node can be finished if they are killed after any step', longTimeout, async () => {
      const last = `node-${nodes + 1}`;
      await ensureLab();
      await killAtEvent(lab, 1, ['member', 'add', name]);
      await lab.atRest();
      const added = new StepwiseKiller();
      // If it was killed before there was a container, there is nothing to finish.
      await added.killed(lab, ['finish', name]);
      while (!(await lab.nodes()).includes(last)) await added.killed(lab, ['member', 'add', name]);
      await lab.expectHealthy(nodes + 1);
      const remove = ['member', 'remove', name, last, '--yes'];
      const removed = new StepwiseKiller();
      while ((await lab.atRest()).includes(`${name}-${last}`)) await removed.killedOnce(remove);
      expect([added.count, removed.count]).not.toContain(0);
      await lab.expectHealthy(nodes);
    });

    test('a lab can be finished if taking or restoring a snapshot is killed', longTimeout, async () => {
      await ensureLab();
      // Kill when the first node is paused, when the last node is paused, and when the first node resumes.
      for (const count of [1, nodes, nodes + 1]) {
        await killAtEvent(lab, count, ['snapshot', 'take', name, 'killed']);
        await runQuorateOrThrow('finish', name);
        await lab.expectHealthy(nodes);
      }
      await lab.saved('then');
      const steps = new StepwiseKiller();
      const restore = ['snapshot', 'restore', name, 'then', '--yes'];
      await steps.killed(lab, restore);
      // After the first step, the old nodes may still run.
      if (await lab.isUnrestored()) await steps.killed(lab, restore);
      expect(steps.count).toBeGreaterThan(2);
      await lab.expectHealthy(nodes);
      await lab.expectAsSaved();
    });

    test('a destroy also removes a snapshot that was killed just before', longTimeout, async () => {
      await ensureLab();
      await killAtEvent(lab, nodes, ['snapshot', 'take', name, 'late']);
      await lab.destroyed();
      expect(await lab.engine.snapshots.list(name)).toEqual([]);
    });

    test(
      'a lab can be used and destroyed if the backend is killed while it observes, drills or destroys the lab',
      longTimeout,
      async () => {
        await ensureLab();
        const containers = (await lab.engine.list(name)).nodes.map(({ id }) => id);
        await runAndKill(0, waitForExternalProcesses(containers), 'events', name);
        await lab.expectHealthy(nodes);
        if (lab.recipe.canary !== undefined) await killDrill(lab, lab.recipe.canary.database, nodes);
        for (let count = 1; (await lab.atRest()).length > 0 && count <= 8; count++) {
          const { came, stop } = lab.nthEvent(count);
          await runAndKill(0, came, 'destroy', name, '--yes');
          stop();
        }
        expect(await lab.destroyed()).toEqual([]);
      },
    );

    test(
      'a deploy can be destroyed completely if it is killed at any event of the engine or after a step',
      longTimeout,
      async () => {
        expect(await lab.destroyed()).toEqual([]);
        // The first events report the creation of networks, volumes and containers, and the start of the containers.
        for (let count = 1; count <= 12; count += acts) {
          await killAtEvent(lab, count, deploy);
          await lab.atRest();
          expect([count, await lab.destroyed()]).toEqual([count, []]);
        }
        for (let after = stepStride, steps = after; after <= steps; after += stepStride) {
          ({ steps } = await runAndKill(after, never, ...deploy));
          await lab.atRest();
          expect([after, await lab.destroyed()]).toEqual([after, []]);
        }
      },
    );
  });
}

/** Runs a command and kills it at event number `count` of its lab. */
async function killAtEvent(lab: KillLab, count: number, args: readonly string[]): Promise<void> {
  const { came, stop } = lab.nthEvent(count);
  await runAndKill(0, came, ...args);
  stop();
}

/**
 * Kills each command after its first step that no earlier command has completed, so that each one gets a step further.
 */
class StepwiseKiller {
  readonly #did = new Set<string>();

  get count(): number {
    return this.#did.size;
  }

  /**
   * Runs a command and kills it after its first new step. Resolves to true if it exited before it completed a new step.
   */
  async killedOnce(args: readonly string[]): Promise<boolean> {
    const isNew = (title: string) => !this.#did.has(title) && this.#did.add(title).size > 0;
    return (await runAndKill(isNew, never, ...args)).over;
  }

  /** Runs a command, then `finish` until the lab is complete, killing each attempt after its first new step. */
  async killed(lab: KillLab, args: readonly string[]): Promise<void> {
    let isOver = await this.killedOnce(args);
    while (!isOver) {
      const isThere = (await lab.atRest()).length > 0;
      isOver = await this.killedOnce(isThere ? ['finish', lab.name] : args);
    }
  }
}

/** Kills a drill after it has paused a node, and checks that the node stays paused until `finish` ends the drill. */
async function killDrill(lab: KillLab, database: string, nodes: number): Promise<void> {
  const { name } = lab;
  const replicas = (await lab.inspect()).databases.find(({ id }) => id === database)?.replicas ?? [];
  // Pause a follower, because this test does not check failovers.
  const target = replicas.find(({ leads }) => leads === false)?.node;
  // A database with a single replica has no follower to pause.
  if (target === undefined) return;
  const drill = ['drill', name, '--fault', 'pause', '--target', target];
  expect(await runAndKill((title) => title === `Pause ${target}`, never, ...drill)).toMatchObject({
    over: false,
  });
  expect((await lab.inspect()).nodes.find((node) => node.name === target)).toMatchObject({ state: 'paused' });
  await runQuorateOrThrow('finish', name);
  await lab.expectHealthy(nodes);
}
