import type { NextStep } from '../../../shared/model/forming.ts';
import { parseRemedyCommand, type Remedy } from '../../../shared/verdict/remedy.ts';
import { buildKeystrokes } from '../../../shared/walkthrough/terminal-keys.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import { formingWords as words } from './words.ts';

/** A command that neither succeeds nor fails visibly must not block the button for good. */
const resultTimeoutMs = 20_000;
const busyPollMs = 5000;

interface Dependencies {
  /** Resolves with the key of the terminal, or with null after it has shown why it could not type. */
  readonly typeAndWait: (node: string, keys: string) => Promise<string | null>;
  readonly listBusyShells: (node: string) => Promise<readonly string[]>;
  readonly applyRemedy: (remedy: Remedy) => Promise<void>;
}

/** What the buttons of the forming card do. */
export class FormingTasks {
  constructor(
    private readonly shell: Shell,
    private readonly lab: string,
    private readonly dependencies: Dependencies,
  ) {}

  /** Types a step's command into the terminal of its node, without Enter. */
  type({ node, command }: NextStep): void {
    void this.dependencies.typeAndWait(node, buildKeystrokes(command, false));
  }

  /**
   * Runs a step's command in the terminal of its node. Resolves when it may be run again: it could not be typed, or it
   * has ended a while ago.
   * @param isAwaited whether the card still waits for the result
   */
  async run({ node, command }: NextStep, isAwaited: () => boolean): Promise<void> {
    const key = await this.dependencies.typeAndWait(node, buildKeystrokes(command, true));
    if (key === null) return;
    for (let idleMs = 0; idleMs < resultTimeoutMs;) {
      await new Promise((resolve) => setTimeout(resolve, busyPollMs));
      if (!isAwaited()) return;
      idleMs = (await this.dependencies.listBusyShells(node)).includes(key) ? 0 : idleMs + busyPollMs;
    }
  }

  /** Starts or resumes the node that the next step needs. */
  async start({ command }: NextStep): Promise<void> {
    const { remedy } = parseRemedyCommand(command) ?? {};
    if (remedy !== undefined) await this.dependencies.applyRemedy(remedy);
  }

  async reset(node: string): Promise<void> {
    const { shell, lab } = this;
    const isConfirmed = await shell.questions.confirm({
      title: words.resetQuestion(node),
      lead: words.resetExplanation(node),
      cancelTitle: words.cancel,
      confirmTitle: words.resetButton(node),
      isDangerous: true,
    });
    if (isConfirmed)
      await this.#follow(() =>
        shell.callWithRecipeApproval('member.replace', { lab, node, force: true, stepByStep: true }),
      );
  }

  runAllRemaining(): Promise<void> {
    return this.#follow(() => this.shell.callWithRecipeApproval('lab.finish', { lab: this.lab, form: true }));
  }

  /** Shows the run in the card's place, so that the terminals stay. */
  async #follow(start: () => Promise<{ readonly runId: string }>): Promise<void> {
    const { shell, lab } = this;
    shell.showRunAsPanel(lab, null);
    const started = await shell.awaitOrShowError(start());
    if (started === undefined) shell.dismissRun(lab);
    else shell.followRun(lab, started.runId);
  }
}
