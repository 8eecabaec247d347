import { untrack } from 'svelte';
import { listAdvisedRepairs } from '../../../shared/incident/advised-repairs.ts';
import { describeRepairCost, listPromotionsBeyondCut } from '../../../shared/incident/cost.ts';
import { formatRemedyCommand, type Remedy } from '../../../shared/verdict/remedy.ts';
import { listRepairs } from '../../../shared/verdict/repairs.ts';
import { chooseCommandNode } from '../../../shared/verdict/command-node.ts';
import type { Verdict } from '../../../shared/verdict/verdict-types.ts';
import type { PendingRemedy } from '../../lib/remedy-handover.svelte.ts';
import { formatRemedyTitle, canRunWithoutDialog } from '../../../shared/text/remedy-title.ts';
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
    const { liveView, recipe } = this.lab;
    if (liveView === null || this.#isBeingChanged(liveView)) return [];
    return listRepairs(liveView, recipe?.actions ?? []).map((remedy) => this.createRepair(remedy));
  }

  /** Whether a run or a snapshot is changing the lab. */
  #isBeingChanged({ runId }: { readonly runId: string | null }): boolean {
    return runId !== null || this.shell.stores.findSnapshotRun(this.lab.name) !== undefined;
  }

  /**
   * Returns the repairs that the incident panel offers, the advised ones first. Empty while the lab is being changed.
   * Reactive.
   * @param verdict the lab's headline
   */
  listIncidentRepairs(verdict: Verdict): readonly RepairOption[] {
    const { liveView, recipe } = this.lab;
    if (liveView === null || this.#isBeingChanged(liveView)) return [];
    const advisedRepairs = listAdvisedRepairs(liveView, verdict, recipe).map(({ remedy }) => this.createRepair(remedy));
    if (advisedRepairs.length === 0 || verdict.mark === 'ok') return advisedRepairs;
    // If a standby is cut off from its primary, an administrator might promote it, which causes split brain. No warning
    // advises that. It is only offered as an alternative to an advised repair, and only with a warning about its risk.
    const riskyPromotions = listPromotionsBeyondCut(liveView, recipe?.actions ?? [])
      .map((remedy) => this.createRepair(remedy))
      .filter(({ id, riskWarning }) => riskWarning !== null && !advisedRepairs.some((one) => one.id === id));
    return [...advisedRepairs, ...riskyPromotions];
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
   * Starts the remedy that waits for this lab, if there is one. The user can choose a remedy on any screen. The app
   * then opens the lab's screen, and `remedyHandover` holds the remedy until the lab has loaded. Call this in an
   * `$effect`, so that it runs again when the lab has loaded or a remedy arrives.
   */
  readonly startPendingRemedy = (): void => {
    if (this.lab.liveView === null || this.lab.recipe === undefined) return;
    const pendingRemedy = this.shell.remedyHandover.take(this.lab.name);
    if (pendingRemedy !== null) untrack(() => void this.#startRemedy(pendingRemedy));
  };

  /**
   * Starts a remedy by its kind (`do`): an action of the recipe (through its dialog, if it needs one), a command to
   * type into a terminal, a change of members, or a node action such as `start` on each of its `nodes`. `refusal` says
   * why the backend refused an earlier attempt, and is passed to the dialog.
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
    else if (remedy.do === 'add-member') nodeTasks.addMember();
    else if (remedy.do === 'remove-member') nodeTasks.removeMember(remedy.node, remedy.force);
    else if (remedy.do === 'replace-member') await nodeTasks.replaceMember(remedy.node, remedy.force);
    else if ('nodes' in remedy) for (const node of remedy.nodes) await nodeTasks.runAction(node, remedy.do);
  }

  /** Types a command into the given node's shell, or else into that of a responsive member. */
  #typeCommand(command: string, targetNode: string | undefined): void {
    const node = targetNode ?? chooseCommandNode({ nodes: this.lab.liveView?.nodes ?? [] });
    if (node !== undefined) this.dependencies.typeInto(node, command);
  }
}
