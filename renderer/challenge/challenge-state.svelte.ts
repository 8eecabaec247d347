import { toWireError, type WireError } from '../../shared/errors.ts';
import type { ChallengeView, NextChallenge } from '../../shared/model/challenge.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';

const challengeTexts = words.challenge;

type ChallengeMethod = 'challenge.check' | 'challenge.hint' | 'challenge.giveUp' | 'challenge.close';

/** The state of the open lab's challenge, and the handlers for the buttons of the challenge pane. */
export class ChallengeState {
  #view = $state.raw<ChallengeView | null>(null);
  #pendingCall = $state<ChallengeMethod | null>(null);
  #error = $state.raw<WireError | null>(null);
  #hasOpenedTerminal = false;

  /** @param openTerminal opens a terminal on any node, and returns false if no node is known yet */
  constructor(
    private readonly shell: Shell,
    private readonly lab: string,
    private readonly openTerminal: () => boolean,
  ) {}

  /** Subscribes to the lab's challenge, and returns the function that unsubscribes. Call it in an `$effect`. */
  readonly watch = (): (() => void) =>
    this.shell.client.subscribe('challenge', { lab: this.lab }, (view) => (this.#view = view));

  /** Opens a terminal once the challenge is running, because challenges are solved in one. Call it in an `$effect`. */
  readonly openTerminalOnce = (): void => {
    if (this.#view?.state === 'running' && !this.#hasOpenedTerminal) this.#hasOpenedTerminal = this.openTerminal();
  };

  get view(): ChallengeView | null {
    return this.#view;
  }
  /** The RPC call in progress, or null. */
  get pendingCall(): ChallengeMethod | null {
    return this.#pendingCall;
  }
  /** The error of the last call, or null if it succeeded. */
  get error(): WireError | null {
    return this.#error;
  }

  async call(name: ChallengeMethod): Promise<void> {
    this.#pendingCall = name;
    this.#error = null;
    try {
      await this.shell.client.call(name, { lab: this.lab });
    } catch (thrown) {
      this.#error = toWireError(thrown);
    } finally {
      this.#pendingCall = null;
    }
  }

  /** Gives up after confirmation. */
  async giveUp(): Promise<void> {
    const question = {
      title: challengeTexts.giveUpQuestion,
      lead: challengeTexts.giveUpLead,
      cancelTitle: words.common.cancel,
      confirmTitle: challengeTexts.giveUpConfirm,
    };
    if (await this.shell.questions.confirm(question)) await this.call('challenge.giveUp');
  }

  /** After confirmation, starts the suggested challenge in a new lab. */
  async startNext({ recipe, title, level, seed }: NextChallenge): Promise<void> {
    const { shell } = this;
    const question = {
      title: challengeTexts.startNextQuestion,
      lead: `${challengeTexts.nextChallenge(title, level)}. ${challengeTexts.startNextLead(this.lab)}`,
      cancelTitle: words.common.cancel,
      confirmTitle: challengeTexts.start,
    };
    if (!(await shell.questions.confirm(question))) return;
    const started = await shell.awaitOrShowError(
      shell.callWithRecipeApproval('challenge.start', { recipe, level, seed }),
    );
    if (started === undefined) return;
    shell.followRun(started.lab, started.runId, 'deploy');
    shell.router.go({ page: 'lab', lab: started.lab });
  }

  /** After confirmation, destroys the lab and deploys the same challenge again. */
  async restart(): Promise<void> {
    const { shell, lab } = this;
    const question = {
      title: challengeTexts.startAgainQuestion,
      lead: challengeTexts.startAgainLead(lab),
      cancelTitle: words.common.cancel,
      confirmTitle: challengeTexts.startAgainConfirm,
    };
    if (!(await shell.questions.confirm({ ...question, isDangerous: true }))) return;
    // During this call, the app switches to the page that shows the old lab's destruction, so navigate back afterwards.
    const started = await shell.awaitOrShowError(shell.callWithRecipeApproval('challenge.again', { lab }));
    if (started === undefined) return;
    shell.followRun(lab, started.runId, 'deploy');
    shell.router.go({ page: 'lab', lab });
  }
}
