import type { NodeTasks } from '../breaking/node-tasks.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { isClusterUnformed } from '../../lib/members.ts';
import { dismissFirstLab, isFirstLab } from './first-lab.ts';
import { chooseNodeToBreak, findBrokenNodeRepair, chooseFirstShellNode, wasAnyNodeBroken } from './suggestions.ts';

interface FirstStepsDependencies {
  readonly nodeTasks: NodeTasks;
  typeInto(node: string, command: string): void;
  /** Shows a shell on a node without focusing it. */
  showNodeTerminal(node: string): void;
}

/**
 * The state of the three steps that the user's first lab suggests: inspect the cluster, break a node, and repair it.
 */
export class FirstStepsState {
  #isFirstLab = $state(false);
  #hasTypedCommand = $state(false);
  #hasOpenedShell = false;
  readonly #hasBrokenNode = $derived.by(() => wasAnyNodeBroken(this.lab.events));

  constructor(
    private readonly lab: LabState,
    private readonly dependencies: FirstStepsDependencies,
    private readonly storage: Storage,
  ) {
    this.#isFirstLab = isFirstLab(storage, lab.name);
  }

  /**
   * The steps are shown only in the user's first lab, while that lab exists and has a formed cluster with a database.
   */
  get isShown(): boolean {
    const { liveView } = this.lab;
    const hasLabEnded = this.lab.subscriptionEnd !== null;
    return (
      this.#isFirstLab &&
      !hasLabEnded &&
      liveView !== null &&
      liveView.databases.length > 0 &&
      liveView.forming === undefined &&
      !isClusterUnformed(liveView)
    );
  }

  /** Opens a shell when the steps are first shown. Call it in an `$effect`. */
  readonly openShell = (): void => {
    if (!this.isShown || this.#hasOpenedShell) return;
    this.#hasOpenedShell = true;
    const node = this.lab.liveView === null ? null : chooseFirstShellNode(this.lab.liveView);
    if (node !== null) this.dependencies.showNodeTerminal(node);
  };

  dismiss(): void {
    this.#isFirstLab = false;
    dismissFirstLab(this.storage);
  }

  /** A command that shows the state of the cluster. */
  get inspectCommand(): string {
    return this.lab.recipe?.console[0] ?? '';
  }

  /** Types `inspectCommand` into a shell, and leaves it to the user to press Enter. */
  typeCommand(): void {
    const node = this.lab.liveView === null ? null : chooseFirstShellNode(this.lab.liveView);
    if (node === null) return;
    this.dependencies.typeInto(node, this.inspectCommand);
    this.#hasTypedCommand = true;
  }

  /** The node that the second step suggests breaking. Null while a node is already broken. */
  get nodeToBreak(): string | null {
    const { liveView } = this.lab;
    return liveView === null || findBrokenNodeRepair(liveView) !== null ? null : chooseNodeToBreak(liveView);
  }

  /** Kills the suggested node, after a confirmation that says what will happen. */
  breakNode(): void {
    if (this.nodeToBreak !== null) void this.dependencies.nodeTasks.runAction(this.nodeToBreak, 'kill');
  }

  /** The broken node and the action that repairs it, or null if no node is broken. */
  get suggestedRepair(): ReturnType<typeof findBrokenNodeRepair> {
    return this.lab.liveView === null ? null : findBrokenNodeRepair(this.lab.liveView);
  }

  /** Which of the steps are done. */
  get isStepDone(): { readonly inspect: boolean; readonly break: boolean; readonly repair: boolean } {
    return {
      inspect: this.#hasTypedCommand,
      break: this.#hasBrokenNode,
      repair: this.#hasBrokenNode && this.suggestedRepair === null,
    };
  }
}
