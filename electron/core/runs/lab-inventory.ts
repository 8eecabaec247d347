import type { RemovalReceipt } from '../../../shared/model/run.ts';
import type { Engine } from '../../engines/engine.ts';
import type { FoundNetwork, FoundResources } from '../../engines/found-resources.ts';
import type { ExecutionRecord } from '../steps/execution-record.ts';

type EngineObject = RemovalReceipt['removed'][number];

/** All objects in the engine that carry a lab's label. */
export interface LabInventory {
  readonly nodesAndNetworks: FoundResources;
  /** The names of the lab's volumes. */
  readonly volumes: readonly string[];
  /** The names of the lab's snapshots. */
  readonly snapshots: readonly string[];
  /** The full container names of the lab's sidecars. */
  readonly sidecars: readonly string[];
}

/** Lists the nodes, networks, volumes, snapshots and sidecars that the engine has for a lab. */
export async function takeInventory(engine: Engine, lab: string): Promise<LabInventory> {
  const [found, volumes, snapshots, sidecars] = await Promise.all([
    engine.list(lab),
    engine.volumes.list(lab),
    engine.snapshots.list(lab),
    engine.sidecars.list(lab),
  ]);
  return { nodesAndNetworks: found, volumes, snapshots: snapshots.map(({ name }) => name), sidecars };
}

/**
 * Compares the inventories from before and after the removal of a lab, to tell the user what was removed and what
 * remains. Each remaining object gets a reason from the run's record.
 */
export function compareInventories(
  before: LabInventory,
  after: LabInventory,
  record: ExecutionRecord | null,
  leftoverNetworks: readonly FoundNetwork[] = [],
): Pick<RemovalReceipt, 'removed' | 'remained'> {
  const remained = [
    ...listObjects(after).map((object) => ({ ...object, why: explainWhyRemaining(object, record) })),
    ...leftoverNetworks
      .filter(({ id }) => before.nodesAndNetworks.networks.some((network) => network.id === id))
      .map(({ name, subnet }) => ({ kind: 'network', name, why: explainLeftover(subnet) }) as const),
  ];
  const remainingKeys = new Set(remained.map(getObjectKey));
  return { removed: listObjects(before).filter((object) => !remainingKeys.has(getObjectKey(object))), remained };
}

function listObjects({ nodesAndNetworks, volumes, snapshots, sidecars }: LabInventory): readonly EngineObject[] {
  return [
    ...nodesAndNetworks.nodes.map(({ name }) => ({ kind: 'container' as const, name })),
    ...sidecars.map((name) => ({ kind: 'container' as const, name })),
    ...nodesAndNetworks.networks.map(({ name }) => ({ kind: 'network' as const, name })),
    ...volumes.map((name) => ({ kind: 'volume' as const, name })),
    ...snapshots.map((name) => ({ kind: 'snapshot' as const, name })),
  ];
}

const explainLeftover = (subnet: string): string =>
  `it is empty, but Docker has miscounted its containers. It keeps ${subnet} until Docker restarts, and Quorate then removes it.`;

const getObjectKey = ({ kind, name }: EngineObject) => `${kind} ${name}`;

/** Returns the output of the failed command that names this object, or a generic reason if there is none. */
function explainWhyRemaining({ name }: EngineObject, record: ExecutionRecord | null): string {
  const commands = record?.steps.flatMap((step) => step.commands) ?? [];
  const failedCommand = commands.find(({ state, line }) => state === 'failed' && line.split(' ').includes(name));
  return failedCommand === undefined ? 'it was not removed' : failedCommand.output.trim();
}
