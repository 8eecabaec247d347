import type { RenderProcessGoneDetails } from 'electron';
import type { Ask } from './question.ts';

const explanationByReason: Readonly<Record<RenderProcessGoneDetails['reason'], string>> = {
  'clean-exit': 'Its process exited',
  'abnormal-exit': 'Its process exited with an error',
  killed: 'Its process was killed',
  crashed: 'Its process crashed',
  oom: 'It ran out of memory',
  'launch-failed': 'Its process could not be started',
  'integrity-failure': "It failed Windows' check of code integrity",
  'memory-eviction': 'The system ended its process to free memory',
};
const reassurance = 'Labs, runs and the shells of terminals are not affected.';

/** What a {@link PageRecovery} does to the window and the app. */
export interface PageRecoveryDeps {
  readonly ask: Ask;
  reload(): void;
  /** Kills the page's process, which a hanging page needs before it can be reloaded. */
  killPage(): void;
  quit(): void;
  log(line: string): void;
}

/** Tells the user why the page has crashed or that it hangs, and offers to reload it. */
export class PageRecovery {
  /** Closes the question about a hanging page. Null while there is none. */
  #hangQuestion: AbortController | null = null;
  #isKillExpected = false;

  constructor(private readonly deps: PageRecoveryDeps) {}

  async handleGone({ reason, exitCode }: RenderProcessGoneDetails): Promise<void> {
    this.#hangQuestion?.abort();
    if (this.#isKillExpected) {
      this.#isKillExpected = false;
      return;
    }
    const explanation = `${explanationByReason[reason]} (${reason}, code ${exitCode}).`;
    this.deps.log(`The page is gone. ${explanation}`);
    const { choice } = await this.deps.ask({
      type: 'error',
      message: 'The page of Quorate has stopped.',
      detail: `${explanation} ${reassurance}`,
      buttons: [
        ['reload', 'Reload'],
        ['quit', 'Quit'],
      ],
      cancelChoice: 'reload',
    });
    if (choice === 'reload') this.deps.reload();
    else this.deps.quit();
  }

  async handleUnresponsive(): Promise<void> {
    if (this.#hangQuestion !== null) return;
    this.#hangQuestion = new AbortController();
    this.deps.log('The page is not responding.');
    const { choice } = await this.deps.ask(
      {
        type: 'warning',
        message: 'The page of Quorate is not responding.',
        detail: `A script is keeping it busy, or this computer is overloaded. ${reassurance}`,
        buttons: [
          ['wait', 'Wait'],
          ['reload', 'Reload'],
        ],
        cancelChoice: 'wait',
      },
      this.#hangQuestion.signal,
    );
    this.#hangQuestion = null;
    if (choice === 'wait') return;
    this.#isKillExpected = true;
    this.deps.killPage();
    this.deps.reload();
  }

  handleResponsive(): void {
    this.#hangQuestion?.abort();
  }
}
