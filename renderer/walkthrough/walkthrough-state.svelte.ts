import * as v from 'valibot';
import { untrack } from 'svelte';
import { SvelteSet } from 'svelte/reactivity';
import { quorumOf } from '../../shared/verdict/quorum.ts';
import { keysFor } from '../../shared/walkthrough/terminal-keys.ts';
import type { WalkthroughView } from '../../shared/walkthrough/view.ts';
import { secondPrimaryBy } from '../../shared/verdict/second-primary.ts';
import { Remedies } from '../lib/remedies.ts';
import type { CommandBlock, LabAction, Target, WalkthroughCard } from '../../shared/walkthrough/walkthrough.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { isHarm } from '../lab/breaking/expect.ts';
import { harmQuestion } from '../lab/breaking/question.ts';
import type { LabState } from '../lab/lab-state.svelte.ts';
import { keepStored, readStored } from '../lab/stored.ts';
import { LabTasks } from '../lib/lab-tasks.ts';
import { openLink } from '../lib/open-link.ts';
import type { Question } from '../lib/questions.svelte.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';
import { actionTitle } from './action-title.ts';
import { comebackOf, promotionQuestion, actionNow } from './splits.ts';
import { WalkthroughTasks } from './walkthrough-tasks.ts';

const text = words.walkthrough;

interface Parts {
  readonly first: { dismiss(): void };
  typeInto(node: string, command: string, busy?: readonly string[]): void;
  showShell(node: string, key?: string | null): void;
}

/** The walkthrough of the lab on the screen: what the pane shows, and what its buttons do. */
export class WalkthroughState {
  #view = $state.raw<WalkthroughView | null>(null);
  #isOpen = $state(true);
  #pointed = $state.raw<Target | null>(null);
  /** What a terminal was last shown for. The learner can choose another one afterwards. */
  readonly #shown = { step: '', typing: '' };
  /** Runs that belong to the walkthrough. The pane shows their progress, so their steps are not shown again. */
  readonly #ownRuns = new SvelteSet<string>();

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
    private readonly parts: Parts,
    private readonly storage: Storage,
  ) {
    this.#isOpen = readStored(storage, lab.name, 'walkthrough', v.boolean()) ?? true;
  }

  /** For an effect. The checks only run while the pane is open. */
  readonly watch = (): (() => void) | undefined => {
    if (!this.#isOpen) return undefined;
    return this.shell.client.subscribe(
      'walkthrough',
      { lab: this.lab.name },
      (view) => this.#take(view),
      () => this.#take(null),
    );
  };

  #take(view: WalkthroughView | null): void {
    const runId = view?.work?.runId ?? null;
    if (runId !== null) this.#ownRuns.add(runId);
    // Somebody who does a walkthrough needs no second introduction afterwards.
    if (view !== null && this.#view === null) this.parts.first.dismiss();
    this.#view = view;
  }

  /** Null while the lab has no walkthrough, or the pane is hidden. */
  get view(): WalkthroughView | null {
    return this.#isOpen ? this.#view : null;
  }

  /** It is changing the lab at the moment. */
  get isWorking(): boolean {
    return this.#view !== null && this.#view.work !== null;
  }

  get isHidden(): boolean {
    return !this.#isOpen;
  }

  /** Whether a run belongs to the walkthrough. */
  owns(runId: string): boolean {
    return this.#ownRuns.has(runId);
  }

  show(isOpen: boolean): void {
    this.#isOpen = isOpen;
    keepStored(this.storage, this.lab.name, 'walkthrough', isOpen);
  }

  /** What the words under the pointer stand for. */
  get pointed(): Target | null {
    return this.#pointed;
  }

  point(target: Target | null): void {
    this.#pointed = target;
  }

  /** The node that a target means now, e.g. the present leader. Null for other things, and if there is none. */
  nodeOf(target: Target): string | null {
    if (target.kind === 'node') return target.node;
    if (target.kind !== 'leader') return null;
    const database = this.lab.live?.databases.find(({ id }) => id === target.database);
    return database === undefined ? null : quorumOf(database).leader;
  }

  /** Selects what the words stand for. */
  choose(target: Target): void {
    const node = this.nodeOf(target);
    if (node !== null) this.lab.selectNode(node);
    else if (target.kind === 'database') this.lab.selectDatabase(target.database);
  }

  /**
   * For an effect. Shows the terminal of a step's first command when the step begins, and the one in which "Do it for
   * me" types. Neither takes the keyboard.
   */
  showTerminal(): void {
    const view = this.#view;
    if (view === null || view.waiting || view.end !== null) return;
    const { work, step, firstNode } = view;
    const typing = work?.terminal;
    const place = typing === undefined ? '' : `${typing.node} ${typing.key ?? ''}`;
    if (typing !== undefined && place !== this.#shown.typing)
      untrack(() => this.parts.showShell(typing.node, typing.key));
    this.#shown.typing = place;
    // A jump begins its step again.
    if (work?.kind === 'jump') this.#shown.step = '';
    if (work !== null || this.#shown.step === step.id) return;
    this.#shown.step = step.id;
    if (firstNode !== null) untrack(() => this.parts.showShell(firstNode));
  }

  /** Types a command into the terminal of its node. @param enter also runs it */
  async type({ id }: CommandBlock, enter: boolean): Promise<void> {
    const filled = await this.shell.attempt(
      this.shell.client.call('walkthrough.fill', { lab: this.lab.name, command: id }),
    );
    if (filled !== undefined) this.parts.typeInto(filled.node, keysFor(filled.text, enter), filled.busy);
  }

  /** E.g. `Kill node-1`. */
  titleOf(action: LabAction): string {
    return actionTitle(action, {
      action: (id) => this.lab.recipe?.actions.find((action) => action.id === id)?.title,
      recipe: (kind) => this.shell.stores.recipe(kind)?.title,
    });
  }

  /** Whether a question comes before an action, because it can break something. */
  asks(action: LabAction): boolean {
    const { live } = this.lab;
    const comeback = comebackOf(action, live);
    if (live !== null && comeback !== null && secondPrimaryBy(live, comeback, []) !== null) return true;
    return action.verb === 'node' ? isHarm(action.action) : !['add-member', 'capture', 'heal'].includes(action.verb);
  }

  /** Runs one of Quorate's own commands. Asks first, as the menus do. */
  async run({ id, action }: CommandBlock): Promise<void> {
    if (action === null) return;
    const now = actionNow(action, this.lab.live);
    const comeback = now && comebackOf(now, this.lab.live);
    const checked = comeback && (await new Remedies(this.shell).check(this.lab.name, comeback, this.titleOf(action)));
    if (checked === 'no') return;
    const asks = checked !== 'agreed' && this.asks(now ?? action);
    if (asks && !(await this.shell.questions.ask(this.#question(now ?? action, id, now && this.lab.live)))) return;
    this.lab.past.live();
    await this.shell.attempt(this.shell.client.call('walkthrough.run', { lab: this.lab.name, command: id }));
  }

  /** @param view null if nothing can be forecast */
  #question(action: LabAction, id: string, view: LabView | null): Question {
    if (action.verb === 'node' && isHarm(action.action) && action.node !== null && view !== null)
      return harmQuestion(view, action.node, action.action, { lines: this.lab.nodeLines, measured: false });
    const info = action.verb === 'do' ? this.lab.recipe?.actions.find((one) => one.id === action.id) : undefined;
    const command = [text.ownCommand, `\`${this.#view?.commands[id]?.line ?? ''}\``] as const;
    const promotion = view && promotionQuestion(view, action, info?.promotes, this.titleOf(action));
    if (promotion !== null) return { ...promotion, facts: [command] };
    return {
      title: `${this.titleOf(action)}?`,
      lead: info?.help ?? text.actionLead[action.verb],
      facts: [...(info?.loses === undefined ? [] : [[text.loses, info.loses] as const]), command],
      keep: words.common.cancel,
      go: text.act,
      danger: true,
    };
  }

  answer(question: string, choice: number): void {
    void this.shell.attempt(this.shell.client.call('walkthrough.answer', { lab: this.lab.name, question, choice }));
  }

  /** Shows another step. Changes nothing in the lab. */
  go(step: number): void {
    void this.shell.attempt(this.shell.client.call('walkthrough.show', { lab: this.lab.name, step }));
  }

  /** Puts the lab back to the start of a step. */
  async jump(step: number): Promise<void> {
    const view = this.#view;
    const target = view?.steps[step];
    if (view === null || target === undefined) return;
    const agreed = await this.shell.questions.ask({
      title: step === view.at ? text.restartTitle : text.jumpTitle(step + 1),
      lead: (target.saved ? text.jumpLead : text.jumpLeadSlow)(target.title),
      keep: words.common.cancel,
      go: text.jumpGo,
      danger: true,
    });
    // The pane shows an error of this.
    if (agreed) await this.shell.client.call('walkthrough.jump', { lab: this.lab.name, step }).catch(() => undefined);
  }

  async solve(): Promise<void> {
    this.lab.past.live();
    // The pane shows an error of this.
    await this.shell.client.call('walkthrough.solve', { lab: this.lab.name }).catch(() => undefined);
  }

  stop(): void {
    void this.shell.attempt(this.shell.client.call('walkthrough.stop', { lab: this.lab.name }));
  }

  finish(): void {
    void this.shell.attempt(this.shell.client.call('walkthrough.finish', { lab: this.lab.name }));
  }

  async leave(): Promise<void> {
    await this.shell.attempt(this.shell.client.call('walkthrough.leave', { lab: this.lab.name }));
  }

  cardOf(name: string | null): WalkthroughCard | undefined {
    return this.shell.stores.walkthroughs.find((card) => card.name === name);
  }

  async startNext(card: WalkthroughCard): Promise<void> {
    await this.shell.attempt(new WalkthroughTasks(this.shell).start(card));
  }

  /** Asks first. */
  async destroy(): Promise<void> {
    await new LabTasks(this.shell).destroy(this.lab.name);
  }

  openLink(url: string): void {
    void openLink(this.shell, url);
  }
}
