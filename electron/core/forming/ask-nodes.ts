import { LabError } from '../../../shared/errors.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import type { FoundNode } from '../../engines/found-resources.ts';

/** A line for Bash that changes nothing, and the node in which it runs. */
export interface Question {
  readonly node: string;
  readonly line: string;
}

/** The output of each question that has succeeded, and null for one that has failed. Unanswered ones are missing. */
export type Answers = ReadonlyMap<Question, string | null>;

const timeoutSeconds = 5;

/** Prints the exit code and output of each argument. `timeout` exits with 124, which is no answer. */
const script = `for line; do output=$(timeout ${timeoutSeconds} bash -c "$line" 2>/dev/null </dev/null); printf '%s %s\\0' $? "$output"; done`;

/** Whether a line of `ps` is that of a shell that asks questions, and so has them among its arguments. */
export const isAskingProcess = (commandLine: string): boolean => commandLine.includes(script);

/** Asks each running node its questions in a single exec. A node that does not respond leaves them unanswered. */
export async function askNodes(
  engine: Pick<NodeAccess, 'exec'>,
  nodes: readonly FoundNode[],
  questions: readonly Question[],
): Promise<Answers> {
  const answers = new Map<Question, string | null>();
  const askNode = async ({ id, node, timeoutFactor = 1 }: FoundNode) => {
    const own = questions.filter((question) => question.node === node);
    if (own.length === 0) return;
    const argv = ['bash', '-c', script, 'ask', ...own.map(({ line }) => line)];
    try {
      const { stdout } = await engine.exec(id, argv, {
        timeoutMs: (own.length + 1) * timeoutSeconds * 1000 * timeoutFactor,
      });
      const results = stdout.split('\0');
      for (const [index, question] of own.entries()) {
        const [, exitCode, output = ''] = /^(\d+) (.*)$/s.exec(results[index] ?? '') ?? [];
        if (exitCode !== undefined && exitCode !== '124') answers.set(question, exitCode === '0' ? output : null);
      }
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
    }
  };
  await Promise.all(nodes.filter(({ state }) => state === 'running').map(askNode));
  return answers;
}
