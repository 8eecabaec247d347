import { expect, test } from 'vitest';
import { runAndKill } from '../engine/killed-backend.ts';
import { runQuorateOrThrow, type KillLab } from './kill-lab.ts';

/** A kind of run, and the step after which its process is killed. */
interface KillPoint {
  readonly kind: (typeof scenarioNames)[number];
  /** The number of the step, from 1. */
  readonly step: number;
}

/** A test scenario that creates a lab, kills a run and checks the result. The caller destroys the lab afterwards. */
interface KillScenario {
  title(where: string): string;
  run(lab: KillLab, nodes: number, kill: (...words: readonly string[]) => Promise<void>): Promise<void>;
}

const scenarioNames = ['deploy', 'deploy-destroy', 'add', 'remove', 'restore', 'destroy'] as const;
const scenarios: Readonly<Record<KillPoint['kind'], KillScenario>> = {
  deploy: {
    title: (where) => `a deploy killed ${where} can be finished`,
    run: async (lab, nodes, kill) => {
      await kill(...lab.deploy(nodes));
      await runQuorateOrThrow(...((await lab.atRest()).length > 0 ? ['finish', lab.name] : lab.deploy(nodes)));
      await lab.expectHealthy(nodes);
    },
  },
  'deploy-destroy': {
    title: (where) => `a deploy killed ${where} can be destroyed completely`,
    run: async (lab, nodes, kill) => {
      await kill(...lab.deploy(nodes));
      await lab.atRest();
    },
  },
  add: {
    title: (where) => `adding a node can be finished if it is killed ${where}`,
    run: async (lab, nodes, kill) => {
      await runQuorateOrThrow(...lab.deploy(nodes));
      await kill('member', 'add', lab.name);
      await lab.atRest();
      await runQuorateOrThrow('finish', lab.name);
      // If it was killed before there was a container, there is nothing to finish.
      if ((await lab.nodes()).length === nodes) await runQuorateOrThrow('member', 'add', lab.name);
      await lab.expectHealthy(nodes + 1);
    },
  },
  remove: {
    title: (where) => `removing a node can be repeated if it is killed ${where}`,
    run: async (lab, nodes, kill) => {
      const last = `node-${nodes + 1}`;
      const remove = ['member', 'remove', lab.name, last, '--yes'];
      await runQuorateOrThrow(...lab.deploy(nodes + 1));
      await kill(...remove);
      if ((await lab.atRest()).includes(`${lab.name}-${last}`)) await runQuorateOrThrow(...remove);
      await lab.expectHealthy(nodes);
    },
  },
  restore: {
    title: (where) => `a restore killed ${where} can be finished`,
    run: async (lab, nodes, kill) => {
      await runQuorateOrThrow(...lab.deploy(nodes));
      await lab.saved('then');
      await kill('snapshot', 'restore', lab.name, 'then', '--yes');
      await lab.atRest();
      await runQuorateOrThrow('finish', lab.name);
      if (await lab.isUnrestored()) await runQuorateOrThrow('snapshot', 'restore', lab.name, 'then', '--yes');
      await lab.expectHealthy(nodes);
      await lab.expectAsSaved();
    },
  },
  destroy: {
    title: (where) => `a destroy killed ${where} can be repeated`,
    run: async (lab, nodes, kill) => {
      await runQuorateOrThrow(...lab.deploy(nodes));
      await kill('destroy', lab.name, '--yes');
      await lab.atRest();
    },
  },
};

/**
 * Parses the environment variable `KILL_POINT`, e.g. `deploy 4`. Returns null if it is unset, in which case all points
 * are tested.
 * @throws if `KILL_POINT` is invalid
 */
export function readKillPoint(): KillPoint | null {
  const variable = process.env['KILL_POINT'];
  if (variable === undefined) return null;
  const [kind, step] = variable.split(' ');
  const scenarioName = scenarioNames.find((name) => name === kind);
  if (scenarioName === undefined || !(Number(step) >= 1))
    throw new Error(
      `KILL_POINT is one of ${scenarioNames.join(', ')} and a step from 1, e.g. "deploy 4", not "${variable}".`,
    );
  return { kind: scenarioName, step: Number(step) };
}

/**
 * Registers a test that kills one run at one point. If the test fails, the error names the step after which the run was
 * killed.
 */
export function testKillPoint(lab: KillLab, nodes: number, { kind, step }: KillPoint): void {
  test(scenarios[kind].title(`after step ${step}`), { timeout: 300_000 }, async () => {
    let reached = '';
    const isReached = (title: string, at: number, of: number) => {
      if (reached === '' && at >= step)
        reached = `killed after step ${at} of ${of}, ${title} (KILL_POINT="${kind} ${at}")`;
      return reached !== '';
    };
    try {
      await scenarios[kind].run(lab, nodes, async (...words) => {
        const { steps } = await runAndKill(isReached, new Promise(() => {}), ...words);
        expect(reached, `how many steps it has: ${steps}`).not.toBe('');
      });
      expect(await lab.destroyed()).toEqual([]);
    } catch (thrown) {
      const message = thrown instanceof Error ? thrown.message : String(thrown);
      throw new Error(`${reached || 'failed before it was killed'}: ${message}`, { cause: thrown });
    }
  });
}
