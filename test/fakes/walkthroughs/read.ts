import { recipes as builtIn } from '../../../electron/products/index.ts';
import type { Catalogue } from '../../../electron/core/recipes/catalogue.ts';
import { readWalkthrough } from '../../../electron/features/walkthroughs/parsing/read-walkthrough.ts';
import { listCommandBlocks } from '../../../electron/features/walkthroughs/tasks.ts';

/**
 * Parses a walkthrough that has a single step with this Markdown `body`, and returns its blocks, commands, validation
 * errors (`mistakes`) and warnings. `body` begins on line 10 of the file, and `'''` in it stands for three backticks.
 * The option `front` adds a line to the front matter.
 */
export function parseSingleStepWalkthrough(
  body: string,
  { recipe = 'ovn-raft', front = '', recipes = builtIn as Catalogue } = {},
) {
  const head = `---\ntitle: T\nminutes: 3\nrecipe: ${recipe}\n${front}\n---\n\n## One\n\n`;
  const { walkthrough, problems, warnings } = readWalkthrough(head + body.replaceAll("'''", '```'), recipes);
  const blocks = walkthrough?.steps.flatMap((step) => step.blocks) ?? [];
  const formatProblems = (items: typeof warnings) =>
    items.map(({ line, message, fix = '' }) => `${line}: ${message} ${fix}`.trim());
  return {
    walkthrough,
    blocks,
    commands: listCommandBlocks(blocks).map(({ node, text }) => `${node ?? ''}$ ${text}`),
    mistakes: formatProblems(problems),
    warnings: formatProblems(warnings),
  };
}
