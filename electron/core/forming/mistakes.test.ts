import { expect, it } from 'vitest';
import { buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { database, replica } from '../../../test/fakes/shared/replicas.ts';
import { nodeCommand } from '../recipes/commands.ts';
import { findMistake } from './mistakes.ts';
import type { GuidedCommands } from './paused-plan.ts';

const startedAt = 5000;
const lab = buildViewWithLinkFaults([database([replica(1), replica(2, { kind: 'none', answers: false })])], []);
const view = {
  ...lab,
  nodes: lab.nodes.map((node) => (node.name === 'node-2' ? { ...node, since: startedAt } : node)),
};

const addStep: GuidedCommands = {
  id: 'add',
  result: 'Add node-2',
  title: 'Add node-2',
  explanation: '',
  subject: 'node-2',
  node: 'node-1',
  commands: [{ ...nodeCommand('node-1', 'tool', 'member', 'add', 'node-2'), isMain: true }],
  explainFailure: undefined,
};

/** Finds the mistake after the user's attempts to add node-2 have failed at these times. */
const findAfterFailures = (...times: readonly number[]) =>
  findMistake({
    plan: { isAddition: true, founder: 'node-1', nodes: ['node-2'], steps: [], guide: [addStep] },
    progress: {
      passedProbes: new Set(),
      tokens: new Map(),
      values: new Map(),
      typedCommands: times.map((at) => ({
        node: 'node-1',
        text: 'tool member add node-2',
        exitCode: 1,
        output: 'Error: refused',
        at,
      })),
      firewallRules: [],
      busyNodes: [],
    },
    strayEntry: null,
    view,
    openSteps: [addStep],
    waitingNodes: ['node-2'],
  });

it('quotes a failed command, and gives up on it after the same failure twice', () => {
  expect(findAfterFailures(startedAt + 1)).toMatchObject({
    title: 'node-2 could not join',
    quote: { node: 'node-1', text: 'Error: refused' },
    isRetryUseless: false,
  });
  expect(findAfterFailures(startedAt + 1, startedAt + 2)).toMatchObject({ isRetryUseless: true });
});

it('does not hold the failures of an earlier container against a node that was reset', () => {
  expect(findAfterFailures(startedAt - 1)).toBeNull();
  expect(findAfterFailures(startedAt - 1, startedAt + 1)).toMatchObject({ isRetryUseless: false });
});
