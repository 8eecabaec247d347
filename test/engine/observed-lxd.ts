import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { EngineTargets } from '../../electron/engines/routing/engine-targets.ts';
import type { Engine } from '../../electron/engines/engine.ts';
import type { ExecResult } from '../../electron/engines/node-access.ts';
import { joinEngines } from '../../electron/engines/routing/joined-engine.ts';
import { Images } from '../../electron/engines/images/images.ts';
import { Labs } from '../../electron/core/labs/labs.ts';
import { listDetachedAddresses, getLabelledAddresses } from '../../electron/engines/nodes/addresses.ts';
import { packageRoot } from '../../electron/lib/package-root.ts';
import type { LxdDialect } from '../../electron/products/lxd/dialect.ts';
import { incus } from '../../electron/products/lxd/incus.ts';
import { lxd } from '../../electron/products/lxd/lxd.ts';
import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import { Runs } from '../../electron/core/runs/runs.ts';
import type { DatabaseView } from '../../shared/model/database.ts';
import type { Replica } from '../../shared/model/replica.ts';
import type { LabEvent } from '../../shared/model/event.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { MemberView } from '../../shared/model/member-view.ts';
import type { NodeView } from '../../shared/model/node.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';

/**
 * An LXD or Incus cluster of three nodes that Quorate observes during the tests of a file, with accessors for its
 * state.
 */
export interface ObservedLxd {
  readonly name: string;
  readonly engine: Engine;
  readonly recipes: ReadonlyMap<string, Recipe>;
  readonly labs: Labs;
  readonly runs: Runs;
  /** All events since the deploy. */
  readonly events: readonly LabEvent[];
  /** Resolves when `unmet` returns null for a view. */
  seen(unmet: (view: LabView) => string | null, timeout?: number): Promise<void>;
  /** Waits until every member is Online, responds and follows the same leader. */
  healthy(): Promise<void>;
  /** Returns the latest view. The accessors below return parts of it. They throw if there is no view yet. */
  view(): LabView;
  database(view?: LabView): DatabaseView;
  node(name: string): NodeView;
  replica(name: string, view?: LabView): Replica;
  member(name: string): MemberView;
  currentLeader(): string;
  aFollower(): string;
  inNode(name: string, ...command: string[]): Promise<ExecResult>;
}

/**
 * Deploys and watches the lab before the first test of a `describe`, repairs it after each test and destroys it in the
 * end.
 */
export function setUpObservedLxd({ kind, service, daemonProcessName }: LxdDialect): ObservedLxd {
  const name = `see-${kind}-${process.pid}`;
  const targets = new EngineTargets();
  const engine = targets.main;
  const recipes = new Map([lxd, incus].map((recipe) => [recipe.info.kind, recipe]));
  const labs = new Labs({ engine, recipes });
  const images = new Images({ engine, imagesFolder: join(packageRoot, 'resources', 'images') });
  const runs = new Runs({ engine: joinEngines(targets), labs, images, recipes, closeTerminals: () => 0 });
  const events: LabEvent[] = [];
  let latest: LabView | null = null;
  let unwatch = () => {};

  beforeAll(async () => {
    await targets.checkAll();
    await images.ensure(kind, () => undefined, new AbortController().signal);
    const { runId } = await runs.deploy({ recipe: kind, name, settings: { offlineThreshold: 11 } });
    expect(await runs.waitUntilSettled(runId)).toMatchObject({ state: 'done' });
    labs.watchEvents(name, (more) => events.push(...more));
    unwatch = labs.watch(
      name,
      (view) => (latest = view),
      () => {},
    );
  }, 300_000);

  afterAll(async () => {
    unwatch();
    await runs.waitUntilSettled((await runs.destroy(name)).runId);
    // Lets the engine respond to the run's last requests before its connection is closed.
    await labs.listSummaries();
    labs.close();
    await targets.close();
  });

  // Undo all faults, so that a failed test does not make the next one fail.
  afterEach(async () => {
    for (const found of (await engine.list(name)).nodes) {
      const { id, state } = found;
      for (const [network, address] of getLabelledAddresses(found))
        if (listDetachedAddresses(found).includes(address)) await engine.nodes.connect(id, network, address);
      if (state === 'paused') await engine.nodes.unpause(id);
      if (state === 'stopped') await engine.nodes.start(id);
      await engine.exec(id, ['sv', 'up', service], { timeoutMs: 5000 });
      await engine.exec(id, ['pkill', '-CONT', '-x', daemonProcessName], { timeoutMs: 5000 });
    }
  });

  const seen = (unmet: (view: LabView) => string | null, timeout = 60_000) =>
    labs.waitFor(name, unmet, { timeoutMs: timeout, signal: new AbortController().signal });
  const view = () => latest ?? expect.fail('no view yet');
  const database = (labView = view()) => labView.databases[0] ?? expect.fail('no database');
  const node = (nodeName: string) => view().nodes.find((one) => one.name === nodeName) ?? expect.fail(`no ${nodeName}`);
  const currentLeader = () => getQuorum(database()).leader ?? expect.fail('no leader');
  return {
    name,
    engine,
    recipes,
    labs,
    runs,
    events,
    seen,
    view,
    database,
    node,
    currentLeader,
    healthy: () =>
      seen((labView) => {
        const { state, answering, disagreement } = getQuorum(database(labView));
        if (state !== 'quorum' || answering !== 3 || disagreement !== null) return `${state}, ${answering} respond`;
        const leaderless = database(labView).replicas.filter((one) => one.leader === null);
        if (leaderless.length > 0) return `${leaderless.map((one) => one.node).join()} knows no leader`;
        const offline = labView.members.filter(({ status, answers }) => status !== 'Online' || !answers);
        return offline.length > 0 ? `${offline.map((one) => one.name).join()} not Online` : null;
      }, 90_000),
    replica: (nodeName, labView) =>
      database(labView).replicas.find((one) => one.node === nodeName) ?? expect.fail(`no replica on ${nodeName}`),
    member: (nodeName) => view().members.find((one) => one.name === nodeName) ?? expect.fail(`no member ${nodeName}`),
    aFollower: () => ['node-1', 'node-2', 'node-3'].find((one) => one !== currentLeader()) ?? '',
    inNode: (nodeName, ...command) => engine.exec(node(nodeName).id, command, { timeoutMs: 60_000 }),
  };
}
