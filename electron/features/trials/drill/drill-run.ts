import { fromWireError, LabError, toWireError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { thisProcess } from '../../../lib/process-liveness.ts';
import { procedureStep } from '../../../core/recipes/commands.ts';
import { createUnrecordedOperator } from '../../../core/steps/unrecorded-operator.ts';
import type { EngineCallRecorder, NodeCommand, Operator, Step, StepTaskContext } from '../../../core/steps/step.ts';
import { describeInstability, describePendingRepair } from '../checks/stable.ts';
import type { Results } from '../results.ts';
import { runTrial, type RollbackAttempt, type TrialConductor } from '../run-trial.ts';
import { workStep, type TrialStage } from '../trial-stage.ts';
import { Trial } from '../trial.ts';
import type { DrillGuard, WriteBlockCommands } from './drill-guard.ts';
import type { DrillMeasurement } from './drill-measurement.ts';
import { formatNodeCommands, type PlannedFault } from './planned-fault.ts';
import type { DrillSubject } from './subject.ts';
import { waitUntilSafeToEndFaults } from '../faults/guard.ts';

/** How long a repaired node may take to work again. */
const recoveryTimeoutMs = 60_000;

/**
 * The promotion of another server with the commands that an administrator would run, for products without automatic
 * failover.
 */
export interface ManualPromotion {
  /** The node to promote, or null if there is none. */
  readonly candidate: string | null;
  readonly commands: readonly NodeCommand[];
  readonly executedCommands: NodeCommand[];
  /**
   * Returns the commands that make the returning node a follower in the databases promoted so far. In the other
   * databases, it may be the only active server.
   */
  listRejoinCommands(): readonly NodeCommand[];
  /** Returns the commands that make the returning node read-only in those databases. Null if the recipe has none. */
  listWriteBlockCommands(): WriteBlockCommands | null;
}

export interface DrillRunDependencies {
  readonly subject: DrillSubject;
  readonly measurement: DrillMeasurement;
  readonly fault: PlannedFault;
  readonly promotion: ManualPromotion;
  readonly guard: Pick<DrillGuard, 'isNeeded' | 'digestBeforeFault' | 'checkBeforeFault' | 'checkBeforeRejoin'>;
  readonly results: Pick<Results, 'storeDrill'>;
}

/**
 * Runs the steps of a drill, a trial with a single fault: start writing, inject the fault, promote a server if needed,
 * measure the downtime, and check for lost writes. At the end, the canary's rows are removed from the database.
 *
 * The node stays broken unless the user has asked for a repair (`parameters.restore`), or the drill fails or is
 * cancelled. A repair ends the fault. After a manual promotion, it also makes the old primary *rejoin* as a follower.
 * That overwrites its data, so the guard compares the replicas first.
 */
export class DrillRun implements TrialConductor {
  /**
   * The outcome of the repair. `refused` means that the guard has stopped it, so the node is disconnected, and still
   * has its data and its role. Only `failed` leaves work for `quorate finish`.
   */
  #repairState: 'untried' | 'failed' | 'refused' | 'done' = 'untried';

  constructor(
    private trial: Trial,
    private readonly dependencies: DrillRunDependencies,
  ) {}

  isRolledBack(): boolean {
    return this.trial.isRolledBack;
  }

  /** Whether {@link repair} has anything to do. */
  get isBroken(): boolean {
    const { measurement, fault } = this.dependencies;
    // A fault has no remedy if it only kills a process that the node's supervisor restarts.
    const isRestartedBySupervisor = fault.remedy === null;
    return measurement.hasInjectedFault && measurement.repairedAt === null && !isRestartedBySupervisor;
  }

  /** Runs the drill. After a failure or a cancellation, it repairs the node. @throws LabError */
  async conduct(stage: TrialStage): Promise<void> {
    const { trial } = this;
    const { measurement } = this.dependencies;
    try {
      await runTrial(stage, trial, {
        runSchedule: () => this.#schedule(stage).finally(() => measurement.stopClock(stage.sleep?.from)),
        endFaults: (attemptRollback, isComplete) => this.#repairIfIncomplete(stage, attemptRollback, isComplete),
        // If the canary's rows cannot be removed, the user need not run `quorate finish`, because the next trial
        // removes them.
        mayLeaveRows: () => true,
      });
    } catch (error) {
      // A 'cancelled' error tells the user that the lab was rolled back. So if the rollback has failed, throw that
      // failure instead.
      const rollbackFailure = trial.rollbackFailures.find(({ isOnlyRowRemoval }) => isOnlyRowRemoval !== true);
      throw rollbackFailure !== undefined && toWireError(error).code === 'cancelled'
        ? fromWireError(rollbackFailure.error)
        : error;
    } finally {
      measurement.cleanupError =
        trial.rollbackFailures.find(({ isOnlyRowRemoval }) => isOnlyRowRemoval)?.error.message ?? null;
      measurement.close();
    }
  }

  /**
   * Repairs the node in a run of its own, after the drill has ended. The writes are not checked again, since the
   * canary's rows have been removed.
   * @throws LabError
   */
  async repair(stage: TrialStage): Promise<void> {
    const { deps, lab, record, openTrials } = this.trial;
    this.trial = new Trial(deps, lab, { ...record, process: thisProcess() }, openTrials);
    await runTrial(stage, this.trial, {
      runSchedule: () => this.#repairAndWait(stage),
      // There is nothing to undo. This only reports whether the fault is gone; if not, `quorate finish` has to end it.
      endFaults: () => Promise.resolve(this.#repairState !== 'failed'),
      shouldRemoveRows: () => false,
    });
  }

  async #schedule(stage: TrialStage): Promise<void> {
    const { subject, measurement, guard, promotion } = this.dependencies;
    const { database, writerNode: clientNode, parameters } = subject;
    const title = `Write to ${database.title} every ${measurement.view().canary.every} ms from ${clientNode}`;
    const checkDataSurvives = (operator: Operator) => guard.checkBeforeFault(operator);
    // Add all steps at once, so that nothing comes between the fault and the promotion.
    await stage.runSteps([
      workStep('baseline', title, (task) => measurement.establishBaseline(task)),
      // The clients write during this check, so a follower that only seems to be connected falls behind and is noticed.
      ...(guard.isNeeded ? [procedureStep('guard', 'Check that your data survives the fault', checkDataSurvives)] : []),
      this.#buildFaultStep(),
      ...(promotion.commands.length === 0 ? [] : [this.#buildPromoteStep()]),
      workStep('measure', 'Wait until writes work and the cluster is stable', (task) => measurement.measure(task)),
      workStep('read-back', 'Check each acknowledged write', (task) => this.#readBack(task)),
    ]);
    if (!parameters.restore || !this.isBroken) return;
    await this.#repairAndWait(stage);
    // The returning replica can overwrite acknowledged writes, so check them again.
    await stage.runStep('read-again', 'Check the writes again', (task) => this.#readBack(task));
  }

  /**
   * Builds the step that injects the fault. It first records what `quorate finish` would need for a rollback if this
   * process were killed: the nodes that may lead afterwards, and a hash (`digest`) of the user's data.
   */
  #buildFaultStep(): Step {
    const { trial } = this;
    const { subject, measurement, fault, guard, promotion } = this.dependencies;
    // An engine action such as `kill`, or a command to run in the node.
    const injection = fault.injection;
    const isEngineAction = typeof injection === 'string';
    return workStep(
      'strike',
      fault.title,
      async (task, onCommand) => {
        const possibleLeaders = [
          ...trial.record.leaders,
          ...(promotion.candidate === null ? [] : [promotion.candidate]),
        ];
        await trial.updateRecord({ hasBegun: true, leaders: possibleLeaders, digest: guard.digestBeforeFault });
        const nodeFault = await trial.faults.prepareNodeFault(subject.target);
        await measurement.injectFault(task, () =>
          isEngineAction ? nodeFault.runAction(injection, onCommand) : this.#createOperator().run(injection),
        );
      },
      isEngineAction ? [] : formatNodeCommands([injection]),
    );
  }

  #buildPromoteStep(): Step {
    const { measurement, promotion } = this.dependencies;
    const promote = async () => {
      // The commands share an operator, since one may use the output of another.
      const operator = this.#createOperator();
      measurement.onPromotionStarted();
      for (const command of promotion.commands) {
        await operator.run(command);
        promotion.executedCommands.push(command);
        measurement.onPromotionCommandEnded();
      }
    };
    return workStep(
      'promote',
      'Promote another server, as an operator would',
      promote,
      formatNodeCommands(promotion.commands),
    );
  }

  /** A cancellation does not interrupt this operator's commands, so it is always known whether one has taken effect. */
  #createOperator(): Operator {
    return createUnrecordedOperator(this.trial.deps.engine, this.trial.lab.resources);
  }

  /**
   * Checks the writes and stores the result. This happens before the repair, because that can fail. A later check
   * replaces the result.
   */
  async #readBack(task: StepTaskContext): Promise<void> {
    const { measurement, results } = this.dependencies;
    await measurement.readBack(task);
    await results.storeDrill(measurement.view()).catch((error: unknown) => {
      task.note(`The result was not stored: ${toWireError(error).message}`);
    });
  }

  /** Repairs the node if the drill did not complete. Returns false if a failed repair has left the fault in place. */
  async #repairIfIncomplete(
    stage: TrialStage,
    attemptRollback: RollbackAttempt,
    isComplete: boolean,
  ): Promise<boolean> {
    if (!isComplete && this.isBroken && this.#repairState === 'untried')
      await attemptRollback('The node was not brought back', () => this.#repairAndWait(stage));
    return this.#repairState !== 'failed';
  }

  #repairAndWait(stage: TrialStage): Promise<void> {
    const { subject, promotion } = this.dependencies;
    // Without a write block, the old primary really accepts writes for a moment, and views must show that split.
    const isKeptFromWrites = promotion.listRejoinCommands().length > 0 && promotion.listWriteBlockCommands() !== null;
    return stage.workOnNodes({ kind: isKeptFromWrites ? 'rejoin' : 'return', nodes: [subject.target] }, async () => {
      await this.#runRepairSteps(stage);
      await this.#waitUntilStable(stage);
    });
  }

  async #waitUntilStable(stage: TrialStage): Promise<void> {
    const { database, target } = this.dependencies.subject;
    await stage.runStep('restore', 'Wait until the cluster is stable', async (task) => {
      const unmet = (view: LabView) =>
        describeInstability(view, database.id, /* ignoredNode */ null) ??
        describePendingRepair(view, database.id, target);
      await stage.inspectLab();
      const unmetReason = await stage.waitWithProgress(task, recoveryTimeoutMs, unmet);
      if (unmetReason !== null)
        throw new LabError('step/timeout', `${target} is back, but the cluster is not stable: ${unmetReason}`);
    });
  }

  /**
   * Runs the steps of the repair, and records its outcome.
   * @throws LabError; 'input/invalid' if the repair would erase data of the user
   */
  async #runRepairSteps(stage: TrialStage): Promise<void> {
    const steps = this.#buildRepairSteps(stage);
    try {
      // With `whole`, a cancellation waits until all these steps have finished.
      await stage.runSteps(steps, { whole: true });
    } catch (error) {
      const isRefusedByGuard = toWireError(error).code === 'input/invalid';
      this.#repairState = isRefusedByGuard ? 'refused' : 'failed';
      throw error;
    }
    this.#repairState = 'done';
    this.dependencies.measurement.repairedAt = Date.now();
  }

  /**
   * Without a promotion, the repair only ends the fault. After one, the old primary returns in its old role. So it is
   * disconnected first, and only reconnected once it refuses writes and has been compared. Then it rejoins.
   */
  #buildRepairSteps(stage: TrialStage): readonly Step[] {
    const { subject, guard, promotion } = this.dependencies;
    const { target, database, parameters } = subject;
    const rejoinCommands = promotion.listRejoinCommands();
    if (rejoinCommands.length === 0) return [this.#buildEndFaultStep()];
    const waitUntilRecovered = () =>
      stage.waitForView(recoveryTimeoutMs, (view) => describePendingRepair(view, database.id, target));
    const wakeSteps = [
      workStep('apart', `Keep clients away from ${target}`, (_task, onCommand) =>
        this.trial.faults.actOnNodes([target], 'cut', onCommand),
      ),
      this.#buildEndFaultStep(parameters.fault === 'pause' ? 'resume' : 'start'),
    ];
    return [
      ...(parameters.fault === 'cut' ? [] : wakeSteps),
      procedureStep('guard-rejoin', `Check what only ${target} has`, (operator) =>
        guard.checkBeforeRejoin(operator, waitUntilRecovered, promotion.listWriteBlockCommands()),
      ),
      workStep('reconnect', `Reconnect ${target}`, (_task, onCommand) => this.#endFaults(onCommand)),
      buildCommandsStep('follow', `Let ${target} follow`, rejoinCommands),
    ];
  }

  /**
   * A killed server process is restarted with a command. Any other fault is ended through the engine.
   * @param onlyAction wakes the node with this action, and leaves it disconnected
   */
  #buildEndFaultStep(onlyAction?: 'start' | 'resume'): Step {
    const { subject, fault } = this.dependencies;
    const title = `Bring ${subject.target} back`;
    if (fault.startServerCommand !== undefined) return buildCommandsStep('wake', title, [fault.startServerCommand]);
    return workStep('wake', title, (_task, onCommand) =>
      onlyAction === undefined
        ? this.#endFaults(onCommand)
        : this.trial.faults.actOnNodes([subject.target], onlyAction, onCommand),
    );
  }

  async #endFaults(onCommand: EngineCallRecorder): Promise<void> {
    // A node that returns with less data could overwrite the others, unless a failover has happened first. After a
    // cancellation, that failover may still be pending.
    if (this.dependencies.subject.parameters.force !== true) await waitUntilSafeToEndFaults(this.trial);
    await this.trial.faults.end(onCommand);
  }
}

/** Builds a step that runs commands one after the other. */
function buildCommandsStep(id: string, title: string, commands: readonly NodeCommand[]): Step {
  return procedureStep(id, title, async (operator) => {
    for (const command of commands) await operator.run(command);
    return '';
  });
}
