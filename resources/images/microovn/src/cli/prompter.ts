import type { CommandEnvironment } from './command.ts';
import { CommandError } from './command-error.ts';

const REJECTED_WITHOUT_REASON = '';

/**
 * Prompts the user on stdout for `microovn init`, and reads the answers from stdin. An empty answer selects the
 * default.
 */
export class Prompter {
  constructor(private readonly terminal: Pick<CommandEnvironment, 'print' | 'printError' | 'readLine'>) {}

  /**
   * Asks a question until the answer is y, yes, n or no, in upper or lower case.
   * @throws CommandError `EOF` at the end of the input, like the other methods
   */
  async askYesOrNo(question: string, defaultAnswer: boolean): Promise<boolean> {
    for (;;) {
      const answer = await this.readAnswer(`${question} (yes/no) [default=${defaultAnswer ? 'yes' : 'no'}]: `);
      if (answer === '') return defaultAnswer;
      if (/^(y|yes)$/i.test(answer)) return true;
      if (/^(n|no)$/i.test(answer)) return false;
      this.terminal.printError('Invalid input, try again.\n\n');
    }
  }

  /**
   * Prompts for text until `findProblem` accepts the answer.
   * @param defaultAnswer replaces an empty answer before it is checked
   * @param findProblem returns why an answer is rejected, or null to accept it
   */
  async askText(
    question: string,
    defaultAnswer: string | null,
    findProblem: (answer: string) => string | null,
  ): Promise<string> {
    const prompt = defaultAnswer === null ? `${question}: ` : `${question} [default=${defaultAnswer}]: `;
    for (;;) {
      const answer = (await this.readAnswer(prompt)) || (defaultAnswer ?? '');
      const problem = findProblem(answer);
      if (problem === null) return answer;
      this.terminal.printError(
        problem === REJECTED_WITHOUT_REASON ? 'Invalid input, try again.\n\n' : `Invalid input: ${problem}\n\n`,
      );
    }
  }

  private async readAnswer(prompt: string): Promise<string> {
    this.terminal.print(prompt);
    const line = await this.terminal.readLine();
    if (line === null) throw new CommandError('EOF');
    return line.trim();
  }
}

/** A validator for {@link Prompter.askText} that accepts any non-empty answer. */
export function validateNotEmpty(answer: string): string | null {
  return answer === '' ? REJECTED_WITHOUT_REASON : null;
}
