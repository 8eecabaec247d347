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

/**
 * Groups the blocks of a step into its tasks, in order. A task has commands, then checks, then the commands of hints
 * and solutions, and any of these can be missing. A command or check that would break this order starts the next task.
 * Only the last task can be without checks.
 */
export function groupIntoTasks(blocks: readonly WalkthroughBlock[]): readonly WalkthroughTask[] {
  const tasks: { commands: CommandBlock[]; checks: WalkthroughCheck[]; hasCommandsAfterChecks: boolean }[] = [];
  const startTask = () => {
    const task: (typeof tasks)[number] = { commands: [], checks: [], hasCommandsAfterChecks: false };
    tasks.push(task);
    return task;
  };
  for (const block of flattenBlocks(blocks)) {
    const current = tasks.at(-1);
    if (block.type === 'command') {
      const task = current === undefined || current.checks.length > 0 ? startTask() : current;
      task.commands.push(block);
    } else if (block.type === 'checks') {
      const task = current === undefined || current.hasCommandsAfterChecks ? startTask() : current;
      task.checks.push(...block.checks);
    } else if (block.type === 'hint' || block.type === 'solution') {
      const commands = listCommandBlocks(block.blocks);
      if (commands.length === 0) continue;
      // These commands show how to fulfil the checks before them, so they always belong to the current task.
      const task = current ?? startTask();
      task.commands.push(...commands);
      task.hasCommandsAfterChecks = task.checks.length > 0;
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
