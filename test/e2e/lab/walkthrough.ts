import { readFileSync } from 'node:fs';
import { readWalkthrough } from '../../../electron/walkthroughs/read-walkthrough.ts';
import { recipes } from '../../../electron/recipes/index.ts';
import type { WalkthroughView } from '../../../shared/walkthrough-view.ts';
import type { Block } from '../../../shared/walkthrough.ts';

const text = readFileSync(new URL('../../../resources/walkthroughs/10-first-lab.md', import.meta.url), 'utf8');

/** The first walkthrough, as it is parsed. */
export const firstLab = () => readWalkthrough(text, recipes).walkthrough;

/** The first walkthrough at one of its steps, before the learner has done anything. */
export function walkthroughAt(lab: string, at: number, more: Partial<WalkthroughView> = {}): WalkthroughView {
  const walkthrough = firstLab();
  const step = walkthrough?.steps[at];
  if (walkthrough === null || step === undefined) throw new Error(`The walkthrough has no step ${at}.`);
  return {
    ...{ lab, name: 'first-lab', title: walkthrough.title, shipped: true, at, step, answers: {} },
    steps: walkthrough.steps.map(({ id, title }, index) => ({
      ...{ id, title, saved: index <= at },
      state: index < at ? 'done' : 'todo',
    })),
    checks: Object.fromEntries(
      blocksOf(step.blocks, 'checks')
        .flatMap(({ checks }) => checks)
        .map(({ id }) => [id, { state: 'open', message: 'There is no switch yet', since: 0 }]),
    ),
    commands: Object.fromEntries(
      blocksOf(step.blocks, 'command').map(({ id, text: line }) => [
        id,
        { line: line.replace('$lab', lab), ran: false, missing: [] },
      ]),
    ),
    ...{ complete: false, work: null, error: null, problems: [] },
    ...more,
  };
}

function blocksOf<T extends Block['type']>(blocks: readonly Block[], type: T): readonly Extract<Block, { type: T }>[] {
  return blocks.filter((block): block is Extract<Block, { type: T }> => block.type === type);
}
