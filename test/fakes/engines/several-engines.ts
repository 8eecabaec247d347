import { FakeEngine } from './fake-engine.ts';
import type { DetectedEngine } from '../../../electron/engines/target.ts';

const { signal } = new AbortController();

/**
 * Creates a fake engine that has the image `i`, for tests with several engines.
 * @param name the prefix of its ids, and the name of its CLI
 */
export function runningEngine(name: string): FakeEngine {
  const engine = new FakeEngine({ cli: name }, Date.now, name);
  engine.imageTags.add('i');
  return engine;
}

/**
 * Returns the result that engine detection would give for this engine. It includes the engine only if that is ready.
 * @param others the other engines that detection found
 */
export async function detectFakeEngine(
  engine: FakeEngine,
  name: string,
  others: readonly DetectedEngine[] = [],
): Promise<DetectedEngine> {
  const health = await engine.health();
  const isReady = health.state === 'ready';
  return {
    health,
    engine: isReady ? engine : null,
    close: () => Promise.resolve(),
    ...(isReady
      ? {
          target: { name, title: name },
          identity: name,
          redetect: () => detectFakeEngine(engine, name),
          otherEngines: others,
        }
      : {}),
  };
}

/** Creates a lab with one network and one running node, and returns the node's id. */
export async function createSingleNodeLab(engine: FakeEngine, lab: string): Promise<string> {
  const common = { lab, labels: {} };
  const subnet = `10.9.${(await engine.networks.listSubnets()).length}.0/24`;
  await engine.networks.create({ ...common, name: `${lab}-mgmt`, role: 'mgmt', subnet, internal: false }, signal);
  const limits = { needs: [], memoryMiB: 128, pids: 64, environment: {} };
  const node = { ...common, ...limits, name: `${lab}-node-1`, node: 'node-1', image: 'i', networks: [] };
  const id = await engine.nodes.create(node, signal);
  await engine.nodes.start(id);
  return id;
}
