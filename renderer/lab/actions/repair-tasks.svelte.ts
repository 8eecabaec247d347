import { untrack } from 'svelte';
import { describeRepairCost, listPromotionsBeyondCut } from '../../../shared/incident/cost.ts';
import { formatRemedyCommand, type Remedy } from '../../../shared/verdict/remedy.ts';
import { listRepairs } from '../../../shared/verdict/repairs.ts';
import { listHeadlineRepairs } from '../../../shared/verdict/strip-repairs.ts';
import type { Verdict } from '../../../shared/verdict/verdict-types.ts';
import type { PendingRemedy } from '../../lib/remedy-handover.svelte.ts';
import { formatRemedyTitle, canRunWithoutDialog } from '../../lib/remedy-title.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { NodeTasks } from '../breaking/node-tasks.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import type { ActionTasks } from './action-tasks.svelte.ts';
import type { RepairOption } from './repair.ts';
import { RemedyRunner } from '../../lib/remedies.ts';

interface RepairDependencies {
  readonly nodeTasks: NodeTasks;
  readonly actions: ActionTasks;
  typeInto(node: string, command: string): void;
}

/**
 * Turns the open lab's remedies into repairs. A remedy is the data that a warning advises. A repair adds what a button
 * needs: a title, a warning about the risk, and the function to run. The class also opens the confirmations and dialogs
 * of remedies.
 */
export class RepairTasks {
  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
    private readonly dependencies: RepairDependencies,
  ) {}

  /**
   * All repairs for the lab, ordered from least to most data loss. Empty while a run or a snapshot is changing the lab.
   * Reactive.
   */
  get all(): readonly RepairOption[] {
    const { liveView, recipe, name } = this.lab;
    if (liveView === null || liveView.runId !== null || this.shell.stores.findSnapshotRun(name) !== undefined)
      return [];
    return listRepairs(liveView, recipe?.actions ?? []).map((remedy) => this.createRepair(remedy));
  }

  /**
   * Returns the repairs that the incident panel offers. Reactive. First come the repairs for the headline, which
   * include adding a node to a lab that is too small. Then come the risky promotions of nodes on the far side of a
   * network cut.
   */
  listIncidentRepairs(verdict: Verdict): readonly RepairOption[] {
    const { liveView, recipe, name } = this.lab;
    if (liveView === null || liveView.runId !== null || this.shell.stores.findSnapshotRun(name) !== undefined)
      return [];
    // The headline can be green although a warning has a repair.
    if (verdict.mark === 'ok') return this.all;
    const repairs = listHeadlineRepairs(liveView, verdict, recipe).map((remedy) => this.createRepair(remedy));
    const promotions = repairs.length === 0 ? [] : listPromotionsBeyondCut(liveView, recipe?.actions ?? []);
    // Only promotions with a risk are added, and only if they are not listed yet.
    const isAdditional = ({ id, riskWarning }: RepairOption) =>
      riskWarning !== null && !repairs.some((one) => one.id === id);
    return [...repairs, ...promotions.map((remedy) => this.createRepair(remedy)).filter(isAdditional)];
  }

  /**
   * Returns the repair that brings back a former primary that is down. Null for any other node, and while the lab is
   * being changed. Reactive.
   */
  findRejoinRepair(node: string): RepairOption | null {
    // Only a remedy for a former primary has `backAs`, which is the role in which the node returns.
    const rejoinsNode = ({ remedy }: RepairOption) =>
      remedy.do === 'action' && remedy.node === node && 'backAs' in remedy;
    return this.all.find(rejoinsNode) ?? null;
  }

  /** Wraps a remedy with its title, its risk and the function that applies it. */
  createRepair(remedy: Remedy): RepairOption {
    const { name, recipe, liveView } = this.lab;
    return {
      id: formatRemedyCommand(name, remedy),
      title: formatRemedyTitle(remedy, recipe?.actions ?? []),
      remedy,
      riskWarning: liveView === null ? null : describeRepairCost(liveView, remedy, recipe?.actions ?? []),
      run: () => {
        this.lab.pastViews.returnToLive();
        return new RemedyRunner(this.shell).apply(name, remedy);
      },
    };
  }

  /**
   * Starts the remedy that the user has chosen for this lab on any screen, or opens its dialog. Call it in an
   * `$effect`.
   */
  readonly startPendingRemedy = (): void => {
    if (this.lab.liveView === null || this.lab.recipe === undefined) return;
    const pendingRemedy = this.shell.remedyHandover.take(this.lab.name);
    if (pendingRemedy !== null) untrack(() => void this.#startRemedy(pendingRemedy));
  };

  /**
   * Starts a remedy by its kind: an action of the recipe (through its dialog, if it needs one), a command to type, a
   * change of members, or an action on nodes. `refusal` says why the backend refused an earlier attempt.
   */
  async #startRemedy({ remedy, refusal }: PendingRemedy): Promise<void> {
    const { nodeTasks, actions } = this.dependencies;
    if (remedy.do === 'action') {
      const action = this.lab.recipe?.actions.find(({ id }) => id === remedy.action);
      if (action === undefined) return;
      if (canRunWithoutDialog(remedy, [action]))
        await this.shell.awaitOrShowError(actions.start(action, remedy.node ?? null, {}));
      else actions.openDialog(action, remedy.node ?? null, remedy.settings, refusal);
    } else if (remedy.do === 'type') this.#typeCommand(remedy.command, remedy.node);
    else if (remedy.do === 'add-member') await nodeTasks.askToAddMember();
    else if (remedy.do === 'remove-member') await nodeTasks.removeMember(remedy.node, remedy.force);
    else if (remedy.do === 'replace-member') await nodeTasks.replaceMember(remedy.node, remedy.force);
    else if ('nodes' in remedy) for (const node of remedy.nodes) await nodeTasks.runAction(node, remedy.do);
  }

  /** Types a command into the given node's shell, or else into that of a responsive member. */
  #typeCommand(command: string, targetNode: string | undefined): void {
    const members = this.lab.liveView?.nodes.filter((one) => one.auxiliary === undefined && one.outside !== true) ?? [];
    const responsiveMember = members.find(({ answers: status, cut }) => status.answers && !cut);
    const node = targetNode ?? responsiveMember?.name ?? members[0]?.name;
    if (node !== undefined) this.dependencies.typeInto(node, command);
  }
}
