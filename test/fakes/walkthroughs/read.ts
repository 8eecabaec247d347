import { recipes as builtIn } from '../../../electron/products/index.ts';
import type { Catalogue } from '../../../electron/core/recipes/catalogue.ts';
import { readWalkthrough } from '../../../electron/features/walkthroughs/parsing/read-walkthrough.ts';
import { commandsOf } from '../../../electron/features/walkthroughs/tasks.ts';

/** Reads a walkthrough of one step. `body` begins in line 10, and `'''` in it stands for three backticks. */
export function readStep(body: string, { recipe = 'ovn-raft', front = '', recipes = builtIn as Catalogue } = {}) {
  const head = `---\ntitle: T\nminutes: 3\nrecipe: ${recipe}\n${front}\n---\n\n## One\n\n`;
  const { walkthrough, problems, warnings } = readWalkthrough(head + body.replaceAll("'''", '```'), recipes);
  const blocks = walkthrough?.steps.flatMap((step) => step.blocks) ?? [];
  const lines = (all: typeof warnings) => all.map(({ line, message, fix = '' }) => `${line}: ${message} ${fix}`.trim());
  return {
    walkthrough,
    blocks,
    commands: commandsOf(blocks).map(({ node, text }) => `${node ?? ''}$ ${text}`),
    mistakes: lines(problems),
    warnings: lines(warnings),
  };
}
