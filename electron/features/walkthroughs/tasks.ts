import { plural } from '../../../shared/text/sentences.ts';
import type {
  Block,
  Check,
  CommandBlock,
  QuestionBlock,
  Walkthrough,
} from '../../../shared/walkthrough/walkthrough.ts';

/**
 * A part of a step that is done as a whole: commands, and the checks that they fulfil. Commands come before the checks,
 * or follow them in a hint or solution.
 */
export interface Task {
  readonly commands: readonly CommandBlock[];
  readonly checks: readonly Check[];
}

/** The tasks of a step, in order. Only the last one can have no checks. */
export function tasksOf(blocks: readonly Block[]): readonly Task[] {
  const tasks: { commands: CommandBlock[]; checks: Check[]; isSolved: boolean }[] = [];
  /** The current task, or a new one if the current one `isOver`. */
  const task = (isOver: (current: (typeof tasks)[number]) => boolean) => {
    const current = tasks.at(-1);
    if (current !== undefined && !isOver(current)) return current;
    const next = { commands: [], checks: [], isSolved: false };
    tasks.push(next);
    return next;
  };
  for (const block of flat(blocks)) {
    if (block.type === 'checks') task(({ isSolved }) => isSolved).checks.push(...block.checks);
    else if (block.type === 'command') task(({ checks }) => checks.length > 0).commands.push(block);
    else if (block.type === 'hint' || block.type === 'solution') {
      const commands = commandsOf(block.blocks);
      if (commands.length === 0) continue;
      const current = task(() => false);
      current.commands.push(...commands);
      current.isSolved = current.checks.length > 0;
    }
  }
  return tasks;
}

/** Blocks in lists and quotes are as good as others. */
function flat(blocks: readonly Block[]): readonly Block[] {
  return blocks.flatMap((block) => {
    if (block.type === 'list') return block.items.flatMap(flat);
    return block.type === 'quote' ? flat(block.blocks) : [block];
  });
}

/** All commands, also those in hints and solutions. */
export function commandsOf(blocks: readonly Block[]): readonly CommandBlock[] {
  return flat(blocks).flatMap((block) => {
    if (block.type === 'command') return [block];
    return block.type === 'hint' || block.type === 'solution' ? commandsOf(block.blocks) : [];
  });
}

/** All questions of a step. */
export const questionsOf = (blocks: readonly Block[]): readonly QuestionBlock[] =>
  flat(blocks).filter((block) => block.type === 'question');

/** All checks of a step. */
export const checksOf = (blocks: readonly Block[]): readonly Check[] => tasksOf(blocks).flatMap(({ checks }) => checks);

/** E.g. `3 steps, 1 command, 2 checks`. */
export function sizeOf({ steps }: Walkthrough): string {
  const blocks = steps.flatMap((step) => step.blocks);
  const counts = { step: steps.length, command: commandsOf(blocks).length, check: checksOf(blocks).length };
  return Object.entries(counts)
    .map(([word, count]) => `${count} ${plural(count, word, `${word}s`)}`)
    .join(', ');
}
