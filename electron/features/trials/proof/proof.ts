import { randomBytes } from 'node:crypto';
import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import {
  findWorstJudgement,
  type ProofParameters,
  type ProofPreview,
  type ProofView,
  type SkippedNode,
} from '../../../../shared/model/proof.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';
import { describeKeptSnapshot, formatTrialCells } from '../../../../shared/text/proof-text.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import type { SnapshotId } from '../../../engines/found-resources.ts';
import { thisProcess } from '../../../lib/process-liveness.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import { planInspectTimeoutMs } from '../../../core/runs/read-lab.ts';
import type { RunPlan } from '../../../core/runs/run-plan.ts';
import { buildKeepProofSnapshotStep, refuseDuringProof } from '../../../core/runs/snapshots/proof-snapshots.ts';
import { buildRemoveProofSnapshotStep } from '../../../core/runs/snapshots/restore.ts';
import { buildTakeSnapshotStep } from '../../../core/runs/snapshots/take.ts';
import type { StepTaskContext } from '../../../core/steps/step.ts';
import { ConditionWaiter } from '../condition-waiter.ts';
import { getIdleHeadline, waitForStableHeadline } from '../checks/prediction.ts';
import { buildFaultGuardSteps, waitUntilSafeToEndFaults } from '../faults/guard.ts';
import { createTrialRecord, type OpenTrials } from '../open-trials.ts';
import { readChangedTimers } from '../read-timers.ts';
import type { Results } from '../results.ts';
import { runTrial, buildTrialRunPlan, type TrialConductor } from '../run-trial.ts';
import { workStep, type TrialStage } from '../trial-stage.ts';
import { listServingNodes, type TrialLab } from '../trial-lab.ts';
import { describeRollbackFailure, Trial } from '../trial.ts';
import { listLabDifferences, describeIncompleteRecovery, type ObservedLabState } from './differences.ts';
import { findStoppedOrPausedDaemons } from './held-daemons.ts';
import { KillMeasurement } from './kill-measurement.ts';
import { buildProofConsent, previewProof, readLabWithWarnings } from './preview.ts';
import { expandZones, listTargetNodes } from '../../../../shared/verdict/targets.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';

const durationsMs = {
  /** How long a headline must be unchanged to count as stable. */
  stableHeadline: 2000,
  recoveryAfterStartTimeout: 90_000,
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
 *
 * The proof never restores the snapshot. The user's clients can write at any time, and no recipe can hold back or carry
 * over their writes for the whole lab. A failover therefore stays, and the killed node returns as a follower. If the
 * kills have damaged the lab, the snapshot is kept, so that the user can choose to go back.
 */
class ProofRun implements TrialConductor {
  view: ProofView;
  readonly #snapshot: SnapshotId;
  /** The lab before the first kill. `viewFromNewObservers` is the baseline for {@link waitUntilReconnected}. */
  #initialState: (ObservedLabState & { readonly viewFromNewObservers: LabView }) | null = null;
  /** False while a kill trial or the removal of the snapshot is unfinished. */
  #isRolledBack = true;
  /** The first damage that a kill has done, as a clause. Null if there is none, so that the snapshot is not needed. */
  #damage: string | null = null;
  /** Why rows of the test client may be left in the database, or null. */
  #rowRemovalFailure: string | null = null;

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
    await stage.runSteps(this.#buildGuardSteps(lab, this.view.nodes));
    // The snapshot names this process as its owner, for `quorate finish` after an interruption. `notesKills` tells that
    // command that the proof records its kills, so it knows which nodes to start. `at` is the present time, and
    // becomes the proof's start time.
    const { at, ...owner } = thisProcess();
    this.#updateView({ at });
    try {
      await stage.runSteps([buildTakeSnapshotStep(deps, lab, this.#snapshot.name, { ...owner, notesKills: true })]);
      for (const node of this.view.nodes) {
        const didWritesFailBeforeKill = this.view.trials.some(({ happened }) => happened === 'no-first-write');
        if (didWritesFailBeforeKill) this.#skip({ node, why: 'clients cannot write' });
        else if (!(await this.#isStillSafe(stage, node)))
          this.#skip({ node, why: 'the lab has changed, and this kill could lose your data' });
        else await this.#runKillTrial(stage, node);
      }
      this.#updateView({ judgement: findWorstJudgement(this.view.trials) });
    } finally {
      // If the lab could not be rolled back, the snapshot stays for `quorate finish`.
      if (this.#isRolledBack)
        await stage.runUncancellable(() => this.#finish(stage, { recipe: lab.request.recipe, at }));
    }
  }

  /** Builds the steps of the guard, for the kills of these nodes and zones. */
  #buildGuardSteps(lab: TrialLab, targets: readonly string[]) {
    const nodesToKill = expandZones(lab.view, targets);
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

  /** Runs the guard again if an earlier kill has damaged the lab, which outdates its first answer. */
  async #isStillSafe(stage: TrialStage, node: string): Promise<boolean> {
    if (this.#damage === null) return true;
    try {
      await stage.runSteps(this.#buildGuardSteps(await readLabWithWarnings(stage.deps, stage.lab), [node]));
      return true;
    } catch (error) {
      if (error instanceof LabError && error.reason === 'loses-data') return false;
      throw error;
    }
  }

  /** Kills one node while a client writes, and starts it again. @throws LabError, also if the node stays stopped */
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
    // `runTrial` calls `endFaults` and removes the rows even if the schedule fails.
    const [outcome] = await Promise.allSettled([
      runTrial(stage, trial, {
        runSchedule: () => this.#killAndMeasure(stage, trial, measurement),
        endFaults: async (attempt) =>
          !measurement.isKilled ||
          attempt(`${node} was not started again`, () => this.#restartNode(stage, trial, measurement)),
        shouldRemoveRows: () => trial.clients.writers.length > 0,
        mayLeaveRows: () => true,
      }),
    ]);
    measurement.close();
    this.#isRolledBack = trial.isRolledBack;
    const [failure] = trial.rollbackFailures;
    // This comes before a cancellation, which would tell the user that the lab was rolled back.
    if (failure !== undefined && !trial.isRolledBack)
      throw new LabError('engine/refused', describeRollbackFailure(failure));
    if (failure !== undefined) this.#rowRemovalFailure ??= describeRollbackFailure(failure);
    if (outcome.status === 'rejected') throw outcome.reason;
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
    if (measurement.result?.happened === 'lost-writes')
      this.#damage ??= `the kill of ${node} has lost acknowledged writes`;
    if (measurement.result === null) this.#skip({ node, why: 'no other node could write before the kill' });
    else this.#updateView({ trials: [...this.view.trials, measurement.result] });
  }

  /**
   * Starts the killed node, and waits for the lab to recover. It does not reconnect the node, since the user may have
   * disconnected it.
   * @throws LabError if the node does not start, or if the guard refuses because it could overwrite newer data
   */
  #restartNode(stage: TrialStage, trial: Trial, measurement: KillMeasurement): Promise<void> {
    const { node } = measurement.target;
    const killedNodes = listTargetNodes(measurement.target);
    return stage.runStep(`start:${node}`, `Start ${node} again`, async (task, onCommand) => {
      const startAndWait = async (nodes: readonly string[]) => {
        if (this.parameters.force !== true) await waitUntilSafeToEndFaults(trial, { nodes });
        await trial.faults.bringBack(nodes, onCommand);
        this.#updateView({ restarted: [...new Set([...this.view.restarted, ...nodes])].toSorted(compareNames) });
        return stage.waitWithProgress(task, durationsMs.recoveryAfterStartTimeout, (view) =>
          describeIncompleteRecovery(measurement.viewBeforeKill, view),
        );
      };
      let unmetReason = await startAndWait(killedNodes);
      if (unmetReason === null) return;
      // The fencing that a kill causes can turn a node off after it has been started again.
      const fencedNodes = (await stage.inspectLab()).nodes
        .filter(({ name, state }) => state === 'stopped' && trial.record.broken.includes(name))
        .map(({ name }) => name);
      if (fencedNodes.length > 0) unmetReason = await startAndWait(fencedNodes);
      if (unmetReason !== null) this.#damage ??= `the lab did not recover from the kill of ${node} (${unmetReason})`;
    });
  }

  /** Removes or keeps the snapshot, lists how the lab differs from its initial state, and stores the proof's result. */
  async #finish(stage: TrialStage, metadata: Parameters<Results['storeProof']>[1]): Promise<void> {
    const { restarted } = this.view;
    const damage = this.#damage;
    this.#isRolledBack = false;
    this.#updateView({ current: null });
    const buildSnapshotStep = damage === null ? buildRemoveProofSnapshotStep : buildKeepProofSnapshotStep;
    await stage.runSteps([buildSnapshotStep(stage.deps.engine, this.#snapshot)]);
    this.#isRolledBack = true;
    await stage.runStep('compare', 'Compare the lab with how it began', async (task) => {
      const leftovers = [
        ...(this.#rowRemovalFailure === null ? [] : [this.#rowRemovalFailure]),
        ...(damage === null ? [] : [describeKeptSnapshot(this.#snapshot, damage)]),
      ];
      const initialState = this.#initialState;
      if (restarted.length > 0 && initialState !== null) {
        const isAsBefore = await waitUntilReconnected(stage, task, initialState.viewFromNewObservers);
        // Only a lab that has not recovered can still be changing.
        const finalState = await observeLab(stage, task, isAsBefore ? 0 : durationsMs.stableHeadline);
        this.#updateView({ changes: [...listLabDifferences(initialState, finalState), ...leftovers] });
      } else this.#updateView({ changes: leftovers });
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
