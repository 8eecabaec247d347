import { expect, it } from 'vitest';
import type { LabView } from '../../../shared/model/lab.ts';
import { createStubHandlers } from '../../../test/fakes/rpc/handlers.ts';
import { createDirectClient } from '../../lib/rpc/direct-client.ts';
import { Challenges, type ChallengeDependencies } from './challenges.ts';
import { withChallengeConcealment } from './conceal.ts';

const clue = 'host app app all reject';
const createView = (name: string) =>
  ({
    name,
    runId: null,
    nodes: [{ name: 'node-1' }],
    evidence: [
      {
        node: 'node-1',
        newLogLines: [{ file: 'postgresql', text: clue, level: 'error', count: 9, firstAt: 0, lastAt: 1 }],
        changes: [{ path: '/etc/pg_hba.conf', what: 'lines', before: null, after: clue, at: 0 }],
      },
    ],
    warnings: [{ code: 'log/repeated-error', message: clue, quote: { node: 'node-1', text: clue } }],
  }) as unknown as LabView;
const sendOnce = (send: () => void) => (send(), () => undefined);
const handlers = createStubHandlers({
  calls: {
    'lab.inspect': async ({ lab }) => createView(lab),
    'lab.past': async ({ lab }) => ({ view: createView(lab), from: 0, until: 1 }),
  },
  topics: {
    lab: ({ lab }, push) => sendOnce(() => push(createView(lab))),
    labs: (_, push) => sendOnce(() => push(['quiz', 'demo'].map(createView) as never)),
  },
});
const running = { lab: 'quiz', state: 'running', setUp: null, endedAt: null, hints: 0 };
const challenges = new Challenges({
  engine: { list: async () => ({ networks: [] }) },
  records: { list: () => [running], onChange: () => () => undefined },
  results: { figuresByKind: { challenge: { list: () => [{ lab: 'left', outcome: 'left', at: 100, until: 200 }] } } },
} as unknown as ChallengeDependencies);
const client = createDirectClient(() => withChallengeConcealment(handlers, challenges));

const entryPoints: Record<string, (lab: string) => Promise<unknown>> = {
  inspect: (lab) => client.call('lab.inspect', { lab }),
  'a past view': (lab) => client.call('lab.past', { lab, at: 0 }),
  'the live view': (lab) => new Promise((resolve) => client.subscribe('lab', { lab }, resolve)),
  'the list of labs': (lab) =>
    new Promise((resolve) => client.subscribe('labs', {}, (labs) => resolve(labs.find(({ name }) => name === lab)))),
};

it.each(Object.entries(entryPoints))('hides the evidence, and warnings that quote it, from %s', async (_, read) => {
  expect(JSON.stringify(await read('demo'))).toContain(clue);
  const concealed = JSON.stringify(await read('quiz'));
  expect(concealed).toContain('challenge/running');
  expect(concealed).not.toContain(clue);
});

it('stores no incident of a challenge that is running, or that was left and can be tried again', () => {
  expect(challenges.isIncidentConcealed({ lab: 'quiz', at: 0, until: 1 })).toBe(true);
  expect(challenges.isIncidentConcealed({ lab: 'left', at: 90, until: 210 })).toBe(true);
  expect(challenges.isIncidentConcealed({ lab: 'left', at: 300, until: 400 })).toBe(false);
  expect(challenges.isIncidentConcealed({ lab: 'demo', at: 90, until: 210 })).toBe(false);
});
