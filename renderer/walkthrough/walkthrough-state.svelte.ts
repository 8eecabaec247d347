import * as v from 'valibot';
import { SvelteSet } from 'svelte/reactivity';
import { quorumOf } from '../../shared/quorum.ts';
import type { WalkthroughView } from '../../shared/walkthrough-view.ts';
import type { CommandBlock, LabAction, Target } from '../../shared/walkthrough.ts';
import { isHarm } from '../lab/breaking/expect.ts';
import { harmQuestion } from '../lab/breaking/question.ts';
import type { LabState } from '../lab/lab-state.svelte.ts';
import { keepStored, readStored } from '../lab/stored.ts';
import { openLink } from '../lib/open-link.ts';
import type { Question } from '../lib/questions.svelte.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';

const text = words.walkthrough;

/** The walkthrough of the lab on the screen: what the pane shows, and what its buttons do. */
export class WalkthroughState {
  #view = $state.raw<WalkthroughView | null>(null);
  #isOpen = $state(true);
  #pointed = $state.raw<Target | null>(null);
  /** Ids of the commands that this page is running. */
  readonly #running = new SvelteSet<string>();
  /** Runs that belong to the walkthrough. The pane shows their progress, so their steps are not shown in its place. */
  readonly #ownRuns = new SvelteSet<string>();

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
    private readonly parts: { typeInto(node: string, command: string): void },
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

  isRunning({ id }: CommandBlock): boolean {
    return this.#running.has(id);
  }

  /** Types a command into the terminal of its node. @param enter also runs it */
  async type({ id }: CommandBlock, enter: boolean): Promise<void> {
    const filled = await this.shell.attempt(
      this.shell.client.call('walkthrough.fill', { lab: this.lab.name, command: id }),
    );
    if (filled === undefined) return;
    this.parts.typeInto(filled.node, enter ? `${filled.text.replaceAll('\n', '\r')}\r` : asPasted(filled.text));
  }

  /** Runs one of Quorate's own commands. Asks first, as the menus do. */
  async run(command: CommandBlock): Promise<void> {
    const question = command.action === null ? null : this.#question(command.action, command.text);
    if (question !== null && !(await this.shell.questions.ask(question))) return;
    this.lab.past.live();
    this.#running.add(command.id);
    const { client } = this.shell;
    await this.shell.attempt(client.call('walkthrough.run', { lab: this.lab.name, command: command.id }));
    this.#running.delete(command.id);
  }

  /** Null if the action breaks nothing. */
  #question(action: LabAction, line: string): Question | null {
    const view = this.lab.live;
    if (action.verb === 'node' && !isHarm(action.action)) return null;
    if (action.verb === 'add-member') return null;
    if (action.verb === 'node' && isHarm(action.action) && action.node !== null && view !== null)
      return harmQuestion(view, action.node, action.action, { engine: this.shell.stores.engine, measured: false });
    return { title: text.actionTitle, lead: `\`${line}\``, keep: words.common.cancel, go: text.run, danger: true };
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
      title: step === view.at ? text.restartTitle : text.jumpTitle(target.title),
      lead: target.saved ? text.jumpLead : text.jumpLeadSlow,
      keep: words.common.cancel,
      go: text.jumpGo,
      danger: true,
    });
    // The pane shows an error of this.
    if (agreed) await this.shell.client.call('walkthrough.jump', { lab: this.lab.name, step }).catch(() => undefined);
  }

  async solve(): Promise<void> {
    await this.shell.client.call('walkthrough.solve', { lab: this.lab.name }).catch(() => undefined);
  }

  async leave(isFinished: boolean): Promise<void> {
    const title = this.#view?.title ?? '';
    const left = await this.shell.attempt(
      this.shell.client.call('walkthrough.leave', { lab: this.lab.name }).then(() => true),
    );
    if (left === true && isFinished)
      this.shell.toasts.show({ mark: 'ok', title: text.finishedToast(title), note: text.finishedNote(this.lab.name) });
  }

  openLink(url: string): void {
    void openLink(this.shell, url);
  }
}

/** Several lines are pasted, so that the shell does not run them yet. */
function asPasted(command: string): string {
  return command.includes('\n') ? `\x1b[200~${command}\x1b[201~` : command;
}
