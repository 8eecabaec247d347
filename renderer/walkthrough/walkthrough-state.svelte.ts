import * as v from 'valibot';
import { untrack } from 'svelte';
import { SvelteSet } from 'svelte/reactivity';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { buildKeystrokes } from '../../shared/walkthrough/terminal-keys.ts';
import type { WalkthroughView } from '../../shared/walkthrough/view.ts';
import { findRemedySecondPrimaryRisk } from '../../shared/verdict/second-primary.ts';
import { RemedyRunner } from '../lib/remedies.ts';
import {
  listReplacementLabs,
  type CommandBlock,
  type LabAction,
  type PointerTarget,
  type WalkthroughCard,
} from '../../shared/walkthrough/walkthrough.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { isDisruptiveAction } from '../lab/breaking/forecast.ts';
import { buildFaultConfirmation } from '../lab/breaking/fault-confirmation.ts';
import type { LabState } from '../lab/lab-state.svelte.ts';
import { writeStored, readStored } from '../lab/stored.ts';
import { LabTasks } from '../lib/lab-tasks.ts';
import { openLink } from '../lib/open-link.ts';
import type { ConfirmationQuestion } from '../lib/questions.svelte.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';
import { describeWalkthroughAction } from './action-title.ts';
import { findComebackRemedy, buildPromotionQuestion, resolveActionNode } from './action-risks.ts';
import { WalkthroughTasks } from './walkthrough-tasks.ts';

const walkthroughWords = words.walkthrough;

interface WalkthroughStateDependencies {
  readonly firstSteps: { dismiss(): void };
  /** Types into one of a node's terminals, avoiding those in which the user is running a program. */
  typeInto(node: string, command: string, busyTerminalKeys?: readonly string[]): void;
  /** Shows a terminal of a node. `key` selects one, if the node has several. */
  showNodeTerminal(node: string, key?: string | null): void;
}

/**
 * The state of the open lab's walkthrough: what its pane shows, and the handlers for the pane's buttons and commands.
 *
 * A step offers two kinds of command. A shell command is typed into a node's terminal. A `quorate` command (a
 * `LabAction`) is run by the backend.
 *
 * The view's `work` is what Quorate is doing for the learner, if anything: performing the current step ("Do it for
 * me"), or restoring the lab to the start of a step (a jump).
 */
export class WalkthroughState {
  #view = $state.raw<WalkthroughView | null>(null);
  #isOpen = $state(true);
  #pointerTarget = $state.raw<PointerTarget | null>(null);
  /**
   * Makes each terminal appear only once, so that the learner can then switch to another.
   * - `stepId`: the step for which `#showStepTerminal` has already shown a terminal, or `''`.
   * - `typingTerminalId`: the terminal in which "Do it for me" was typing in the previous view, or `''`.
   */
  readonly #lastShown = { stepId: '', typingTerminalId: '' };
  /**
   * The ids of the runs that the walkthrough started. The pane shows their progress, so they get no panel of their own.
   */
  readonly #ownRunIds = new SvelteSet<string>();

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
    private readonly dependencies: WalkthroughStateDependencies,
    private readonly storage: Storage,
  ) {
    this.#isOpen = readStored(storage, lab.name, 'walkthrough', v.boolean()) ?? true;
  }

  /**
   * Subscribes to the walkthrough while its pane is open, so that the checks only run then. Call it in an `$effect`.
   */
  readonly watch = (): (() => void) | undefined => {
    if (!this.#isOpen) return undefined;
    return this.shell.client.subscribe(
      'walkthrough',
      { lab: this.lab.name },
      (view) => this.#applyView(view),
      () => this.#applyView(null),
    );
  };

  #applyView(view: WalkthroughView | null): void {
    const runId = view?.work?.runId ?? null;
    if (runId !== null) this.#ownRunIds.add(runId);
    // Dismiss the app's first-steps guide, because a user who does a walkthrough needs no second introduction.
    if (view !== null && this.#view === null) this.dependencies.firstSteps.dismiss();
    this.#view = view;
  }

  /** The walkthrough's view. Null if the lab has no walkthrough, or the pane is hidden. */
  get view(): WalkthroughView | null {
    return this.#isOpen ? this.#view : null;
  }

  /** Whether the walkthrough is changing the lab at this moment. */
  get isChangingLab(): boolean {
    return this.#view !== null && this.#view.work !== null;
  }

  get isHidden(): boolean {
    return !this.#isOpen;
  }

  /** Whether a run belongs to the walkthrough. */
  ownsRun(runId: string): boolean {
    return this.#ownRunIds.has(runId);
  }

  setOpen(isOpen: boolean): void {
    this.#isOpen = isOpen;
    writeStored(this.storage, this.lab.name, 'walkthrough', isOpen);
  }

  /**
   * The part of the lab to point at, while the learner hovers over or focuses words in the step's text that refer to
   * it.
   */
  get pointerTarget(): PointerTarget | null {
    return this.#pointerTarget;
  }

  highlightTarget(target: PointerTarget | null): void {
    this.#pointerTarget = target;
  }

  /**
   * Returns the node that a target currently refers to, e.g. the leader. Null for targets that are not nodes, and if
   * there is no such node.
   */
  findTargetNode(target: PointerTarget): string | null {
    if (target.kind === 'node') return target.node;
    if (target.kind !== 'leader') return null;
    const database = this.lab.liveView?.databases.find(({ id }) => id === target.database);
    return database === undefined ? null : getQuorum(database).leader;
  }

  /** Selects the node or database that a target refers to. */
  selectTarget(target: PointerTarget): void {
    const node = this.findTargetNode(target);
    if (node !== null) this.lab.selectNode(node);
    else if (target.kind === 'database') this.lab.selectDatabase(target.database);
  }

  /**
   * Shows the terminal that the learner should watch, without focusing it: the one in which "Do it for me" types, or
   * that of a step's first command when the step begins. Call it in an `$effect`.
   */
  showRelevantTerminal(): void {
    const view = this.#view;
    // No step is shown while a node that it names by role, e.g. the leader, is unknown, or after the walkthrough's end.
    if (view === null || view.isResolvingNodes || view.end !== null) return;
    this.#showTypingTerminal(view);
    this.#showStepTerminal(view);
  }

  /** Shows the terminal in which "Do it for me" types, each time it moves to another one. */
  #showTypingTerminal({ work }: WalkthroughView): void {
    const typingTerminal = work?.terminal;
    const typingTerminalId = typingTerminal === undefined ? '' : `${typingTerminal.node} ${typingTerminal.key ?? ''}`;
    if (typingTerminal !== undefined && typingTerminalId !== this.#lastShown.typingTerminalId)
      untrack(() => this.dependencies.showNodeTerminal(typingTerminal.node, typingTerminal.key));
    this.#lastShown.typingTerminalId = typingTerminalId;
  }

  /** Shows the terminal for a step's next command, once per step, as soon as Quorate is not working. */
  #showStepTerminal({ work, step, nextCommandNode }: WalkthroughView): void {
    // A jump restarts its step, so that step's terminal must be shown again.
    if (work?.kind === 'jump') this.#lastShown.stepId = '';
    if (work !== null || this.#lastShown.stepId === step.id) return;
    this.#lastShown.stepId = step.id;
    if (nextCommandNode !== null) untrack(() => this.dependencies.showNodeTerminal(nextCommandNode));
  }

  /** Types a command into the terminal of its node. */
  async typeCommand({ id }: CommandBlock, pressesEnter: boolean): Promise<void> {
    const filledCommand = await this.shell.awaitOrShowError(
      this.shell.client.call('walkthrough.fill', { lab: this.lab.name, command: id }),
    );
    if (filledCommand !== undefined)
      this.dependencies.typeInto(
        filledCommand.node,
        buildKeystrokes(filledCommand.text, pressesEnter),
        filledCommand.busy,
      );
  }

  /** Returns the title of an action, e.g. `Kill node-1`. */
  getActionTitle(action: LabAction): string {
    return describeWalkthroughAction(action, {
      findActionTitle: (id) => this.lab.recipe?.actions.find((action) => action.id === id)?.title,
      findRecipeTitle: (kind) => this.shell.stores.recipe(kind)?.title,
    });
  }

  /** Whether an action needs confirmation, because it can break something. */
  needsConfirmation(action: LabAction): boolean {
    if (this.#risksSecondPrimary(action)) return true;
    // The verb `node` acts on a node, e.g. by killing or starting it.
    if (action.verb === 'node') return isDisruptiveAction(action.action);
    const harmlessVerbs = ['add-member', 'form', 'capture', 'heal'];
    return !harmlessVerbs.includes(action.verb);
  }

  /** Whether an action brings back a node that would then be a second primary, e.g. by starting an old primary. */
  #risksSecondPrimary(action: LabAction): boolean {
    const { liveView } = this.lab;
    const comebackRemedy = findComebackRemedy(action, liveView);
    if (liveView === null || comebackRemedy === null) return false;
    return findRemedySecondPrimaryRisk(liveView, comebackRemedy, /* recipe's actions, not needed here */ []) !== null;
  }

  /**
   * Runs a `quorate` command of the walkthrough, with the same confirmations as the menus. The user is asked at most
   * once: about a second primary if there is that risk, and otherwise about any action that can break something.
   */
  async run({ id, action }: CommandBlock): Promise<void> {
    if (action === null) return;
    // Replace a role such as `leader` with the node that has it now. Null if no single node does: the action is then
    // confirmed without a forecast.
    const resolvedAction = resolveActionNode(action, this.lab.liveView);
    // First question: an action that brings nodes back, e.g. by starting them, can create a second primary. The check
    // for that is shared with the remedies of warnings, so convert the action to their type. Null if the action brings
    // no node back.
    const returningNodesRequest =
      resolvedAction === null ? null : findComebackRemedy(resolvedAction, this.lab.liveView);
    // `agreed` or `no` if the user was asked. Without a risk nobody is asked, and this is `harmless` or null.
    const secondPrimaryAnswer =
      returningNodesRequest === null
        ? null
        : await new RemedyRunner(this.shell).confirmSecondPrimaryRisk(
            this.lab.name,
            returningNodesRequest,
            this.getActionTitle(action),
          );
    if (secondPrimaryAnswer === 'no') return;
    // Second question, unless the user has just agreed: confirm an action that can break something. `needsConfirmation`
    // also tests for a second primary, but the first question has already dealt with that risk.
    const mustConfirm = secondPrimaryAnswer !== 'agreed' && this.needsConfirmation(resolvedAction ?? action);
    if (mustConfirm) {
      // A forecast needs to know the action's node. Passing no view leaves the forecast out.
      const viewForForecast = resolvedAction === null ? null : this.lab.liveView;
      const question = this.#buildQuestion(resolvedAction ?? action, id, viewForForecast);
      if (!(await this.shell.questions.confirm(question))) return;
    }
    // Leave the flight recorder's past, so that the user sees the effect.
    this.lab.pastViews.returnToLive();
    await this.shell.awaitOrShowError(
      this.shell.callWithNeedConsent('walkthrough.run', { lab: this.lab.name, command: id }),
    );
  }

  /**
   * Builds the confirmation for an action. A fault or a promotion gets a forecast of its effects, and any other action
   * gets its help text.
   * @param view the lab's view, or null if nothing can be forecast
   */
  #buildQuestion(action: LabAction, commandId: string, view: LabView | null): ConfirmationQuestion {
    if (action.verb === 'node' && isDisruptiveAction(action.action) && action.node !== null && view !== null)
      return buildFaultConfirmation(view, action.node, action.action, {
        commandTemplates: this.lab.commandTemplates,
        isDrill: false,
      });
    const recipeAction =
      action.verb === 'do' ? this.lab.recipe?.actions.find((offered) => offered.id === action.id) : undefined;
    // A row of the dialog, with a label and a text.
    const commandRow = [
      walkthroughWords.equivalentCommandLabel,
      `\`${this.#view?.commands[commandId]?.line ?? ''}\``,
    ] as const;
    const promotionQuestion =
      view === null ? null : buildPromotionQuestion(view, action, recipeAction?.promotes, this.getActionTitle(action));
    if (promotionQuestion !== null) return { ...promotionQuestion, affectedObjects: [commandRow] };
    return {
      title: `${this.getActionTitle(action)}?`,
      lead: recipeAction?.help ?? walkthroughWords.actionLead[action.verb],
      affectedObjects: [
        ...(recipeAction?.loses === undefined ? [] : [[walkthroughWords.lossLabel, recipeAction.loses] as const]),
        commandRow,
      ],
      cancelTitle: words.common.cancel,
      confirmTitle: walkthroughWords.runAction,
      isDangerous: true,
    };
  }

  answerQuestion(question: string, choice: number): void {
    void this.shell.awaitOrShowError(
      this.shell.client.call('walkthrough.answer', { lab: this.lab.name, question, choice }),
    );
  }

  /** Shows another step. Changes nothing in the lab. */
  showStep(stepIndex: number): void {
    void this.shell.awaitOrShowError(
      this.shell.client.call('walkthrough.show', { lab: this.lab.name, step: stepIndex }),
    );
  }

  /** After confirmation, restores the lab to its state at the start of a step. */
  async resetLabToStep(stepIndex: number): Promise<void> {
    const view = this.#view;
    const targetStep = view?.steps[stepIndex];
    if (view === null || targetStep === undefined) return;
    const isCurrentStep = stepIndex === view.at;
    const { stores } = this.shell;
    // Only a deploy that has left no lab has nothing to lose. The user may have worked in a half-made one.
    const hasNoLab = view.hasDeployFailed === true && stores.labs !== null && stores.lab(this.lab.name) === undefined;
    const restoreQuestion = {
      title: isCurrentStep ? walkthroughWords.restartTitle : walkthroughWords.jumpTitle(stepIndex + 1),
      lead: (targetStep.hasSnapshot ? walkthroughWords.jumpLead : walkthroughWords.jumpLeadWithReplay)(
        targetStep.title,
      ),
      cancelTitle: words.common.cancel,
      confirmTitle: walkthroughWords.jumpConfirmButton,
      isDangerous: true,
    };
    const question = targetStep.jumpDeploysLab
      ? this.#buildRedeployQuestion(walkthroughWords.jumpLeadWithDeploy(targetStep.title))
      : restoreQuestion;
    const agreed = hasNoLab || (await this.shell.questions.confirm(question));
    // Ignore a failure here, because the pane shows the error.
    if (agreed)
      await this.shell
        .callWithNeedConsent('walkthrough.jump', { lab: this.lab.name, step: stepIndex })
        .catch(() => undefined);
  }

  /** Builds the confirmation for destroying the lab and deploying a new one. @param reason a sentence that says why */
  #buildRedeployQuestion(reason: string): ConfirmationQuestion {
    return {
      title: walkthroughWords.redeployTitle(this.lab.name),
      lead: `${reason} ${walkthroughWords.redeployLoss(this.lab.name)}`,
      cancelTitle: words.common.cancel,
      confirmTitle: walkthroughWords.redeployConfirmButton,
      isDangerous: true,
    };
  }

  /** Has Quorate perform the current step ("Do it for me"), after confirmation if that replaces the lab. */
  async runStepCommands(): Promise<void> {
    const deploysLab = this.#view !== null && listReplacementLabs(this.#view.step).length > 0;
    if (
      deploysLab &&
      !(await this.shell.questions.confirm(this.#buildRedeployQuestion(walkthroughWords.stepDeploysLab)))
    )
      return;
    this.lab.pastViews.returnToLive();
    // Ignore a failure here, because the pane shows the error.
    await this.shell.callWithNeedConsent('walkthrough.solve', { lab: this.lab.name }).catch(() => undefined);
  }

  /** Stops "Do it for me". The walkthrough stays open. */
  stop(): void {
    void this.shell.awaitOrShowError(this.shell.client.call('walkthrough.stop', { lab: this.lab.name }));
  }

  /** Shows the walkthrough's closing page in place of the last step. */
  finish(): void {
    void this.shell.awaitOrShowError(this.shell.client.call('walkthrough.finish', { lab: this.lab.name }));
  }

  /** Closes the walkthrough. The lab and the learner's progress are kept. */
  async leave(): Promise<void> {
    await this.shell.awaitOrShowError(this.shell.client.call('walkthrough.leave', { lab: this.lab.name }));
  }

  findWalkthroughCard(name: string | null): WalkthroughCard | undefined {
    return this.shell.stores.walkthroughs.find((card) => card.name === name);
  }

  async startNext(card: WalkthroughCard): Promise<void> {
    await this.shell.awaitOrShowError(new WalkthroughTasks(this.shell).start(card));
  }

  /** Destroys the lab after confirmation. */
  async destroy(): Promise<void> {
    await new LabTasks(this.shell).destroy(this.lab.name);
  }

  openLink(url: string): void {
    void openLink(this.shell, url);
  }
}
