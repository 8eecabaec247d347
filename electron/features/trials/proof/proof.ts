import { randomBytes } from 'node:crypto';
import { toWireError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import {
  findWorstJudgement,
  type ProofParameters,
  type ProofPreview,
  type ProofView,
  type SkippedNode,
} from '../../../../shared/model/proof.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';
import { formatTrialCells } from '../../../../shared/text/proof-text.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import type { SnapshotId } from '../../../engines/found-resources.ts';
import { thisProcess } from '../../../lib/process-liveness.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import { planInspectTimeoutMs } from '../../../core/runs/read-lab.ts';
import type { RunPlan } from '../../../core/runs/run-plan.ts';
import { refuseDuringProof } from '../../../core/runs/snapshots/proof-snapshots.ts';
import { buildRemoveProofSnapshotStep, planRestoreUntilNodesRun } from '../../../core/runs/snapshots/restore.ts';
import { buildTakeSnapshotStep } from '../../../core/runs/snapshots/take.ts';
import type { StepTaskContext } from '../../../core/steps/step.ts';
import { ConditionWaiter } from '../condition-waiter.ts';
import { getIdleHeadline, waitForStableHeadline } from '../checks/prediction.ts';
import { buildFaultGuardSteps } from '../faults/guard.ts';
import { createTrialRecord, type OpenTrials } from '../open-trials.ts';
import { readChangedTimers } from '../read-timers.ts';
import type { Results } from '../results.ts';
import { runTrial, buildTrialRunPlan, type TrialConductor } from '../run-trial.ts';
import { workStep, type TrialStage } from '../trial-stage.ts';
import { listServingNodes, findWrittenDatabase, type TrialLab } from '../trial-lab.ts';
import { Trial } from '../trial.ts';
import {
  listLabDifferences,
  describeIncompleteRecovery,
  describeRemainingOutage,
  type ObservedLabState,
} from './differences.ts';
import { findStoppedOrPausedDaemons } from './held-daemons.ts';
import { KillMeasurement } from './kill-measurement.ts';
import { buildProofConsent, previewProof, readLabWithWarnings } from './preview.ts';
import { expandZones, listTargetNodes } from '../../../../shared/verdict/targets.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';

const durationsMs = {
  /** How long a headline must be unchanged to count as stable. */
  stableHeadline: 2000,
  recoveryAfterStartTimeout: 90_000,
  recoveryAfterRestoreTimeout: 180_000,
  reconnectTimeout: 30_000,
  reconnectPollInterval: 500,
} as const;

interface ProofStores {
  readonly openTrials: OpenTrials;
  readonly results: Pick<Results, 'storeProof'>;
}

/**
 * Plans a proof: a run that tests a lab's headline by killing each node and zone in turn while a client writes.
 * @throws LabError 'input/*' | 'engine/refused' before anything is changed
 */
export async function planProof(
  deps: RunsDeps,
  run: Parameters<typeof buildTrialRunPlan>[1],
  parameters: ProofParameters,
  stores: ProofStores,
): Promise<RunPlan> {
  const proof = new ProofRun(await previewProof(deps, run.lab, parameters, stores.openTrials), parameters, stores);
  return { ...buildTrialRunPlan(deps, run, proof), getProofView: () => proof.view };
}

/**
 * Runs a proof: reads the headline, runs the guard, takes a snapshot, runs one *kill trial* for each node, and finally
 * removes the snapshot and compares the lab with its initial state. A kill trial writes from another node, kills the
 * node, checks the writes against the headline, and brings the lab back.
 * To bring the lab back, the proof prefers to restart the killed node. Restoring the snapshot is the last resort,
 * because it restarts all nodes, and so undoes whatever the user has stopped or paused in them. It is needed after a
 * *persistent change*, which no restart undoes: a standby was promoted, a vote moved to another node, or acknowledged
 * writes were lost.
 */
class ProofRun implements TrialConductor {
  view: ProofView;
  readonly #snapshot: SnapshotId;
  /** The lab before the first kill. `viewFromNewObservers` is the baseline for {@link waitUntilReconnected}. */
  #initialState: (ObservedLabState & { readonly viewFromNewObservers: LabView }) | null = null;
  /** False while a kill trial or the removal of the snapshot is unfinished. */
  #isRolledBack = true;

  /** @param parameters `limit` is the time in seconds within which writes must work again after a kill */
  constructor(
    { lab, headline, database, nodes, zones, skipped }: ProofPreview,
    private readonly parameters: Pick<ProofParameters, 'limit' | 'force'>,
    private readonly stores: ProofStores,
  ) {
    const emptyProgress = { current: null, trials: [], judgement: null, restarted: [], restores: [], changes: null };
    this.view = { lab, headline, database, nodes, ...(zones && { zones }), skipped, ...emptyProgress };
    this.#snapshot = { lab, name: `proof-${randomBytes(3).toString('hex')}` };
  }

  isRolledBack(): boolean {
    return this.#isRolledBack;
  }

  /** Runs the proof. After a cancellation or a failure, it rolls the lab back before it throws. @throws LabError */
  async conduct(stage: TrialStage): Promise<void> {
    const { deps } = stage;
    await stage.runStep('headline', 'Read the headline', async (task) => {
      const [observed, viewFromNewObservers] = await Promise.all([
        observeLab(stage, task, durationsMs.stableHeadline),
        inspectWithNewObservers(stage),
      ]);
      this.#initialState = { ...observed, viewFromNewObservers };
      // Take the headline that users would see without this run, during which missing members do not count as a
      // problem.
      this.#updateView({ headline: getIdleHeadline(this.#initialState.view).text });
      task.note(this.view.headline);
      // Another process can have begun a proof meanwhile.
      await refuseDuringProof(deps.engine, stage.lab);
    });
    const lab = await readLabWithWarnings(deps, stage.lab);
    this.#updateView(await readChangedTimers(deps, lab));
    await stage.runSteps(this.#buildGuardSteps(lab));
    // The snapshot names this process as its owner, for `quorate finish` after an interruption. `notesKills` tells that
    // command that the proof records its kills, so it can undo them without a restore. `at` is the present time, and
    // becomes the proof's start time.
    const { at, ...owner } = thisProcess();
    this.#updateView({ at });
    try {
      await stage.runSteps([buildTakeSnapshotStep(deps, lab, this.#snapshot.name, { ...owner, notesKills: true })]);
      for (const node of this.view.nodes) {
        const didWritesFailBeforeKill = this.view.trials.some(({ happened }) => happened === 'no-first-write');
        if (didWritesFailBeforeKill) this.#skip({ node, why: 'clients cannot write' });
        else await this.#runKillTrial(stage, node);
      }
      this.#updateView({ judgement: findWorstJudgement(this.view.trials) });
    } finally {
      // If the lab could not be rolled back, the snapshot stays for `quorate finish`.
      if (this.#isRolledBack)
        await stage.runUncancellable(() => this.#finish(stage, { recipe: lab.request.recipe, at }));
    }
  }

  /**
   * Builds the steps of the guard. It assumes that all servers crash, because any proof can end with a restore, which
   * restarts them.
   */
  #buildGuardSteps(lab: TrialLab) {
    const nodesToKill = expandZones(lab.view, this.view.nodes);
    return buildFaultGuardSteps(
      lab,
      {
        mayPromoteStandby: (database) =>
          database.promotedBy !== undefined && getTally(database).leaders.some((node) => nodesToKill.includes(node)),
        crashesServers: true,
      },
      buildProofConsent(this.view.lab, this.parameters.force === true),
    );
  }

  /**
   * Runs one kill trial, and brings the lab back. It restores the snapshot after a persistent change, if
   * restarting the node does not help, or if the test rows cannot be removed.
   */
  async #runKillTrial(stage: TrialStage, node: string): Promise<void> {
    const { deps } = stage;
    this.#updateView({ current: node });
    const lab = await stage.runStep(`steady:${node}`, 'Wait for a steady headline', async ({ signal }) => {
      // The headline need not have been stable for long, because the prediction is only taken after the first write.
      const view = await waitForStableHeadline(deps, stage.lab, { signal, stableForMs: 0 });
      return { ...(await readLabWithWarnings(deps, stage.lab)), view };
    });
    // The stored record lets `quorate finish` clean up after an interruption. It removes the test rows through the
    // nodes in `clients`, and `hasBegun` tells it that a fault may have been injected.
    const record = { ...createTrialRecord('proof', lab.resources, { clients: listServingNodes(lab) }), hasBegun: true };
    const trial = new Trial(deps, lab, record, this.stores.openTrials);
    const zoneNodes = this.view.zones?.find(({ name }) => name === node)?.nodes;
    const measurement = new KillMeasurement(deps, lab, { node, ...(zoneNodes && { zoneNodes }) }, trial);
    /** The reason why only restoring the snapshot brings the lab back, or null. */
    let restoreReason: string | null = null;
    this.#isRolledBack = false;
    try {
      // `runTrial` calls these three in order, and the last two even if the first fails.
      await runTrial(stage, trial, {
        runSchedule: () => this.#killAndMeasure(stage, trial, measurement),
        endFaults: async () => {
          restoreReason = measurement.persistentChange;
          if (restoreReason === null && measurement.isKilled)
            restoreReason = await this.#restartNode(stage, trial, measurement);
          const isLabBack = restoreReason === null;
          return isLabBack;
        },
        // A restore discards the test rows anyway.
        shouldRemoveRows: () => restoreReason === null && trial.clients.writers.length > 0,
      });
    } finally {
      measurement.close();
      const hasRollbackFailures = trial.rollbackFailures.length > 0;
      if (hasRollbackFailures || hasWrittenToSeveralServers(trial))
        restoreReason ??= "the test client's rows could not be removed";
      const reason: string | null = restoreReason;
      if (reason !== null) await stage.runUncancellable(() => this.#restore(stage, node, reason));
      await this.stores.openTrials.removeRecord(stage.lab, record.id);
      this.#isRolledBack = true;
    }
  }

  /** Writes, kills the node and watches the writes. Then adds the result to the view, or lists the node as skipped. */
  async #killAndMeasure(stage: TrialStage, trial: Trial, measurement: KillMeasurement): Promise<void> {
    const { node } = measurement.target;
    const canKill = await stage.runStep(`write:${node}`, `Write to ${this.view.database}`, async (task) => {
      const hasWritten = await measurement.prepare(task);
      if (!hasWritten) task.note('no write was acknowledged');
      return hasWritten;
    });
    if (canKill)
      await stage.runSteps([
        workStep(`kill:${node}`, `Kill ${node}`, async (_task, onCommand) => {
          const targets = await trial.faults.prepareNodeFaults(listTargetNodes(measurement.target));
          await measurement.injectKill(() => waitForAll(targets.map((one) => one.runAction('kill', onCommand))));
        }),
        workStep(`watch:${node}`, `Write without ${node}, and read back`, async (task) =>
          task.note(formatTrialCells(await measurement.measureOutcome(task, this.parameters.limit)).happened),
        ),
      ]);
    if (measurement.result === null) this.#skip({ node, why: 'no other node could write before the kill' });
    else this.#updateView({ trials: [...this.view.trials, measurement.result] });
  }

  /**
   * Starts the killed node, and waits for the lab to recover. It does not reconnect the node, since the user may have
   * disconnected it.
   * @returns why the lab is not back to its earlier state, or null
   */
  #restartNode(stage: TrialStage, trial: Trial, measurement: KillMeasurement): Promise<string | null> {
    const { node } = measurement.target;
    const killedNodes = listTargetNodes(measurement.target);
    return stage.runStep(`start:${node}`, `Start ${node} again`, async (task, onCommand) => {
      try {
        await trial.faults.actOnNodes(killedNodes, 'start', onCommand);
      } catch (error) {
        const startFailure = `it did not start: ${toWireError(error).message.replace(/\.$/, '')}`;
        task.note(startFailure);
        return startFailure;
      }
      this.#updateView({ restarted: [...new Set([...this.view.restarted, ...killedNodes])].toSorted(compareNames) });
      // A persistent change ends the wait at once, because the snapshot has to be restored anyway.
      const unmet = (view: LabView) =>
        measurement.persistentChange === null ? describeIncompleteRecovery(measurement.viewBeforeKill, view) : null;
      const unmetReason = await stage.waitWithProgress(task, durationsMs.recoveryAfterStartTimeout, unmet);
      if (unmetReason === null) return measurement.persistentChange;
      return `the lab was not as before within ${stage.scaleTimeout(durationsMs.recoveryAfterStartTimeout) / 1000} s (${unmetReason})`;
    });
  }

  /** Restores the snapshot after the trial of `node`, and waits until the lab works as it did at the start. */
  async #restore(stage: TrialStage, node: string, reason: string): Promise<void> {
    const steps = await planRestoreUntilNodesRun(stage.deps, this.#snapshot);
    const restoreNote = `The snapshot was restored after the trial of ${node}, because ${reason}.`;
    this.#updateView({ restores: [...this.view.restores, restoreNote] });
    // A timeout is not a failure here. Some things stop working for good when their node restarts, and the proof's
    // result lists them as changes.
    const waitForRecovery = async (task: StepTaskContext) => {
      await stage.waitWithProgress(task, durationsMs.recoveryAfterRestoreTimeout, (view) =>
        describeRemainingOutage(this.#initialState?.view ?? view, view),
      );
    };
    // The restore replaces all nodes, so keep the user's terminals open meanwhile.
    const releaseTerminals = stage.deps.holdTerminals?.(stage.lab);
    try {
      await stage.runSteps([
        ...steps,
        workStep(`settled:${node}`, 'Wait until everything works as before', waitForRecovery),
      ]);
    } finally {
      releaseTerminals?.();
    }
  }

  /** Removes the snapshot, lists how the lab differs from its initial state, and stores the proof's result. */
  async #finish(stage: TrialStage, metadata: Parameters<Results['storeProof']>[1]): Promise<void> {
    const { restarted, restores } = this.view;
    this.#isRolledBack = false;
    this.#updateView({ current: null });
    await stage.runSteps([buildRemoveProofSnapshotStep(stage.deps.engine, this.#snapshot)]);
    this.#isRolledBack = true;
    await stage.runStep('compare', 'Compare the lab with how it began', async (task) => {
      const wasAnyNodeRestarted = restarted.length + restores.length > 0;
      const initialState = this.#initialState;
      if (wasAnyNodeRestarted && initialState !== null) {
        const isAsBefore = await waitUntilReconnected(stage, task, initialState.viewFromNewObservers);
        // Only a lab that has not recovered can still be changing.
        const finalState = await observeLab(stage, task, isAsBefore ? 0 : durationsMs.stableHeadline);
        this.#updateView({ changes: listLabDifferences(initialState, finalState) });
      } else this.#updateView({ changes: [] });
      await this.stores.results.storeProof(this.view, metadata).catch((error: unknown) => {
        task.note(`The result was not stored: ${toWireError(error).message}`);
      });
    });
  }

  #skip(node: SkippedNode): void {
    this.#updateView({ skipped: [...this.view.skipped, node] });
  }

  #updateView(change: Partial<ProofView>): void {
    this.view = { ...this.view, ...change };
  }
}

/** Waits until the lab's headline is stable. Returns the view, and the daemons that are stopped or paused. */
async function observeLab(
  { deps, lab }: TrialStage,
  { signal }: StepTaskContext,
  stableForMs: number,
): Promise<ObservedLabState> {
  const view = await waitForStableHeadline(deps, lab, { signal, stableForMs });
  return { view, heldDaemons: await findStoppedOrPausedDaemons(deps.engine, await deps.labs.requireResources(lab)) };
}

/** Inspects the lab as the user's next command would: with observers that have not seen any of the kills. */
const inspectWithNewObservers = ({ deps, lab }: TrialStage): Promise<LabView> =>
  deps.labs.inspect(lab, { timeoutMs: planInspectTimeoutMs, waitsForWarnings: true, usesSeparateObservers: true });

/**
 * Waits until newly started observers, like those of the user's next command, report no new problem. The current
 * observers cannot tell, because after seeing a kill they give daemons time to reconnect before they warn. A timeout is
 * no failure: the comparison that follows lists what has changed.
 * @returns false after a timeout
 */
function waitUntilReconnected(stage: TrialStage, task: StepTaskContext, initialView: LabView): Promise<boolean> {
  return new ConditionWaiter(durationsMs.reconnectPollInterval).waitAtMost(
    task,
    stage.scaleTimeout(durationsMs.reconnectTimeout),
    async () => {
      const unmetReason = describeIncompleteRecovery(initialView, await inspectWithNewObservers(stage));
      task.note(unmetReason ?? '');
      return unmetReason === null;
    },
  );
}

/**
 * Whether a client may have written to several servers of a database without elections. Two primaries do not replicate
 * the removal of rows to each other, so some rows would remain. A client first writes a marker row to each server that
 * it uses, and lists those servers in `markedServers`.
 */
function hasWrittenToSeveralServers({ lab, clients }: Trial): boolean {
  const database = findWrittenDatabase(lab, lab.view);
  return (
    (database === undefined || !hasElections(database)) &&
    clients.writers.some(({ markedServers }) => markedServers.size > 1)
  );
}
