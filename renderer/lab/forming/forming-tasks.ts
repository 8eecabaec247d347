import type { NextStep } from '../../../shared/model/forming.ts';
import { parseRemedyCommand, type Remedy } from '../../../shared/verdict/remedy.ts';
import { buildKeystrokes } from '../../../shared/walkthrough/terminal-keys.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import { formingWords as words } from './words.ts';

interface Dependencies {
  readonly typeInto: (node: string, keys: string) => void;
  readonly applyRemedy: (remedy: Remedy) => Promise<void>;
}

/** What the buttons of the forming card do. */
export class FormingTasks {
  constructor(
    private readonly shell: Shell,
    private readonly lab: string,
    private readonly dependencies: Dependencies,
  ) {}

  /** Types a step's command into the terminal of its node. */
  type({ node, command }: NextStep, pressesEnter: boolean): void {
    this.dependencies.typeInto(node, buildKeystrokes(command, pressesEnter));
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
