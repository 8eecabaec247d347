import { expect } from 'vitest';
import { createRecipeStore } from '../../electron/backend/all-recipes.ts';
import { ConnectedEngine } from '../../electron/engines/routing/connected-engine.ts';
import { EngineWatch } from '../../electron/engines/routing/engine-watch.ts';
import type { Engine } from '../../electron/engines/engine.ts';
import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import type { LabSummary, LabView } from '../../shared/model/lab.ts';
import { expectNoExternalProcesses } from '../engine/killed-backend.ts';
import { quorateJson, inspectWithCli, quorate } from '../engine/quorate.ts';
import { findUnmetRecipeHealth } from '../engine/recipe-health.ts';
import { retryInNode, getRowCommands } from '../engine/recipe-rows.ts';
import { expectTunnels } from '../engine/tunnels.ts';
import { until } from '../engine/until.ts';
import { expectWrites } from '../engine/expect-safe.ts';
import { listAllowArguments } from '../engine/allow-needs.ts';

/** A lab whose backend is killed repeatedly. The test checks it with the command line, and directly in the engine. */
export class KillLab {
  readonly name: string;
  readonly recipe: Recipe;
  readonly engine: Engine;
  readonly #watch = new EngineWatch();

  constructor(kind: string, name = `kill-${kind}`) {
    const recipe = createRecipeStore().get(kind);
    if (recipe === undefined) throw new Error(`No recipe ${kind}.`);
    this.name = name;
    this.recipe = recipe;
    this.engine = new ConnectedEngine(this.#watch).engine;
  }

  open(): Promise<unknown> {
    return this.#watch.check();
  }

  /** Checks that no object of the lab remains, not even from engine requests that completed late, and disconnects. */
  async close(): Promise<void> {
    expect(await this.atRest()).toEqual([]);
    await this.#watch.close();
  }

  /** Returns the names of the lab's containers, networks, volumes and snapshots. */
  async left(): Promise<readonly string[]> {
    const { nodes, networks } = await this.engine.list(this.name);
    const volumes = await this.engine.volumes.list(this.name);
    const snapshots = await this.engine.snapshots.list(this.name);
    return [...nodes, ...networks, ...snapshots].map(({ name }) => name).concat(volumes);
  }

  /**
   * Waits until the lab's objects have not changed for a second, and returns their names. This is necessary because an
   * engine completes a request even if the client was killed, and there is no response to wait for.
   */
  async atRest(): Promise<readonly string[]> {
    const poll = async () => JSON.stringify(await this.engine.list(this.name));
    let before = await poll();
    let changedAt = Date.now();
    await until(
      async () => {
        const current = await poll();
        if (current !== before) changedAt = Date.now();
        before = current;
        return Date.now() - changedAt > 1000 ? true : null;
      },
      () => before,
      60_000,
    );
    return this.left();
  }

  /** Destroys the lab with the command line, whatever state it is in. Returns the names of the objects that remain. */
  async destroyed(): Promise<readonly string[]> {
    if ((await this.left()).length > 0) {
      expect((await quorateJson<LabSummary[]>('list')).map(({ name }) => name)).toContain(this.name);
      await quorateJson('destroy', this.name, '--yes');
    }
    return this.left();
  }

  /**
   * Counts the engine's events for this lab from now on. `came` resolves at event number `count`, and `stop`
   * unsubscribes.
   */
  nthEvent(count: number): { readonly came: Promise<void>; readonly stop: () => void } {
    const abort = new AbortController();
    let eventCount = 0;
    let notify: () => void = () => {};
    const came = new Promise<void>((resolve) => (notify = resolve));
    const listening = this.engine.events(
      (event) => {
        if (event.lab === this.name && ++eventCount >= count) notify();
      },
      () => {},
      abort.signal,
    );
    listening.catch(() => {});
    return { came, stop: () => abort.abort() };
  }

  /** Returns the command-line arguments that deploy the lab. */
  deploy(nodes: number): readonly string[] {
    const { kind } = this.recipe.info;
    return ['deploy', kind, '--name', this.name, '--nodes', String(nodes), ...listAllowArguments(kind)];
  }

  /** Writes a row, takes a snapshot, and writes another row. */
  async saved(name: string): Promise<void> {
    const { write } = getRowCommands(this.recipe.info.kind);
    await retryInNode(this.name, 'node-1', write('earlier'));
    await runQuorateOrThrow('snapshot', 'take', this.name, name);
    await retryInNode(this.name, 'node-1', write('later'));
  }

  /** Whether the lab has the row written after the snapshot, as it does if `finish` has left the restore out. */
  async isUnrestored(): Promise<boolean> {
    return (await retryInNode(this.name, 'node-1', getRowCommands(this.recipe.info.kind).read)).includes('later');
  }

  /** Checks that every node has the row written before the snapshot, and not the row written after it. */
  async expectAsSaved(): Promise<void> {
    for (const node of await this.nodes()) {
      const rows = await retryInNode(this.name, node, getRowCommands(this.recipe.info.kind).read);
      expectWrites(rows.match(/earlier|later/g), node).toEqual(['earlier']);
    }
  }

  inspect(): Promise<LabView> {
    return inspectWithCli(this.name);
  }

  /** Returns the names of the nodes, as `quorate list` reports them. */
  async nodes(): Promise<readonly string[]> {
    const found = (await quorateJson<LabSummary[]>('list')).find(({ name }) => name === this.name);
    return (found?.nodes ?? []).map(({ name }) => name);
  }

  /**
   * Waits until the lab has this number of nodes, is complete and healthy, its tunnels work, and no backend is running
   * anything on its nodes.
   */
  async expectHealthy(nodes: number): Promise<void> {
    let lastStatus: unknown;
    const healthy = await until(
      async () => {
        const view = await this.inspect();
        const unmet = findUnmetRecipeHealth(this.recipe, await this.engine.list(this.name), view);
        lastStatus = { unmet, state: view.state, nodes: view.nodes.length, warnings: view.warnings };
        return unmet === null && view.state === 'complete' && view.nodes.length === nodes ? view : null;
      },
      () => lastStatus,
      60_000,
    );
    const { nodes: found } = await this.engine.list(this.name);
    const idOf = (name: string) => found.find(({ node }) => node === name)?.id ?? '';
    await expectTunnels(healthy, (node, ...command) => this.engine.exec(idOf(node), command, { timeoutMs: 60_000 }));
    await Promise.all(found.map(({ id }) => expectNoExternalProcesses(id)));
  }
}

/** Runs the command line. @throws with its output if the exit code is not 0 */
export async function runQuorateOrThrow(...args: readonly string[]): Promise<void> {
  const { exitCode, stderr } = await quorate(...args);
  if (exitCode !== 0) throw new Error(`quorate ${args.join(' ')} ended with ${exitCode}:\n${stderr}`);
}
