import { afterEach, expect, it, vi } from 'vitest';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import {
  resolveFindVariables,
  listFindVariablesIntroduced,
  resolveFindVariablesInView,
  validateFindPath,
  substituteFoundNodes,
} from './found-nodes.ts';

const step = (text: string): WalkthroughStep => ({
  id: 'one',
  title: 'One',
  line: 1,
  blocks: [{ type: 'paragraph', content: [{ type: 'text', text }] }],
});

const follower = 'databases.nb.replicas[leads=false]';
const walkthrough = {
  find: { leader: 'databases.nb.quorum.leader', second: follower, third: follower },
  steps: [step('Kill $leader.'), step('$leader, $second and $third, but not $token')],
};

function viewOf(...database: Parameters<typeof cluster>): LabView {
  const answers = { source: 'test', observedAt: 1, answers: true };
  const nodes = [1, 2, 3].map((number) => ({ name: `node-${number}`, state: 'running', answers }));
  return {
    observed: true,
    nodes,
    networks: [],
    logical: {},
    entities: null,
    databases: [cluster(...database)],
  } as unknown as LabView;
}

function labWith(view: LabView) {
  const stop = vi.fn();
  const subscribe = (_topic: string, _input: unknown, onView: (view: LabView) => void) => (onView(view), stop);
  const client = { subscribe } as unknown as Pick<BackendClient, 'subscribe'>;
  return { client, lab: 'lab', signal: new AbortController().signal, stop };
}

afterEach(() => void vi.useRealTimers());

it('looks a name up in the first step that mentions it', () => {
  expect([0, 1].map((index) => listFindVariablesIntroduced(walkthrough, index))).toEqual([
    ['leader'],
    ['second', 'third'],
  ]);
});

it('gives each name of a step a node of its own, and fills them in', async () => {
  const lab = labWith(viewOf(['up', 'up', 'up']));
  const found = await resolveFindVariables(walkthrough, 1, new Map(), lab);
  expect(substituteFoundNodes(walkthrough.steps[1] ?? expect.fail(), found)).toEqual(
    step('node-1, node-2 and node-3, but not $token'),
  );
  expect(lab.stop).toHaveBeenCalled();
});

it('keeps a node that was found, although another one leads now', () => {
  const known = new Map([['leader', 'node-3']]);
  expect(resolveFindVariablesInView(viewOf(['up', 'up', 'up']), walkthrough, 0, known)).toEqual(known);
});

it('does not choose a node that is silent', () => {
  expect(resolveFindVariablesInView(viewOf(['up', 'silent', 'up']), walkthrough, 1, new Map())).toMatch(
    /^This step needs a node as its "third"/,
  );
});

it('says what it saw if there is no such node in time', async () => {
  vi.useFakeTimers();
  const finding = resolveFindVariables(walkthrough, 0, new Map(), labWith(viewOf(['up', 'up', 'up'], false)));
  const refused = expect(finding).rejects.toMatchObject({
    code: 'step/timeout',
    message: 'This step needs a node as its "leader", and there is none. OVN NB has no leader.',
  });
  await vi.runAllTimersAsync();
  await refused;
});

it.each([
  ['databases.nb.quorum.leader', undefined],
  ['nodes[state=stopped]', undefined],
  ['databases.nb.quorum.term', '"databases.nb.quorum.term" does not name a node.'],
  ['databases.nb.quorum.leader = node-1', '"databases.nb.quorum.leader = node-1" is not a field of the lab.'],
])('reads the path %s', (path, message) => {
  expect(validateFindPath(path, { nodes: [], recipe: null, recipes: new Map() })?.[0]).toBe(message);
});
