import { recipes } from '../../../electron/products/index.ts';
import { substituteFoundNodes } from '../../../electron/features/walkthroughs/checks/found-nodes.ts';
import { readWalkthrough } from '../../../electron/features/walkthroughs/parsing/read-walkthrough.ts';
import { listStepChecks, listCommandBlocks } from '../../../electron/features/walkthroughs/tasks.ts';
import type { WalkthroughView } from '../../../shared/walkthrough/view.ts';

const text = `---
title: Your first lab in three minutes
minutes: 3
recipe: ovn-raft
nodes: 3
---

See a real cluster, and take its leader away.

## Look around

[The bar at the top](#verdict) says how many nodes the cluster can lose. Add a switch on [node-1](#node-1):

\`\`\`bash node-1
ovn-nbctl ls-add my-switch
\`\`\`

- [ ] The switch exists \`logical.switches.my-switch\`

## Take the leader away

All changes go through [the leader](#leader-nb).

\`\`\`bash quorate
quorate kill $lab node-1
\`\`\`

- [ ] node-1 is down \`nodes.node-1.state = stopped\`

## Change something while a node is down

\`\`\`bash node-2 save=token
ovn-nbctl --no-leader-only --db=unix:/var/run/ovn/ovnnb_db.sock --timeout=5 --bare --columns=name find logical_switch
\`\`\`

\`\`\`bash node-3 fails
timeout 20 ovn-nbctl ls-add $token
\`\`\`

\`\`\`bash node-3
ovn-nbctl ls-add still-works -- ls-del $token
\`\`\`

- [ ] The cluster accepted the change \`logical.switches.still-works\`

## How many nodes can it lose now?

- [x] None: two nodes are left, and a majority of three is two.
- [ ] One: a single node would be left, which is no majority of three.
`;

/** A short walkthrough with each kind of block, as it is parsed. */
export const firstLab = () => readWalkthrough(text, recipes).walkthrough;

/** That walkthrough at one of its steps, before the learner has done anything. */
export function walkthroughAt(lab: string, at: number, more: Partial<WalkthroughView> = {}): WalkthroughView {
  return viewOfStep(firstLab(), lab, at, more);
}

/** Builds the view of any walkthrough at step `at`, before the learner has done anything. */
export function viewOfStep(
  walkthrough: ReturnType<typeof firstLab>,
  lab: string,
  at: number,
  more: Partial<WalkthroughView> = {},
): WalkthroughView {
  const written = walkthrough?.steps[at];
  if (walkthrough === null || written === undefined) throw new Error(`The walkthrough has no step ${at}.`);
  const found = Object.keys(walkthrough.find ?? {}).map((name, index) => [name, `node-${(index % 3) + 1}`] as const);
  const step = substituteFoundNodes(written, new Map(found));
  const commands = listCommandBlocks(step.blocks);
  return {
    lab,
    name: 'first-lab',
    title: walkthrough.title,
    shipped: true,
    at,
    step,
    answers: {},
    steps: walkthrough.steps.map(({ id, title }, index) => ({
      id,
      title,
      hasSnapshot: index <= at,
      state: index < at ? 'done' : 'todo',
    })),
    nextCommandNode: commands.find(({ node }) => node !== null)?.node ?? null,
    checks: Object.fromEntries(
      listStepChecks(step.blocks).map(({ id }) => [id, { state: 'open', message: 'There is no switch yet', since: 0 }]),
    ),
    commands: Object.fromEntries(
      commands.map(({ id, text: line }) => [
        id,
        { line: line.replace('$lab', lab), state: 'todo', note: '', output: '', values: [] },
      ]),
    ),
    complete: false,
    missedStepIndices: [],
    isResolvingNodes: false,
    end: null,
    work: null,
    error: null,
    problems: [],
    ...more,
  };
}
