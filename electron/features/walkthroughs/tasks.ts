import { plural } from '../../../shared/text/sentences.ts';
import type {
  WalkthroughBlock,
  WalkthroughCheck,
  CommandBlock,
  QuestionBlock,
  Walkthrough,
} from '../../../shared/walkthrough/walkthrough.ts';

/**
 * A part of a walkthrough step that is completed as a whole: commands, and the checks that they fulfil. The commands
 * come before the checks, or follow them in a hint or a solution.
 */
export interface WalkthroughTask {
  readonly commands: readonly CommandBlock[];
  readonly checks: readonly WalkthroughCheck[];
}

/** Groups the blocks of a step into its tasks, in order. Only the last task can be without checks. */
export function groupIntoTasks(blocks: readonly WalkthroughBlock[]): readonly WalkthroughTask[] {
  const tasks: { commands: CommandBlock[]; checks: WalkthroughCheck[]; hasCommandsAfterChecks: boolean }[] = [];
  /** Returns the current task. Starts a new one if there is none yet, or if the current one `isComplete`. */
  const getOrStartTask = (isComplete: (current: (typeof tasks)[number]) => boolean) => {
    const current = tasks.at(-1);
    if (current !== undefined && !isComplete(current)) return current;
    const newTask = { commands: [], checks: [], hasCommandsAfterChecks: false };
    tasks.push(newTask);
    return newTask;
  };
  for (const block of flattenBlocks(blocks)) {
    if (block.type === 'checks') getOrStartTask((task) => task.hasCommandsAfterChecks).checks.push(...block.checks);
    else if (block.type === 'command') getOrStartTask(({ checks }) => checks.length > 0).commands.push(block);
    else if (block.type === 'hint' || block.type === 'solution') {
      const commands = listCommandBlocks(block.blocks);
      if (commands.length === 0) continue;
      // The commands of a hint or a solution always belong to the current task.
      const current = getOrStartTask(() => false);
      current.commands.push(...commands);
      current.hasCommandsAfterChecks = current.checks.length > 0;
    }
  }
  return tasks;
}

/** Replaces lists and quotes by the blocks in them, which count like top-level blocks. */
function flattenBlocks(blocks: readonly WalkthroughBlock[]): readonly WalkthroughBlock[] {
  return blocks.flatMap((block) => {
    if (block.type === 'list') return block.items.flatMap(flattenBlocks);
    return block.type === 'quote' ? flattenBlocks(block.blocks) : [block];
  });
}

/** Returns all commands in these blocks, including those in hints and solutions. */
export function listCommandBlocks(blocks: readonly WalkthroughBlock[]): readonly CommandBlock[] {
  return flattenBlocks(blocks).flatMap((block) => {
    if (block.type === 'command') return [block];
    return block.type === 'hint' || block.type === 'solution' ? listCommandBlocks(block.blocks) : [];
  });
}

/** Returns all questions in the blocks of a step. */
export const listQuestionBlocks = (blocks: readonly WalkthroughBlock[]): readonly QuestionBlock[] =>
  flattenBlocks(blocks).filter((block) => block.type === 'question');

/** Returns all checks in the blocks of a step. */
export const listStepChecks = (blocks: readonly WalkthroughBlock[]): readonly WalkthroughCheck[] =>
  groupIntoTasks(blocks).flatMap(({ checks }) => checks);

/** Describes the size of a walkthrough, e.g. `3 steps, 1 command, 2 checks`. */
export function describeWalkthroughSize({ steps }: Walkthrough): string {
  const blocks = steps.flatMap((step) => step.blocks);
  const counts = {
    step: steps.length,
    command: listCommandBlocks(blocks).length,
    check: listStepChecks(blocks).length,
  };
  return Object.entries(counts)
    .map(([word, count]) => `${count} ${plural(count, word, `${word}s`)}`)
    .join(', ');
}
