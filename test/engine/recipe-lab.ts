import { expect } from 'vitest';
import { actOnNode } from '../../electron/engines/node-actions.ts';
import { recipes } from '../../electron/products/index.ts';
import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { NodeAction } from '../../shared/model/node-action.ts';
import { findUnmetRecipeHealth } from './recipe-health.ts';
import { openLab, type OpenLab } from './recipe-suite-lab.ts';
import type { RecipeSuite, SuiteLab } from './recipe-suite.ts';
import { until } from './until.ts';
import { expectWrites, waitForLab } from './expect-safe.ts';

/** The lab that the tests of a `recipeSuite` share. */
export class RecipeLab implements SuiteLab {
  readonly name: string;
  readonly #recipe: Recipe;
  #open: OpenLab | null = null;

  constructor(readonly suite: RecipeSuite) {
    this.name = `rec-${suite.kind}-${process.pid}`;
    this.#recipe = recipes.get(suite.kind) ?? expect.fail(`There is no recipe ${suite.kind}.`);
  }

  get open(): OpenLab {
    return this.#open ?? expect.fail('The engine is not open.');
  }

  async begin(): Promise<void> {
    this.#open = await openLab(this.name, this.#recipe.image, recipes, this.suite.log);
  }

  readonly nodes: OpenLab['nodes'] = () => this.open.nodes();
  readonly exec: OpenLab['exec'] = (...args) => this.open.exec(...args);

  act(node: string, action: NodeAction): Promise<void> {
    return actOnNode(this.open, this.name, node, action);
  }

  waitFor(unmet: (view: LabView) => string | null, timeout = 60_000): Promise<void> {
    return waitForLab(this.open.labs, this.name, unmet, timeout);
  }

  /**
   * Waits until the lab is healthy by its recipe's criteria, and then checks that the product works on all nodes.
   * Pacemaker needs half a minute after a lost quorum, and twice that on a busy machine.
   */
  async repaired(): Promise<void> {
    const found = await this.open.labs.requireResources(this.name);
    await this.waitFor((view) => findUnmetRecipeHealth(this.#recipe, found, view), 90_000);
    await this.suite.works(this);
  }

  /** Waits until every node has this row. Returns the rows of all nodes. */
  async everywhere(row: string): Promise<readonly string[]> {
    const allRows: string[] = [];
    for (const node of await this.nodes()) {
      let nodeRows: readonly string[] = [];
      await until(
        async () => (nodeRows = await this.suite.rows.on(this, node)).includes(row) || null,
        () => ({ node, row, found: nodeRows }),
      ).catch(async (error: unknown) => {
        // A replica may only lag. The write is lost if no other node has it either.
        const copies = await Promise.all((await this.nodes()).map((one) => this.suite.rows.on(this, one)));
        expectWrites(copies.flat()).toContain(row);
        throw error;
      });
      allRows.push(...nodeRows);
    }
    return allRows;
  }
}
