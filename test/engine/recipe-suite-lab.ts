import { join } from 'node:path';
import { detectEngine } from '../../electron/engines/discovery/detect.ts';
import type { Engine } from '../../electron/engines/engine.ts';
import type { ExecResult } from '../../electron/engines/node-access.ts';
import { thisHost } from '../../electron/lib/host.ts';
import { Images } from '../../electron/engines/images/images.ts';
import { Labs } from '../../electron/core/labs/labs.ts';
import { everyNeedAllowed } from '../../electron/core/runs/need-consents.ts';
import { recipes as all } from '../../electron/products/index.ts';
import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import type { Runs } from '../../electron/core/runs/runs.ts';
import type { RunView } from '../../shared/model/run.ts';
import { pendingTunnelChecks, expectTunnels, watchNodeReturns } from './tunnels.ts';
import type { Trials } from '../../electron/features/trials/trials.ts';
import { runsWithTrials } from '../fakes/trials/backend.ts';

const resources = join(import.meta.dirname, '..', '..', 'resources', 'images');

/**
 * A Quorate backend on this machine's engine, which tests call directly to operate one lab. After a test that brought a
 * node back, the lab's tunnels are checked.
 */
export interface OpenLab {
  readonly name: string;
  readonly engine: Engine;
  readonly labs: Labs;
  readonly images: Images;
  readonly runs: Runs;
  readonly trials: Trials;
  /** Waits for a run to succeed, and returns it. @throws with the run's error if it does not succeed */
  done(started: Promise<{ readonly runId: string }>): Promise<RunView>;
  nodes(): Promise<readonly string[]>;
  exec(node: string, ...command: string[]): Promise<ExecResult>;
  /** Prints the end of each node's log, if there is one, to show why a run failed. */
  printLogs(): Promise<void>;
  /** Removes what is left of the lab, and disconnects from the engine. */
  close(): Promise<void>;
}

/**
 * Creates a backend for one lab, and makes sure that its node image exists. It does not deploy the lab.
 * @param recipes replace the built-in ones, e.g. with shorter timeouts
 * @param log a file in each node whose end is printed when a run fails
 */
export async function openLab(
  name: string,
  image: string,
  recipes: ReadonlyMap<string, Recipe> = all,
  log?: string,
): Promise<OpenLab> {
  const detected = await detectEngine(thisHost());
  if (detected.engine === null) throw new Error(`No engine: ${detected.health.message}`);
  const engine = watchNodeReturns(detected.engine, () => void pendingTunnelChecks.set(name, checkTunnels));
  const images = new Images({ engine, imagesFolder: resources });
  const labs = new Labs({ engine, recipes });
  const getEngine = () => Promise.resolve(engine);
  const alternatives = () => Promise.resolve({ respondingEngines: [], dockerFix: null });
  const { runs, trials } = runsWithTrials({
    engine: { ...engine, getByTarget: getEngine, getForLab: getEngine, findAlternatives: alternatives },
    labs,
    images,
    recipes,
    needConsents: everyNeedAllowed,
    closeTerminals: () => 0,
  });
  await images.ensure(image, () => undefined, new AbortController().signal);
  const exec: OpenLab['exec'] = async (node, ...command) => {
    const id = (await labs.requireResources(name)).nodes.find((one) => one.node === node)?.id ?? '';
    return engine.exec(id, command, { timeoutMs: 60_000 });
  };
  async function checkTunnels(): Promise<void> {
    const { nodes, networks } = await engine.list(name);
    // Inspecting can take seconds, so only labs that can have tunnels are inspected.
    if (nodes.length > 1 && networks.some((network) => network.name === `${name}-underlay`))
      await expectTunnels(await labs.inspect(name, { timeoutMs: 60_000 }), exec);
  }
  const printLogs = async () => {
    if (log === undefined) return;
    for (const { id, node, state } of (await engine.list(name)).nodes) {
      if (state !== 'running') console.error(`${node}: ${state}`);
      else console.error(`${node}: ${(await engine.exec(id, ['tail', '-n', '40', log], { timeoutMs: 5000 })).stdout}`);
    }
  };
  return {
    name,
    engine,
    labs,
    images,
    runs,
    trials,
    printLogs,
    done: async (started) => {
      const run = await runs.waitUntilSettled((await started).runId);
      if (run.state !== 'done') await printLogs();
      if (run.state !== 'done') throw new Error(`${run.title} ${run.state}: ${JSON.stringify(run.error)}`);
      return run;
    },
    nodes: async () => (await labs.requireResources(name)).nodes.map(({ node }) => node),
    exec,
    close: async () => {
      pendingTunnelChecks.delete(name);
      const { nodes, networks } = await engine.list(name);
      for (const { id } of nodes) await engine.nodes.remove(id);
      for (const volume of await engine.volumes.list(name)) await engine.volumes.remove(volume);
      for (const network of networks) await engine.networks.remove(network.name);
      labs.close();
      await detected.close();
    },
  };
}
