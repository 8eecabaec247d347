import { LabError } from '../../../../shared/errors.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listFailoverReadyNodes } from '../../../../shared/verdict/activity.ts';
import { listNodesBeyondCut } from '../../../../shared/verdict/beyond-cut.ts';
import { describeUnheldWrites } from '../../../core/recipes/guard/test-rows.ts';
import { findWrittenDatabase, listUsableNodes } from '../trial-lab.ts';
import type { Trial } from '../trial.ts';
import { forceParameter, hasForceParameter } from '../../../core/recipes/losses.ts';
import type { ActionInput } from '../../../core/requests/read-actions.ts';
import { getActionWork } from '../../../core/runs/action-work.ts';
import type { RunPlan } from '../../../core/runs/run-plan.ts';
import { UserDataChecker } from './user-data-checker.ts';
import type { TrialStage } from '../trial-stage.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import type { Step } from '../../../core/steps/step.ts';
import { catchFailureMessage } from '../condition-waiter.ts';
import { maskSettings } from '../../../lib/secrets/separate-secrets.ts';

/** Plans an action of the recipe for the lab's current state. @throws LabError 'input/*' */
export type PlanAction = (input: ActionInput) => Promise<Pick<RunPlan, 'title' | 'steps'>>;

/** The nodes whose replicas an action overwrites, and the node whose replica survives. */
export interface ReplacedReplicas {
  readonly nodes: readonly string[];
  readonly survivor: string | null;
}

/** The option of `runSteps` that makes a cancellation wait until the steps have finished. */
const uncancellable = { whole: true } as const;

/** Whether an action turns an old primary into a standby of the new one, which discards its own writes. */
const demotesOldPrimary = (actionInfo: { readonly repairs?: string } | undefined): boolean =>
  actionInfo?.repairs === 'old primary';

/**
 * Runs a recipe's actions (promote, follow and so on) during a trial. An action may erase the test clients' rows, but
 * may erase other data only with the user's consent.
 *
 * Some actions have their own guard, which the setting `force` overrides. That guard cannot tell test rows from the
 * user's data. So this class compares the user's data itself, and sets `force` if only test rows are at risk.
 */
export class TrialActions {
  constructor(
    private readonly stage: TrialStage,
    private readonly trial: Trial,
    private readonly planAction: PlanAction,
    private readonly hasUserConsent: boolean,
  ) {}

  /**
   * Runs an action. If it has its own guard or can overwrite replicas, the user's data is checked first, see
   * `#runChecked`. A primary that it may erase refuses writes from before that check, and accepts them again if it
   * keeps its role.
   * @param replacedReplicas the affected replicas. Default: those that the kind of action may overwrite
   * @throws LabError of the action; 'input/invalid' if it would erase the user's data
   */
  async runForcingIfOnlyTestRows(input: ActionInput, replacedReplicas?: ReplacedReplicas): Promise<void> {
    const { stage, trial } = this;
    const { lab, timeline } = trial;
    const actionInfo = lab.recipe.info.actions.find(({ id }) => id === input.action);
    const hasOwnGuard = actionInfo !== undefined && hasForceParameter(actionInfo);
    const overwritesReplicas = lab.canary.manualFailover?.replicaOverwritingActionIds.includes(input.action) === true;
    if (!hasOwnGuard && !overwritesReplicas) return this.runWithoutDataCheck(input);
    const view = await timeline.recordCheck(() => stage.inspectLab());
    if (hasOwnGuard && !this.hasUserConsent && this.#needsNoForce(input, view)) return this.runWithoutDataCheck(input);
    // With the user's consent nothing is compared, so the data only has to stay unchanged for an application's sake.
    const mayChange = this.hasUserConsent && !(trial.record.hasApplication === true && demotesOldPrimary(actionInfo));
    // An action without a guard is never forced, and saves the rows that it replaces.
    const exposedLeaders = hasOwnGuard && !mayChange ? this.#listExposedLeaders(input, view) : [];
    try {
      await timeline.recordCheck(() => this.#setWriteBlock(exposedLeaders, 'block'));
      await this.#runChecked(input, { hasOwnGuard, exposedLeaders }, replacedReplicas);
    } catch (error) {
      // Unblocking fails if the action has left the server stopped. That failure is shown in its step, but not thrown,
      // so that it does not hide the action's error.
      await catchFailureMessage(this.#setWriteBlock(exposedLeaders, 'unblock'));
      throw error;
    }
    if (exposedLeaders.length === 0 || demotesOldPrimary(actionInfo)) return;
    const leaders = trial.listLeaders(await stage.inspectLab());
    await this.#setWriteBlock(
      exposedLeaders.filter((node) => leaders.includes(node)),
      'unblock',
    );
  }

  /**
   * Whether an action concerns the only primary, and its own guard can decide without tripping over test rows: it acts
   * on that primary, or is a switchover to a standby that replicates. `force` would turn off the check that the action
   * makes once it has stopped the writes.
   */
  #needsNoForce({ action, node }: ActionInput, view: LabView): boolean {
    const { trial } = this;
    const [leader, secondLeader] = trial.listLeaders(view);
    const database = findWrittenDatabase(trial.lab, view);
    if (leader === undefined || secondLeader !== undefined || node === undefined || database === undefined)
      return false;
    const isPromotion = action === trial.lab.canary.manualFailover?.promoteActionId;
    const isReachable = listUsableNodes(view).includes(leader) && !listNodesBeyondCut(view, node).includes(leader);
    return node === leader || (isPromotion && isReachable && listFailoverReadyNodes(database).includes(node));
  }

  /**
   * Lists the primaries that an action may erase while they accept writes. A promotion leaves those beyond a partition
   * as they are. Any other action only erases a primary in a split brain.
   */
  #listExposedLeaders({ action, node }: ActionInput, view: LabView): readonly string[] {
    const { trial } = this;
    const leaders = trial.listLeaders(view);
    if (node !== undefined && action === trial.lab.canary.manualFailover?.promoteActionId)
      return leaders.filter((leader) => leader !== node && !listNodesBeyondCut(view, node).includes(leader));
    return leaders.length < 2 ? [] : leaders.filter((leader) => node === undefined || leader === node);
  }

  /**
   * Makes the old primaries refuse writes before an application can reach them again, as an administrator would. The
   * repair would otherwise lose the writes that they acknowledge until it begins.
   * @throws LabError 'command/*'
   */
  async blockOldPrimariesForApplication(): Promise<void> {
    const { stage, trial } = this;
    if (trial.record.hasApplication !== true || trial.record.leaders.length < 2) return;
    const view = await stage.inspectLab();
    const isOldPrimary = (node: string) => node !== trial.findLeader(view) && listUsableNodes(view).includes(node);
    await this.#setWriteBlock(trial.listLeaders(view).filter(isOldPrimary), 'block');
  }

  /**
   * Makes primaries refuse writes, or accept them again. A forced action would also erase writes that arrive after
   * {@link UserDataChecker} has compared the data. Does nothing if the recipe cannot block writes.
   */
  async #setWriteBlock(nodes: readonly string[], change: 'block' | 'unblock'): Promise<void> {
    const { buildWriteBlockCommands } = this.trial.lab.canary.manualFailover ?? {};
    if (buildWriteBlockCommands === undefined) return;
    const steps = nodes.map((node) => {
      const [id, title] =
        change === 'block' ? ['hold', `Refuse writes on ${node}`] : ['release', `Accept writes on ${node} again`];
      return commandsStep(id, title, [buildWriteBlockCommands(node)[change]]);
    });
    await this.stage.runSteps(steps, uncancellable);
  }

  /**
   * Compares the user's data, unless the user has consented to losing it, and then runs the action.
   * - Nothing is at risk: the action runs, with `force` if it has its own guard.
   * - Data is at risk, and the action has its own guard: it runs without `force`, so that guard decides.
   * - Data is at risk otherwise: the action is refused.
   * @param facts `hasOwnGuard`: the action has the setting `force`. `exposedLeaders`: the primaries that it may erase
   */
  async #runChecked(
    input: ActionInput,
    { hasOwnGuard, exposedLeaders }: { readonly hasOwnGuard: boolean; readonly exposedLeaders: readonly string[] },
    replacedReplicas: ReplacedReplicas | undefined,
  ): Promise<void> {
    const { name, timeline } = this.trial;
    const risk = this.hasUserConsent
      ? null
      : await timeline.recordCheck(() => this.#describeDataAtRisk(input, exposedLeaders, replacedReplicas));
    if (risk !== null && !hasOwnGuard) {
      const { action, node, settings = {} } = input;
      const command = quoteRemedy(name, {
        do: 'action',
        action,
        settings: maskSettings(settings),
        ...(node === undefined ? {} : { node }),
      });
      throw new LabError('input/invalid', `Data could be lost. ${risk}`, { fix: `To give them up: ${command}` });
    }
    const forceSetting = risk === null && hasOwnGuard ? { [forceParameter.key]: true } : {};
    await this.runWithoutDataCheck({ ...input, settings: { ...forceSetting, ...input.settings } });
  }

  /**
   * Runs an action without checking data, and never adds `force`. A cancellation waits for its end, so that no server
   * is left stopped.
   * @throws LabError of the action
   */
  async runWithoutDataCheck(input: ActionInput): Promise<void> {
    const { stage, trial } = this;
    const { title, steps } = await trial.timeline.recordCheck(() => this.planAction(input));
    const { node = null } = input;
    // The record lists each node that the trial may have promoted. In a split brain, the latest of them keeps its data.
    if (node !== null && input.action === trial.lab.canary.manualFailover?.promoteActionId) {
      await trial.timeline.recordCheck(() => this.#renewDigest(node));
      await trial.updateRecord({ leaders: [...trial.record.leaders, node] });
    }
    const actionInfo = trial.lab.recipe.info.actions.find(({ id }) => id === input.action);
    await stage.workOnNodes(actionInfo && getActionWork(actionInfo, node), () =>
      trial.timeline.recordAction(title, node, () => stage.runSteps(this.#withRecordedChecks(steps), uncancellable)),
    );
    // A step of the kind `nodes` creates containers, e.g. to replace a member.
    const hasCreatedContainers = steps.some(({ kind }) => kind === 'nodes');
    if (hasCreatedContainers) await trial.trackReplacedContainers();
  }

  /** The procedures that come before an action's last commands are its guards. Later ones complete the action. */
  #withRecordedChecks(steps: readonly Step[]): readonly Step[] {
    const lastCommandsIndex = steps.findLastIndex(({ kind }) => kind === 'commands');
    return steps.map((step, index) => {
      if (step.kind !== 'procedure' || index > lastCommandsIndex) return step;
      const run: typeof step.run = (...args) => this.trial.timeline.recordCheck(() => step.run(...args));
      return { ...step, run };
    });
  }

  /**
   * An application keeps writing until the fault, which outdates the initial digest. What a standby has at its
   * promotion survives, so an old primary with the same digest has nothing of its own. This delays the promotion, so it
   * is left out if the old primary's log can show the same later.
   */
  async #renewDigest(standby: string): Promise<void> {
    const { stage, trial } = this;
    const { digester, hasOnlyTestWrites } = trial.lab.canary.manualFailover ?? {};
    if (digester === undefined || hasOnlyTestWrites !== undefined) return;
    if (this.hasUserConsent || trial.record.hasApplication !== true) return;
    const digest = await new UserDataChecker(stage, trial, digester).readDigest(standby);
    if (digest !== null) await trial.updateRecord({ digest });
  }

  /** Returns why the action may erase the user's data, or null if only test rows are at risk. */
  async #describeDataAtRisk(
    input: ActionInput,
    [exposedLeader]: readonly string[],
    replacedReplicas: ReplacedReplicas | undefined,
  ): Promise<string | null> {
    const { stage, trial } = this;
    const { digester, buildWriteBlockCommands } = trial.lab.canary.manualFailover ?? {};
    if (digester === undefined) return 'The data of this recipe cannot be compared.';
    if (exposedLeader !== undefined && buildWriteBlockCommands === undefined)
      return `${describeUnheldWrites(exposedLeader)}.`;
    const { nodes, survivor } = replacedReplicas ?? (await this.#inferReplacedReplicas(input));
    return new UserDataChecker(stage, trial, digester).describeRisk(nodes, survivor);
  }

  /**
   * Works out which replicas an action may overwrite:
   * - The demotion of an old primary: only that node's replica.
   * - A promotion: the replicas of all running nodes except the promoted one.
   * - Any other action: the replicas of all running nodes.
   */
  async #inferReplacedReplicas({ action, node }: ActionInput): Promise<ReplacedReplicas> {
    const { stage, trial } = this;
    const view = await stage.inspectLab();
    const actionInfo = trial.lab.recipe.info.actions.find(({ id }) => id === action);
    if (demotesOldPrimary(actionInfo) && node !== undefined) {
      // The survivor is only known if exactly one other node leads.
      const otherLeaders = trial.listLeaders(view).filter((leader) => leader !== node);
      return { nodes: [node], survivor: otherLeaders.length === 1 ? (otherLeaders[0] ?? null) : null };
    }
    // Cut nodes are included, since commands still reach them.
    const runningNodes = view.nodes.filter(({ state }) => state === 'running').map(({ name }) => name);
    if (action !== trial.lab.canary.manualFailover?.promoteActionId) return { nodes: runningNodes, survivor: null };
    return { nodes: runningNodes.filter((one) => one !== node), survivor: node ?? null };
  }
}
