import { LabError, toWireError } from '../../../../shared/errors.ts';
import { formatRollbackAdvice, setAsidePrefix } from '../../../../shared/model/snapshot.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import type { Engine } from '../../../engines/engine.ts';
import { fetchLabId, isOfEarlierLab } from '../../../engines/lab-id.ts';
import { findUnsupportedFeature } from '../../../engines/unsupported-features.ts';
import { findFreeName } from '../../../lib/names.ts';
import { thisProcess } from '../../../lib/process-liveness.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';
import { readRequestOrGuess } from '../../labs/lab-view.ts';
import type { Step } from '../../steps/step.ts';
import type { RunsDeps } from '../deps.ts';
import { readLab } from '../read-lab.ts';
import { continuePlan } from '../continue-plan.ts';
import type { ConductedRun, RunPlan } from '../run-plan.ts';
import { findSetAsideSnapshot, parseSnapshotRecord, readSavedLabId, type SnapshotRecord } from './record.ts';
import { planRestore } from './restore.ts';
import { cleanUpInterruptedSnapshots, isSnapshotComplete, resumeSavedNodes } from './snapshot-store.ts';
import { buildSnapshotRecord, refuseUnpersistedWrites, saveTimeoutMs } from './take.ts';

// `deploy --replace` keeps the old lab until the new one works. The new lab needs the names of the old one's
// containers, so the old lab is *set aside*: it is saved as a snapshot with the flag `isSetAside`, and then destroyed
// without its snapshots. They all go when the new lab is complete. After a kill, `quorate finish` completes the new lab
// if there is one, since clients may have written to it, and otherwise brings the old one back.

/**
 * Plans the run that saves a lab before it is replaced. The nodes stay paused, so no write can follow the snapshot.
 * @param preparations steps for the new lab that can fail while the old one is still untouched
 * @throws LabError 'input/*' if the lab cannot be saved with all its data
 */
export async function planSetAside(deps: RunsDeps, lab: string, preparations: readonly Step[]): Promise<RunPlan> {
  const { engine } = deps;
  await cleanUpInterruptedSnapshots(engine, lab);
  const takenNames = (await engine.snapshots.list(lab)).map(({ name }) => name);
  const snapshot = { lab, name: findFreeName(setAsidePrefix, takenNames) };
  const record = await buildRecord(deps, lab);
  const { nodes } = await engine.list(lab);
  const runningIds = nodes.filter(({ state }) => state === 'running').map(({ id }) => id);
  // Without a way to pause, a kill holds the writes as well. What a server has written to its files outlives it.
  const canPause = findUnsupportedFeature(engine, ['pause']) === undefined;
  const heldIds: string[] = [];
  const hold = async (id: string) => {
    await (canPause ? engine.nodes.pause(id) : engine.nodes.kill(id));
    heldIds.push(id);
  };
  const saveStep: Step = {
    kind: 'work',
    id: 'save',
    title: `Keep ${lab} as the snapshot ${snapshot.name}, until the new lab works`,
    timeout: saveTimeoutMs,
    commandLines: [],
    run: async ({ signal }) => {
      await engine.snapshots.begin(snapshot, JSON.stringify({ ...record, taker: thisProcess(), isSetAside: true }));
      await engine.snapshots.markOperation(snapshot, 'take');
      await waitForAll(runningIds.map(hold));
      await waitForAll(nodes.map(({ id }) => engine.snapshots.save(id, snapshot, signal)));
      // From here on, a killed replacement may leave half of the old lab, which `finish` must restore.
      await engine.snapshots.markOperation(snapshot, null);
      await engine.snapshots.markOperation(snapshot, 'restore');
    },
    undo: async () => {
      await engine.snapshots.markOperation(snapshot, null);
      await waitForAll(heldIds.splice(0).map((id) => (canPause ? engine.nodes.unpause(id) : engine.nodes.start(id))));
      await engine.snapshots.remove(snapshot);
    },
  };
  return {
    kind: 'take-snapshot',
    lab,
    title: `Set ${lab} aside`,
    snapshot: snapshot.name,
    steps: [...preparations, saveStep],
    replan: () => Promise.resolve(null),
    closeTerminals: () => 0,
  };
}

async function buildRecord(deps: RunsDeps, lab: string): Promise<SnapshotRecord> {
  const resources = await deps.labs.requireResources(lab);
  // A lab without nodes can lack networks too, and has nothing to save. Its record still holds the name.
  if (resources.nodes.length === 0) {
    const settled = { leading: [], answering: {}, members: {} };
    const request = readRequestOrGuess(lab, resources);
    return { version: 1, takenAt: Date.now(), request, networks: [], nodes: [], settled };
  }
  const destroyFirst = `destroy it first, in its menu or with \`quorate destroy ${lab}\``;
  const labState = await readLab(deps, lab).catch((cause: unknown) => {
    const { code, message } = toWireError(cause);
    const fix = `To delete it for good: ${destroyFirst}`;
    throw new LabError(code, `${lab} cannot be kept until the new lab works. ${message}`, { fix, cause });
  });
  await refuseUnpersistedWrites(deps, labState, destroyFirst);
  return buildSnapshotRecord(labState, Date.now());
}

/**
 * Continues the plan of a deploy, or of its rest, with the removal of the snapshots of the lab that it replaces.
 * @param oldEngine has those snapshots
 */
export function withOldLabRemoval(
  { engine }: RunsDeps,
  plan: RunPlan,
  oldEngine: Pick<Engine, 'snapshots'> = engine,
  onRemoved?: () => Promise<void> | undefined,
): RunPlan {
  const { lab } = plan;
  const removeOldLab = async () => {
    const labId = await fetchLabId(engine, lab);
    const old = (await oldEngine.snapshots.list(lab)).filter(({ record }) =>
      isOfEarlierLab(readSavedLabId(parseSnapshotRecord(record)), labId),
    );
    // The snapshot that marks the replacement goes last, so that `finish` still finds it after a kill.
    const last = findSetAsideSnapshot(old);
    if (last === undefined) return;
    for (const snapshot of [...old.filter((one) => one !== last), last]) await oldEngine.snapshots.remove(snapshot);
    await onRemoved?.();
  };
  const run = () =>
    removeOldLab().catch((cause: unknown) => {
      const message = `The new ${lab} works, but the old one could not be deleted: ${toWireError(cause).message}`;
      throw new LabError('engine/refused', message, { reason: 'old-lab-remains', cause });
    });
  const title = 'Delete the old lab and its snapshots';
  return withCleanUp(plan, title, run);
}

/** Continues a plan with a last step that cannot be cancelled, and whose failure undoes nothing. */
function withCleanUp(plan: RunPlan, title: string, run: () => Promise<void>): RunPlan {
  const step: Step = { kind: 'work', id: 'clean-up', title, timeout: 300_000, commandLines: [], run };
  const conductedRun: ConductedRun = {
    conduct: (conductor) => conductor.runUncancellable([step]),
    isRolledBack: () => false,
    recoveryAdvice: `\`quorate finish ${plan.lab}\` does the rest.`,
  };
  return continuePlan(plan, async () => ({ conductedRun }));
}

/**
 * Extends what `quorate finish` does to an interrupted or failed replacement.
 * @param planFinish plans what `finish` does otherwise
 */
export async function planRestOfReplacement(
  deps: RunsDeps,
  lab: string,
  planFinish: () => Promise<RunPlan>,
): Promise<RunPlan> {
  const { engine } = deps;
  const snapshot = findSetAsideSnapshot(await engine.snapshots.list(lab));
  if (snapshot === undefined) return planFinish();
  const record = parseSnapshotRecord(snapshot.record);
  const labId = await fetchLabId(engine, lab);
  const { nodes } = await engine.list(lab);
  const isGone = labId === null && nodes.length === 0;
  const isInterrupted = snapshot.operationInProgress !== null;
  if (!isGone && !isInterrupted && isOfEarlierLab(readSavedLabId(record), labId))
    return withOldLabRemoval(deps, withRollbackAdvice(await planFinish(), snapshot.name));
  // An incomplete snapshot is removed like any other.
  if (record === null || !isSnapshotComplete(snapshot) || !(isGone || isInterrupted)) return planFinish();
  const thenRemoveSnapshot = (plan: RunPlan) =>
    withCleanUp(plan, `Remove the snapshot ${snapshot.name}`, () => engine.snapshots.remove(snapshot));
  if (!isGone && nodes.length >= record.nodes.length) {
    // The old lab is whole, so it only has to go on, unless it is already being restored.
    if ((await deps.openChanges?.readStored(lab))?.rest.do !== 'restore-snapshot') {
      await resumeSavedNodes(engine, snapshot);
      await engine.snapshots.markOperation(snapshot, null);
    }
    return thenRemoveSnapshot({ ...(await planFinish()), snapshot: snapshot.name });
  }
  // A part of the old lab is gone. If the user has resumed the rest, it may have new writes, so the user decides.
  if (nodes.some(({ state }) => state === 'running')) return planFinish();
  const restore = await planRestore(deps, lab, snapshot.name);
  const steps = record.nodes.length === 0 ? [] : restore.steps;
  return thenRemoveSnapshot({ ...restore, steps, title: `Bring the old ${lab} back` });
}

/** Returns a warning if a new lab stands in place of an old one that is still kept, and that `finish` would delete. */
export async function findReplacementWarning(
  engine: Pick<Engine, 'snapshots' | 'networks'>,
  lab: string,
): Promise<Warning | null> {
  const snapshot = findSetAsideSnapshot(await engine.snapshots.list(lab, { skipsSavedNodes: true }));
  if (snapshot === undefined || snapshot.operationInProgress !== null) return null;
  if (!isOfEarlierLab(readSavedLabId(parseSnapshotRecord(snapshot.record)), await fetchLabId(engine, lab))) return null;
  const rollbackAdvice = formatRollbackAdvice(lab, snapshot.name);
  return {
    code: 'change/replacing',
    message: `The replacement of ${lab} has not run to its end. Finishing it deletes the old lab and its snapshots.`,
    ...advise(lab, `${rollbackAdvice} To keep the new one`, { do: 'finish' }),
  };
}

/** Says how to restore the old lab if the new one cannot be finished, e.g. because of a wrong parameter. */
function withRollbackAdvice(plan: RunPlan, snapshot: string): RunPlan {
  const { lab, planNext } = plan;
  const rollbackAdvice = formatRollbackAdvice(lab, snapshot);
  return {
    ...plan,
    getFailureAdvice: async () => [await plan.getFailureAdvice?.(), rollbackAdvice].filter(Boolean).join(' '),
    ...(planNext && { planNext: async () => withRollbackAdvice(await planNext(), snapshot) }),
  };
}
