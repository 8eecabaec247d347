import { expect, it } from 'vitest';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { withRootCauses } from '../../../../../shared/verdict/root-causes.ts';
import { buildViewWithLinkFaults } from '../../../../../test/fakes/shared/linked.ts';
import { database, replica } from '../../../../../test/fakes/shared/replicas.ts';
import type { FormingState } from '../../../forming/forming-view.ts';
import { nodeCommand } from '../../../recipes/commands.ts';
import type { PassContext } from '../pass.ts';
import { withForming } from './forming.ts';

const lab = buildViewWithLinkFaults([database([replica(1), replica(2, { kind: 'none', answers: false })])], []);

/** Returns the view of a lab with these warnings, in which node-2 has yet to join. */
function showForming(warnings: readonly Warning[], { hasJoinFailed = false } = {}) {
  const join = { ...nodeCommand('node-2', 'tool', 'join'), isMain: true } as const;
  const step = { id: 'join', result: 'Join', title: 'Join', explanation: '', subject: 'node-2', node: 'node-2' };
  const failure = { node: 'node-2', text: 'tool join', exitCode: 1, output: 'Error: refused', at: Infinity };
  const state: FormingState = {
    plan: {
      isAddition: true,
      founder: 'node-1',
      nodes: ['node-2'],
      steps: [],
      guide: [{ ...step, commands: [join], explainFailure: undefined }],
    },
    progress: {
      passedProbes: new Set(),
      tokens: new Map(),
      values: new Map(),
      typedCommands: hasJoinFailed ? [failure] : [],
      firewallRules: [],
      busyNodes: [],
    },
    statusCommand: 'tool status',
    nodesWithoutReplica: [],
    strayEntry: null,
    startingNodes: [],
    heldSteps: [],
    silence: null,
  };
  const context = { observers: { formingWatch: { state } } } as unknown as PassContext;
  return withRootCauses(withForming({ ...lab, warnings }, context));
}

const warn = (code: Warning['code']): Warning => ({ code, message: 'It is so.', node: 'node-2', fix: 'Repair it.' });

it('hides that the server of a waiting node is stopped, even if it has logged why', () => {
  const quote = { node: 'node-2', text: 'no configuration', log: { file: 'server.log', at: 0 } };
  const { warnings, forming } = showForming([{ ...warn('replica/stopped'), quote }]);
  expect([warnings, forming?.next.kind]).toEqual([[], 'step']);
});

it.each(['replica/cannot-write', 'replica/low-on-disk', 'disk/fault', 'node/out-of-memory'] as const)(
  'shows %s of a waiting node with its own advice, and not as a failed join',
  (code) => {
    const { warnings, forming } = showForming([warn(code)]);
    expect([warnings, forming?.next.kind]).toEqual([[warn(code)], 'step']);
  },
);

it.each(['replica/lost', 'replica/stale-membership', 'replica/crashing', 'member/other-id', 'interface/down'] as const)(
  'shows %s of a waiting node as the reason why it cannot join',
  (code) => {
    const { warnings, forming } = showForming([warn(code)]);
    expect(warnings.map((one) => one.code)).toEqual(['join/failed', code]);
    expect(forming?.mistake).toMatchObject({ node: 'node-2', meaning: 'It is so.' });
  },
);

it('does not fold a full disk under the join that has failed', () => {
  const { warnings } = showForming([warn('replica/cannot-write')], { hasJoinFailed: true });
  expect(warnings).toEqual([expect.objectContaining({ code: 'join/failed' }), warn('replica/cannot-write')]);
});
