import { fromWireError, LabError, toWireError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { thisProcess } from '../../../lib/is-alive.ts';
import { procedureStep } from '../../../core/recipes/commands.ts';
import { plainOperator } from '../../../core/steps/plain-operator.ts';
import type { NodeCommand, Operator, Step, Task } from '../../../core/steps/step.ts';
import { instability, missingAfterRepair } from '../checks/stable.ts';
import type { Results } from '../results.ts';
import { runTrial, type Attempt, type Conducting } from '../run-trial.ts';
import { workStep, type Stage } from '../stage.ts';
import { Trial } from '../trial.ts';
import type { DrillGuard } from './drill-guard.ts';
import type { Drill } from './drill.ts';
import { linesOf, type PlannedFault } from './planned-fault.ts';
import type { DrillSubject } from './subject.ts';
import { whenSafeToReturn } from '../faults/guard.ts';

/** Milliseconds until a node that was brought back works again. */
const backLimit = 60_000;

/** The promotion of another server with the commands of an operator, if the product promotes none by itself. */
export interface Promotion {
  readonly heir: string | null;
  readonly commands: readonly NodeCommand[];
  /** Those that have run. */
  readonly typed: NodeCommand[];
  /**
   * The commands that make the returning node follow, in the databases that were promoted so far. It can be the only
   * active one of the others.
   */
  rejoin(): readonly NodeCommand[];
}

export interface DrillParts {
  readonly subject: DrillSubject;
  readonly drill: Drill;
  readonly fault: PlannedFault;
  readonly promotion: Promotion;
  readonly guard: Pick<DrillGuard, 'isNeeded' | 'digest' | 'beforeFault' | 'beforeRejoin'>;
  readonly results: Pick<Results, 'keepDrill'>;
}

/** A trial with one fault, which stays unless the user asks to repair it. */
export class DrillRun implements Conducting {
  /** What became of the attempt to bring the node back. After a refusal, it keeps its data and its role. */
  #comeback: 'untried' | 'failed' | 'refused' | 'done' = 'untried';

  constructor(
    private trial: Trial,
    private readonly parts: DrillParts,
  ) {}

  isBack(): boolean {
    return this.trial.isBack;
  }

  /** Whether {@link repair} has anything to do. */
  get isBroken(): boolean {
    const { drill, fault } = this.parts;
    return drill.hasStruck && drill.repairedAt === null && fault.remedy !== null;
  }

  /** @throws LabError */
  async conduct(stage: Stage): Promise<void> {
    const { trial } = this;
    const { drill } = this.parts;
    try {
      await runTrial(stage, trial, {
        schedule: () => this.#schedule(stage).finally(() => drill.stopClock()),
        undo: (attempt, isComplete) => this.#undo(stage, attempt, isComplete),
        mayLeaveRows: () => true,
      });
    } catch (error) {
      // A cancel says that the lab is as it was.
      const left = trial.left.find(({ isRows }) => isRows !== true);
      throw left !== undefined && toWireError(error).code === 'cancelled' ? fromWireError(left.error) : error;
    } finally {
      drill.left = trial.left.find(({ isRows }) => isRows)?.error.message ?? null;
      drill.close();
    }
  }

  /** Brings the node back after the drill has ended. The writes cannot be checked any more. @throws LabError */
  async repair(stage: Stage): Promise<void> {
    const { deps, lab, record, open } = this.trial;
    this.trial = new Trial(deps, lab, { ...record, process: thisProcess() }, open);
    await runTrial(stage, this.trial, {
      schedule: () => this.#restore(stage),
      undo: () => Promise.resolve(this.#comeback !== 'failed'),
      hasRows: () => false,
    });
  }

  async #schedule(stage: Stage): Promise<void> {
    const { subject, drill, guard, promotion } = this.parts;
    const { database, from, asked } = subject;
    const title = `Write to ${database.title} every ${drill.view().canary.every} ms from ${from}`;
    const check = (operator: Operator) => guard.beforeFault(operator);
    // In one go, so that nothing comes between the fault and the promotion.
    await stage.run([
      workStep('baseline', title, (task) => drill.baseline(task)),
      // The clients write meanwhile, so a follower that only seems to be connected falls behind.
      ...(guard.isNeeded ? [procedureStep('guard', 'Check that your data survives the fault', check)] : []),
      this.#strikeStep(),
      ...(promotion.commands.length === 0 ? [] : [this.#promoteStep()]),
      workStep('measure', 'Wait until writes work and the cluster is stable', (task) => drill.measure(task)),
      workStep('read-back', 'Check each acknowledged write', (task) => this.#readBack(task)),
    ]);
    if (!asked.restore || !this.isBroken) return;
    await this.#restore(stage);
    // A returning copy can overwrite some.
    await stage.work('read-again', 'Check the writes again', (task) => this.#readBack(task));
  }

  #strikeStep(): Step {
    const { trial } = this;
    const { subject, drill, fault, guard, promotion } = this.parts;
    const { by } = fault;
    return workStep(
      'strike',
      fault.title,
      async (task, onCommand) => {
        const leaders = [...trial.record.leaders, ...(promotion.heir === null ? [] : [promotion.heir])];
        await trial.note({ hasBegun: true, leaders, digest: guard.digest });
        const node = await trial.faults.aimAt(subject.target);
        await drill.strike(task, () => (typeof by === 'string' ? node.act(by, onCommand) : this.#type(by)));
      },
      typeof by === 'string' ? [] : linesOf([by]),
    );
  }

  #promoteStep(): Step {
    const { drill, promotion } = this.parts;
    const promote = async () => {
      drill.promotionStarted();
      for (const command of promotion.commands) {
        await this.#type(command);
        promotion.typed.push(command);
        drill.commandEnded();
      }
    };
    return workStep('promote', 'Promote another server, as an operator would', promote, linesOf(promotion.commands));
  }

  /** A cancel does not end the command, so it is known whether it has taken effect. */
  #type(command: NodeCommand): Promise<string> {
    return plainOperator(this.trial.deps.engine, this.trial.lab.found).run(command);
  }

  /** The result is stored before the node is brought back, because that can fail. A later one replaces it. */
  async #readBack(task: Task): Promise<void> {
    const { drill, results } = this.parts;
    await drill.readBack(task);
    await results.keepDrill(drill.view()).catch((error: unknown) => {
      task.note(`The result was not stored: ${toWireError(error).message}`);
    });
  }

  async #undo(stage: Stage, attempt: Attempt, isComplete: boolean): Promise<boolean> {
    if (!isComplete && this.isBroken && this.#comeback === 'untried')
      await attempt('The node was not brought back', () => this.#restore(stage));
    return this.#comeback !== 'failed';
  }

  async #restore(stage: Stage): Promise<void> {
    const { database, target } = this.parts.subject;
    await this.#bringBack(stage);
    await stage.work('restore', 'Wait until the cluster is stable', async (task) => {
      const unmet = (view: LabView) =>
        instability(view, database.id, null) ?? missingAfterRepair(view, database.id, target);
      await stage.look();
      const why = await stage.waitFor(task, backLimit, unmet);
      if (why !== null) throw new LabError('step/timeout', `${target} is back, but the cluster is not stable: ${why}`);
    });
  }

  /** @throws LabError; 'input/invalid' if making the old primary follow would erase data of the user */
  async #bringBack(stage: Stage): Promise<void> {
    const { subject, drill, fault, guard, promotion } = this.parts;
    const { target, database, asked } = subject;
    const commands = promotion.rejoin();
    const typing = (id: string, title: string, all: readonly NodeCommand[]) =>
      procedureStep(id, title, async (operator) => {
        for (const command of all) await operator.run(command);
        return '';
      });
    const title = `Bring ${target} back`;
    const wake =
      fault.start === undefined
        ? workStep('wake', title, async (_task, onCommand) => {
            // After a cancel, the failover that the guard has counted on may not have happened yet.
            if (asked.force !== true) await whenSafeToReturn(this.trial);
            await this.trial.faults.end(onCommand);
          })
        : typing('wake', title, [fault.start]);
    const whenBack = () => stage.viewWhen(backLimit, (view) => missingAfterRepair(view, database.id, target));
    const compare = (id: string, isLast: boolean) =>
      procedureStep(id, `Check what only ${target} has`, (operator) => guard.beforeRejoin(operator, whenBack, isLast));
    // The server of a disconnected node runs, so it is compared before clients can reach it again, too.
    const checked = [
      ...(asked.fault === 'cut' ? [compare('guard-apart', false)] : []),
      wake,
      compare('guard-rejoin', true),
    ];
    const steps = commands.length === 0 ? [wake] : [...checked, typing('follow', `Let ${target} follow`, commands)];
    try {
      await stage.run(steps, { whole: true });
    } catch (error) {
      this.#comeback = toWireError(error).code === 'input/invalid' ? 'refused' : 'failed';
      throw error;
    }
    this.#comeback = 'done';
    drill.repairedAt = Date.now();
  }
}
