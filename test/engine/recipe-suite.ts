import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Setting } from '../../shared/model/request.ts';
import { testRecipeBasics } from './recipe-basics.ts';
import { RecipeLab } from './recipe-lab.ts';
import type { NodeExec } from './tunnels.ts';

/** The lab under test, as recipe-specific checks see it. */
export interface SuiteLab {
  /** Returns the names of the lab's current nodes. */
  nodes(): Promise<readonly string[]>;
  readonly exec: NodeExec;
}

/** Rows that a test writes to the product and expects on every node. */
export interface SuiteRows {
  /** Writes a row, and resolves once the write is acknowledged. */
  write(lab: SuiteLab, name: string): Promise<void>;
  remove(lab: SuiteLab, name: string): Promise<void>;
  /** Returns the names of the rows in the node's own replica, or in the replica that the node reads from. */
  on(lab: SuiteLab, node: string): Promise<readonly string[]>;
}

/**
 * Describes a recipe to the shared test suite: how to deploy it, what its nodes run, and how to check that it works.
 */
export interface RecipeSuite {
  readonly kind: string;
  readonly settings: Readonly<Record<string, Setting>>;
  /** The names of the daemons that a node restarts when they are killed, as `pkill -x` matches them. */
  readonly daemons: readonly string[];
  /** `CapEff` of a node, as the kernel prints it. */
  readonly capabilities: string;
  /** The roles of the lab's networks, e.g. `mgmt`. */
  readonly networks: readonly string[];
  /** The id of a database in which every node takes part. */
  readonly database: string;
  /** Throws unless the product works on all nodes. */
  readonly works: (lab: SuiteLab) => Promise<void>;
  readonly rows: SuiteRows;
  /** How to kill a leader and bring it back. By default, the engine kills and starts its node. */
  readonly leader?: {
    readonly dies: (lab: SuiteLab, node: string) => Promise<void>;
    readonly returns: (lab: SuiteLab, node: string) => Promise<void>;
  };
  /**
   * Set if the daemon needs a quorum to shut down, so that the engine kills the last nodes when the whole lab is
   * stopped.
   */
  readonly lingers?: true;
  /** The path of the log in each node that shows why a run failed. */
  readonly log?: string;
  /** Set if each node stores its data in its own volume. */
  readonly data?: true;
  /** Set if failover is manual: there is no automatic promotion and no quorum. */
  readonly byHand?: true;
}

/** A function that registers a group of tests, which begin and end with a healthy lab. */
export type RecipeTests = (lab: RecipeLab) => void;

/**
 * Deploys one lab of three nodes on a real engine, runs these groups of tests on it in their order, and destroys it.
 */
export function recipeSuite(suite: RecipeSuite, groups: readonly RecipeTests[] = [testRecipeBasics]): void {
  const { kind, settings, networks } = suite;
  const lab = new RecipeLab(suite);

  describe(`a lab of ${kind}`, () => {
    beforeAll(() => lab.begin(), 600_000);
    afterAll(() => lab.open.close());

    it('is formed by one deploy', { timeout: 300_000 }, async () => {
      const run = await lab.open.done(lab.open.runs.deploy({ recipe: kind, name: lab.name, settings }));
      console.info(
        `${kind}: ${(run.endedAt ?? 0) - run.startedAt} ms; ${run.steps
          .map((step) => `${step.id} ${(step.endedAt ?? 0) - (step.startedAt ?? 0)}`)
          .join(', ')}`,
      );
      expect(run.made).toEqual({ containers: 3, networks: networks.length });
      expect(run.steps.map(({ state }) => state)).not.toContain('failed');
    });

    it('works on all nodes', () => suite.works(lab));

    for (const group of groups) group(lab);

    it('is destroyed with a receipt', async () => {
      const nodes = await lab.nodes();
      expect(nodes).toHaveLength(3);
      const { receipt } = await lab.open.done(lab.open.runs.destroy(lab.name));
      expect(receipt?.removed.map(({ name }) => name).toSorted()).toEqual(
        [...nodes, ...(suite.data === true ? nodes.map((node) => `${node}-data`) : []), ...networks]
          .toSorted()
          .map((part) => `${lab.name}-${part}`),
      );
      expect(receipt?.remained).toEqual([]);
    });
  });
}
