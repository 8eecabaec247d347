import { LabError } from '../../../../shared/errors.ts';
import { quoted } from '../../../../shared/verdict/remedy.ts';
import type { SnapshotId } from '../../../engines/found.ts';
import { label } from '../../../engines/labels.ts';
import type { Step } from '../../steps/step.ts';
import type { RunsDeps } from '../deps.ts';
import type { LabWithRecipe } from '../read-lab.ts';
import { parseRecord, type SnapshotRecord } from './record.ts';
import { isComplete } from './snapshot-store.ts';
import { linesOf, recordOf } from './take.ts';

// A new node needs the name and the addresses of the one that it replaces, so the old disk is kept as a snapshot of
// that one node.

/** Milliseconds to copy a disk, which can hold instances and images. */
const timeout = 900_000;

/**
 * The steps in front of removing the container of a node that is replaced. None if it has never run, or its host is
 * lost.
 */
export function keepDiskSteps({ engine }: RunsDeps, lab: LabWithRecipe, node: string): readonly Step[] {
  const old = lab.found.nodes.find((one) => one.node === node);
  if (old === undefined || !['running', 'paused', 'stopped'].includes(old.state)) return [];
  // A second attempt replaces another container, and must not overwrite the first disk.
  const snapshot = { lab: lab.request.name, name: `old-${node}-${Math.round(old.createdAt / 1000).toString(36)}` };
  const { nodes, ...whole } = recordOf(lab, Date.now());
  const own = nodes
    .filter(({ spec }) => spec.node === node)
    .map(({ spec }) => ({ spec, state: 'stopped' as const, cut: [] }));
  const record: SnapshotRecord = { ...whole, version: 2, replaced: node, nodes: own };
  const stopped = { ...lab, found: { ...lab.found, nodes: [{ ...old, state: 'stopped' as const }] } };
  const kill: Step = {
    kind: 'node',
    id: 'kill-old',
    title: `Turn off ${node}`,
    timeout: 60_000,
    node,
    action: 'kill',
    addresses: [],
  };
  return [
    ...(old.state === 'stopped' ? [] : [kill]),
    {
      kind: 'work',
      id: 'keep-disk',
      title: `Keep the disk of ${node} until the new node works`,
      timeout,
      lines: linesOf(stopped, snapshot.name, engine.traits.lines).map((line) => ({ on: 'engine', line })),
      run: async ({ signal }) => {
        await engine.snapshots.remove(snapshot);
        await engine.snapshots.begin(snapshot, JSON.stringify(record));
        // Tells a destroy that the engine may still be saving for a killed process.
        await engine.snapshots.note(snapshot, 'take');
        try {
          await engine.snapshots.save(old.id, snapshot, signal);
        } finally {
          await engine.snapshots.note(snapshot, null);
        }
      },
    },
  ];
}

/**
 * Removes the old disks and the record of a replacement, once the new node works.
 * @param only by default all nodes of the lab
 */
export async function endReplacements({ engine, openChanges }: RunsDeps, lab: string, only?: string): Promise<void> {
  const found = await engine.list(lab);
  const works = (name?: string) => found.nodes.some(({ node }) => node === name && node === (only ?? node));
  for (const snapshot of await engine.snapshots.list(lab, { onlyRecords: true }))
    if (works(parseRecord(snapshot.record)?.replaced)) await engine.snapshots.remove(snapshot);
  const open = await openChanges?.stored(lab);
  if (open?.rest.do === 'replace-member' && works(open.rest.node)) await openChanges?.forget(lab);
}

/** See `RunPlan.advice`. */
export async function replacementAdvice({ engine }: RunsDeps, lab: string, node: string): Promise<string | null> {
  const kept = (await engine.snapshots.list(lab)).filter(
    (one) => parseRecord(one.record)?.replaced === node && isComplete(one),
  );
  const [oldest] = kept.map(({ name }) => name).toSorted();
  if (oldest === undefined) return null;
  return `The old disk of ${node} is kept as the snapshot ${oldest}. Once the cause is repaired, ${quoted(lab, { do: 'finish' })} completes the replacement.`;
}

/**
 * Restores only the replaced node. It stays stopped, so that its start passes the guard.
 * @throws LabError 'input/invalid' while the lab has a node of that name, which may have a vote
 */
export async function restoreDiskSteps(
  { engine, openChanges }: RunsDeps,
  { lab, name }: SnapshotId,
  { replaced: node = '', nodes, networks }: SnapshotRecord,
): Promise<readonly Step[]> {
  if ((await engine.list(lab)).nodes.some((one) => one.node === node))
    throw new LabError(
      'input/invalid',
      `The snapshot ${name} only has the old ${node}, and ${lab} has a node of that name.`,
      {
        field: 'name',
        fix: `Remove that first: ${quoted(lab, { do: 'remove-member', node })}`,
      },
    );
  return [
    {
      kind: 'work',
      id: 'abandon',
      title: 'Abandon the replacement',
      timeout: 30_000,
      lines: [],
      run: async () => {
        const open = await openChanges?.stored(lab);
        if (open?.rest.do === 'replace-member' && open.rest.node === node) await openChanges?.forget(lab);
      },
    },
    { kind: 'networks', id: 'networks', title: 'Create the networks', timeout: 60_000, networks },
    {
      kind: 'nodes',
      id: 'nodes',
      title: `Create ${node} from its old disk, without starting it`,
      timeout,
      nodes: nodes.map(({ spec }) => ({ ...spec, snapshot: name, labels: { ...spec.labels, [label.idle]: 'yes' } })),
    },
  ];
}
