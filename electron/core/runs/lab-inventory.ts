import type { Receipt } from '../../../shared/model/run.ts';
import type { Engine } from '../../engines/engine.ts';
import type { Found } from '../../engines/found.ts';
import type { ExecutionRecord } from '../steps/execution-record.ts';

type Item = Receipt['removed'][number];

/** Everything with a lab's label in the engine. */
export interface Inventory {
  readonly found: Found;
  /** Names. */
  readonly volumes: readonly string[];
  /** Names. */
  readonly snapshots: readonly string[];
  /** Full names. */
  readonly sidecars: readonly string[];
}

export async function takeInventory(engine: Engine, lab: string): Promise<Inventory> {
  const [found, volumes, snapshots, sidecars] = await Promise.all([
    engine.list(lab),
    engine.volumes.list(lab),
    engine.snapshots.list(lab),
    engine.sidecars.list(lab),
  ]);
  return { found, volumes, snapshots: snapshots.map(({ name }) => name), sidecars };
}

/** What was removed between two inventories, and what remains, with the reason from the run's record. */
export function compare(
  before: Inventory,
  after: Inventory,
  record: ExecutionRecord | null,
): Pick<Receipt, 'removed' | 'remained'> {
  const remaining = new Map(itemsOf(after).map((item) => [key(item), item]));
  return {
    removed: itemsOf(before).filter((item) => !remaining.has(key(item))),
    remained: [...remaining.values()].map((item) => ({ ...item, why: reason(item, record) })),
  };
}

function itemsOf({ found, volumes, snapshots, sidecars }: Inventory): readonly Item[] {
  return [
    ...found.nodes.map(({ name }) => ({ kind: 'container' as const, name })),
    ...sidecars.map((name) => ({ kind: 'container' as const, name })),
    ...found.networks.map(({ name }) => ({ kind: 'network' as const, name })),
    ...volumes.map((name) => ({ kind: 'volume' as const, name })),
    ...snapshots.map((name) => ({ kind: 'snapshot' as const, name })),
  ];
}

const key = ({ kind, name }: Item) => `${kind} ${name}`;

function reason({ name }: Item, record: ExecutionRecord | null): string {
  const commands = record?.steps.flatMap((step) => step.commands) ?? [];
  const failed = commands.find(({ state, line }) => state === 'failed' && line.split(' ').includes(name));
  return failed === undefined ? 'it was not removed' : failed.output.trim();
}
