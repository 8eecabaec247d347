import { expect, it } from 'vitest';
import { buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { database, replica } from '../../../test/fakes/shared/replicas.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { nodeCommand } from '../recipes/commands.ts';
import type { GuidedCommands } from './paused-plan.ts';
import { readProgress, type Progress } from './progress.ts';

const view = buildViewWithLinkFaults([database([replica(1)])], []);
const nodes = [{ id: '1', node: 'node-1', state: 'running' }] as unknown as readonly FoundNode[];

/** Reads the progress of a step that issues a token for node-2. Without `earlier`, the cluster lists that token. */
function read(expiresAt: number | null, { at = view.at, earlier }: { at?: number; earlier?: Progress } = {}) {
  const step: GuidedCommands = {
    id: 'token',
    result: 'Add node-2',
    title: 'Issue a token',
    explanation: '',
    subject: 'node-2',
    node: 'node-1',
    commands: [{ ...nodeCommand('node-1', 'tool', 'add', 'node-2'), capture: { name: 'token', secret: true } }],
    explainFailure: undefined,
    probe: nodeCommand('node-1', 'tool', 'list-tokens'),
    readToken: (text) => ({ text, expiresAt }),
  };
  // The probe is the node's first question. 124 is the exit code of a question that has timed out.
  const stdout = earlier === undefined ? '0 abc\0' : '124 \0';
  const exec: NodeAccess['exec'] = async () => ({ exitCode: 0, stdout, stderr: '', timedOut: false });
  const plan = { isAddition: true, founder: 'node-1', nodes: ['node-2'], steps: [], guide: [step] };
  return readProgress({ exec }, nodes, { plan, view: { ...view, at }, earlier });
}

const notIssued = { passedProbes: new Set(), tokens: new Map(), values: new Map() };

it.each([view.at + 1, null])('ticks the step of a token that expires at %s, and offers it to the join', async (at) => {
  expect(await read(at)).toMatchObject({ passedProbes: new Set(['token']), values: new Map([['token', 'abc']]) });
});

it('asks for a new token if the cluster still lists one that has expired', async () => {
  expect(await read(view.at)).toMatchObject(notIssued);
});

it('remembers a token while its node does not answer, but only until it expires', async () => {
  const expiresAt = view.at + 60_000;
  const earlier = await read(expiresAt);
  expect((await read(expiresAt, { earlier })).passedProbes).toEqual(new Set(['token']));
  expect(await read(expiresAt, { earlier, at: expiresAt })).toMatchObject(notIssued);
});
