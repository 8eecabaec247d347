import { compareNames } from '../../../../shared/text/name-order.ts';
import { sumDiskBytes } from '../../../../shared/text/disk-size.ts';
import { LabError, suggestValue } from '../../../../shared/errors.ts';
import type { Snapshot } from '../../../../shared/model/snapshot.ts';
import type { Engine, Engines } from '../../../engines/engine.ts';
import type { FoundSnapshot } from '../../../engines/found-resources.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import { findFreeName, suggestName, describeInvalidName } from '../../../lib/names.ts';
import { isProofSnapshot } from './proof-snapshots.ts';
import { parseSnapshotRecord } from './record.ts';
import { findLabRecipe, type Catalogue } from '../../recipes/catalogue.ts';

type SnapshotEngine = Pick<Engines, 'snapshots'>;

/** Lists the snapshots of one lab or of all labs, newest first. */
export async function listLabSnapshots(
  engine: SnapshotEngine,
  recipes: Catalogue,
  lab?: string,
): Promise<readonly Snapshot[]> {
  const found = await engine.snapshots.list(lab, { measuresVolumes: true });
  return found
    .map((snapshot) => toSnapshot(snapshot, recipes))
    .toSorted((a, b) => b.takenAt - a.takenAt || compareNames(a.name, b.name));
}

/**
 * Converts a snapshot in the engine to the form that users see. The snapshot's record describes the lab at the time. If
 * the record is unreadable, the fields that come from it are empty.
 */
function toSnapshot(found: FoundSnapshot, recipes: Catalogue): Snapshot {
  const record = parseSnapshotRecord(found.record);
  const recipe = record?.request.recipe ?? '';
  const labRecipe = record === null ? null : findLabRecipe(recipes, record.request, record);
  return {
    lab: found.lab,
    name: found.name,
    takenAt: record?.takenAt ?? 0,
    recipe,
    recipeTitle: labRecipe?.info.title ?? recipe,
    nodes: (record?.nodes ?? []).map(({ spec, state, cut }) => ({ name: spec.node, state, cut: cut.length > 0 })),
    bytes: sumDiskBytes(
      found.savedNodes.map(({ bytes, hasUnmeasuredVolumes }) => ({ bytes: hasUnmeasuredVolumes ? null : bytes })),
    ),
    complete: isSnapshotComplete(found),
    ...(found.operationInProgress === 'restore' ? { restoring: true } : {}),
    ...(isProofSnapshot(found) ? { proof: true } : {}),
  };
}

/** Whether the snapshot contains all its nodes. It does not if taking it was interrupted. */
export function isSnapshotComplete({ record, savedNodes }: FoundSnapshot): boolean {
  const nodes = parseSnapshotRecord(record)?.nodes;
  return nodes !== undefined && nodes.every(({ spec }) => savedNodes.some(({ node }) => node === spec.node));
}

/**
 * Returns a lab's snapshot by name.
 * @throws LabError 'input/unknown', with the names of the existing snapshots in the fix
 */
export async function findSnapshot(engine: SnapshotEngine, lab: string, name: string): Promise<FoundSnapshot> {
  const snapshots = await engine.snapshots.list(lab);
  const found = snapshots.find((snapshot) => snapshot.name === name);
  if (found !== undefined) return found;
  const names = snapshots.map((snapshot) => snapshot.name);
  const suggestion = didYouMean(name, names);
  const existingNamesHint = names.length === 0 ? `${lab} has no snapshots.` : `Its snapshots are ${names.join(', ')}.`;
  throw new LabError('input/unknown', `${lab} has no snapshot named ${name}.`, {
    field: 'name',
    fix: suggestion === null ? existingNamesHint : `Did you mean ${suggestion}?`,
  });
}

/**
 * Chooses the name of a new snapshot: the requested one after validating it, otherwise the next free one.
 * @throws LabError 'input/invalid' | 'input/taken'
 */
export async function chooseSnapshotName(engine: SnapshotEngine, lab: string, requestedName?: string): Promise<string> {
  const existingNames = (await engine.snapshots.list(lab)).map(({ name }) => name);
  if (requestedName === undefined) return findFreeName('snapshot', existingNames);
  const invalidNameReason = describeInvalidName(requestedName);
  if (invalidNameReason !== null) {
    const suggestion = suggestName(requestedName);
    throw new LabError('input/invalid', `"${requestedName}" cannot be the name of a snapshot: ${invalidNameReason}.`, {
      field: 'name',
      ...(suggestion === null ? {} : suggestValue(suggestion)),
    });
  }
  if (existingNames.includes(requestedName))
    throw new LabError('input/taken', `${lab} already has a snapshot named ${requestedName}.`, {
      field: 'name',
      fix: `Choose another name, or remove it first: \`quorate snapshot remove ${lab} ${requestedName}\``,
    });
  return requestedName;
}

/**
 * Clears the marker of an interrupted restore. Call it when the user changes the lab. Otherwise, a later
 * `quorate finish` would repeat the restore and discard that change.
 */
export async function clearRestoreMarker(engine: Pick<Engine, 'snapshots'>, lab: string): Promise<void> {
  for (const snapshot of await engine.snapshots.list(lab))
    if (snapshot.operationInProgress === 'restore') await engine.snapshots.markOperation(snapshot, null);
}

/** Resumes the nodes that were paused to take a snapshot. */
export async function resumeSavedNodes(engine: Pick<Engine, 'list' | 'nodes'>, snapshot: FoundSnapshot): Promise<void> {
  const recordedNodes = parseSnapshotRecord(snapshot.record)?.nodes ?? [];
  const formerlyRunningNodes = recordedNodes.filter(({ state }) => state === 'running').map(({ spec }) => spec.node);
  const nodesToResume = (await engine.list(snapshot.lab)).nodes.filter(
    ({ node, state }) => state === 'paused' && formerlyRunningNodes.includes(node),
  );
  await waitForAll(nodesToResume.map(({ id }) => engine.nodes.unpause(id)));
}

/**
 * Cleans up after a backend that was killed while taking a snapshot: resumes the nodes that it had paused, and removes
 * incomplete snapshots.
 */
export async function cleanUpInterruptedSnapshots(
  engine: Pick<Engine, 'snapshots' | 'list' | 'nodes'>,
  lab: string,
): Promise<void> {
  for (const snapshot of await engine.snapshots.list(lab)) {
    if (snapshot.operationInProgress === 'take') {
      await resumeSavedNodes(engine, snapshot);
      await engine.snapshots.markOperation(snapshot, null);
    }
    if (!isSnapshotComplete(snapshot)) await engine.snapshots.remove(snapshot);
  }
}
