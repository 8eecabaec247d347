import { toWireError, type WireError } from '../../shared/errors.ts';
import type { ChallengeView } from '../../shared/model/challenge.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';

const text = words.challenge;

type Call = 'challenge.check' | 'challenge.hint' | 'challenge.giveUp' | 'challenge.close';

/** The challenge of the lab on the screen, and what its buttons do. */
export class ChallengeState {
  #view = $state.raw<ChallengeView | null>(null);
  #busy = $state<Call | null>(null);
  #error = $state.raw<WireError | null>(null);
  #hasShell = false;

  /** @param showShell opens a terminal on any node. False if no node is known yet */
  constructor(
    private readonly shell: Shell,
    private readonly lab: string,
    private readonly showShell: () => boolean,
  ) {}

  /** For an effect. */
  readonly watch = (): (() => void) =>
    this.shell.client.subscribe('challenge', { lab: this.lab }, (view) => (this.#view = view));

  /** A challenge is solved in a terminal, so one opens with it. For an effect. */
  readonly openShell = (): void => {
    if (this.#view?.state === 'running' && !this.#hasShell) this.#hasShell = this.showShell();
  };

  get view(): ChallengeView | null {
    return this.#view;
  }
  /** The call that is on its way. */
  get busy(): Call | null {
    return this.#busy;
  }
  /** Of the last call. */
  get error(): WireError | null {
    return this.#error;
  }

  async call(name: Call): Promise<void> {
    [this.#busy, this.#error] = [name, null];
    try {
      await this.shell.client.call(name, { lab: this.lab });
    } catch (thrown) {
      this.#error = toWireError(thrown);
    } finally {
      this.#busy = null;
    }
  }

  async giveUp(): Promise<void> {
    const question = { title: text.giveUpAsk, lead: text.giveUpLead, keep: words.common.cancel, go: text.giveUpGo };
    if (await this.shell.questions.ask(question)) await this.call('challenge.giveUp');
  }

  async again(): Promise<void> {
    const { shell, lab } = this;
    const question = { title: text.againAsk, lead: text.againLead(lab), keep: words.common.cancel, go: text.againGo };
    if (!(await shell.questions.ask({ ...question, danger: true }))) return;
    // The page of the destroy takes the place of this screen meanwhile.
    const started = await shell.attempt(shell.callApproved('challenge.again', { lab }));
    if (started === undefined) return;
    shell.follow(lab, started.runId, 'deploy');
    shell.router.go({ page: 'lab', lab });
  }
}
