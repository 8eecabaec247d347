import { LabError } from '../../../../../shared/errors.ts';

/** A command that only reads, for a node of the cluster. */
export interface Question {
  /** Names the question. As long as the cluster does not change, the same label has the same answer. */
  readonly label: string;
  readonly words: readonly string[];
  readonly stdin?: string;
  /** Missing if any node can answer. */
  readonly node?: string;
}

export interface Answer {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** @throws LabError if the command cannot be run, or does not end in time */
export type Ask = (question: Question) => Promise<Answer>;

/** The answer to a question that has to succeed. @throws LabError 'source/unreadable' with the last line of the tool */
export async function answerTo(ask: Ask, question: Question): Promise<Answer> {
  const answer = await ask(question);
  if (answer.exitCode === 0) return answer;
  const last = answer.stderr.trim().split('\n').at(-1) ?? '';
  throw new LabError('source/unreadable', last === '' ? `${question.words[0]}: exit code ${answer.exitCode}` : last);
}
