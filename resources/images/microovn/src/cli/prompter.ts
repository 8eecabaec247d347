import type { CommandEnvironment } from './command.ts';
import { CommandError } from './command-error.ts';

/**
 * Prompts the user on stdout for `microovn init`, and reads the answers from stdin. An empty answer selects the
 * default.
 */
export class Prompter {
  constructor(private readonly terminal: Pick<CommandEnvironment, 'out' | 'err' | 'readLine'>) {}

  /**
   * Asks a question until the answer is y, yes, n or no, in upper or lower case.
   * @throws CommandError `EOF` at the end of the input, like the other methods
   */
  async yesOrNo(question: string, fallback: boolean): Promise<boolean> {
    for (;;) {
      const answer = await this.answer(`${question} (yes/no) [default=${fallback ? 'yes' : 'no'}]: `);
      if (answer === '') return fallback;
      if (/^(y|yes)$/i.test(answer)) return true;
      if (/^(n|no)$/i.test(answer)) return false;
      this.terminal.err('Invalid input, try again.\n\n');
    }
  }

  /**
   * Prompts for text until `findProblem` returns null for the answer. An empty problem rejects the answer without a
   * reason. `fallback` is shown as the default, and replaces an empty answer before it is checked.
   */
  async text(
    question: string,
    fallback: string | null,
    findProblem: (answer: string) => string | null,
  ): Promise<string> {
    const prompt = fallback === null ? `${question}: ` : `${question} [default=${fallback}]: `;
    for (;;) {
      const answer = (await this.answer(prompt)) || (fallback ?? '');
      const problem = findProblem(answer);
      if (problem === null) return answer;
      this.terminal.err(problem === '' ? 'Invalid input, try again.\n\n' : `Invalid input: ${problem}\n\n`);
    }
  }

  private async answer(prompt: string): Promise<string> {
    this.terminal.out(prompt);
    const line = await this.terminal.readLine();
    if (line === null) throw new CommandError('EOF');
    return line.trim();
  }
}

/**
 * A validator for {@link Prompter.text} that accepts any non-empty answer. It rejects an empty answer without giving a
 * reason.
 */
export function validateNotEmpty(answer: string): string | null {
  return answer === '' ? '' : null;
}
