import type { ProofPreview, ProofView, TrialResult } from '../../../shared/model/proof.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { labView, recipe } from '../lab/views.ts';
import { lab, run, type Scene } from './stage.ts';

const headline = 'Can lose any 1 node';

export const preview: ProofPreview = {
  lab: 'a',
  headline,
  database: 'OVN Northbound',
  nodes: ['node-2', 'node-3', 'node-1'],
  skipped: [{ node: 'node-4', why: 'it is paused' }],
  haltedDaemons: ['ovn-northd is stopped on node-3'],
};

export const trial = (node: string, facts: Partial<TrialResult> = {}): TrialResult => ({
  node,
  headline,
  predicted: true,
  reason: null,
  happened: 'writes',
  judgement: 'right',
  secondsWithoutWrites: 0,
  from: 'node-3',
  why: null,
  ...facts,
});

/** The run of a proof of the lab `a`. */
export function proofRun(state: RunView['state'], facts: Partial<ProofView>, more: Partial<RunView> = {}): RunView {
  const proof = { ...preview, current: null, trials: [], judgement: null, restarted: [], restores: [], changes: null };
  const isBusy = state === 'running' || state === 'undoing';
  const base = run(state, ['done', isBusy ? 'running' : 'done']);
  const steps = base.steps.map((step) => ({ ...step, title: 'Write without node-3, and read back', commands: [] }));
  const endedAt = isBusy ? null : base.startedAt + 64_000;
  return { ...base, kind: 'prove', title: 'Prove a', steps, endedAt, proof: { ...proof, ...facts }, ...more };
}

/** A proof with every kind of row. */
export const refuted: Partial<ProofView> = {
  trials: [
    trial('node-2'),
    trial('node-3', {
      headline: 'Cannot lose a node',
      predicted: false,
      reason: 'OVN NB needs 2 of 3 votes',
      judgement: 'too-careful',
      secondsWithoutWrites: 1.4,
    }),
    trial('node-1', {
      happened: 'no-writes',
      judgement: 'too-much',
      secondsWithoutWrites: 90.2,
      why: 'No leader among node-2, node-3.',
    }),
  ],
  judgement: 'too-much',
  restarted: ['node-2', 'node-3'],
  restores: ['The snapshot was restored after the trial of node-1, because node-2 took over OVN Northbound.'],
  changes: ['ovn-northd on node-3 is no longer stopped.', 'OVN Northbound is led by node-2. It was led by node-1.'],
};

/** The healthy lab `a`, whose proof is this run. */
export const proofScene = (shown: RunView, calls: Scene['calls'] = {}): Scene => ({
  labs: [lab('a', ['running', 'running', 'running'])],
  view: labView({ name: 'a', nodes: 3 }),
  runs: [shown],
  calls: {
    'recipe.list': () => Promise.resolve([{ ...recipe, drills: { database: 'nb' } }]),
    'proof.preview': () => Promise.resolve(preview),
    'lab.prove': () => Promise.resolve({ runId: shown.id }),
    ...calls,
  },
});
