import type { RemovalReceipt } from '../../../shared/model/run.ts';
import { labView } from '../lab/views.ts';
import { button, labs, type Screen } from './screen.ts';
import { lab, run, type Scene } from './stage.ts';

const receipt: RemovalReceipt = {
  removed: [
    { kind: 'container', name: 'a-node-1' },
    { kind: 'network', name: 'a-mgmt' },
  ],
  remained: [{ kind: 'network', name: 'a-underlay', why: 'something is attached to it' }],
  closedTerminals: 2,
  ms: 840,
};
const failed = run('failed', ['done', 'failed', 'todo']);

/** A node that is joining: some stages are done. */
function joining(): Scene {
  const begun = Date.now() - 900;
  const complete = run('running', ['done', 'running', 'todo'], { startedAt: begun - 2000 });
  const [token, join, ...rest] = complete.steps;
  if (token === undefined || join === undefined) throw new Error('The run needs two steps.');
  const steps = [
    { ...token, id: 'add:node-3', startedAt: begun - 600, endedAt: begun - 400 },
    { ...join, id: 'join:node-3', title: 'Join node-3', startedAt: begun },
    ...rest,
  ];
  const view = labView({ name: 'a', nodes: 3, fate: { 3: 'waiting' } });
  const members = view.members.map((one) => (one.name === 'node-3' ? { ...one, role: 'PENDING' } : one));
  const added = { type: 'member', action: 'added', actor_id: 'node-3', actor_name: 'node-3', attributes: {} } as const;
  const events = [{ timestamp: new Date(begun + 200).toISOString(), ...added }];
  return {
    labs: [lab('a', ['running', 'running', 'running'])],
    runs: [{ ...complete, steps }],
    view: { ...view, members },
    events,
  };
}

/** A deploy before any database has formed. */
function starting(): Scene {
  const view = labView({ name: 'a', nodes: 3, fate: { 1: 'waiting', 2: 'waiting', 3: 'waiting' } });
  const runs = [run('running', ['done', 'running', 'todo'], { startedAt: Date.now() - 1940 })];
  return { labs: [lab('a', ['running', 'running', 'running'])], runs, view: { ...view, state: 'forming' } };
}

function slow(): Scene {
  const running = run('running', ['done', 'running', 'todo']);
  const slowFields = { isSlow: true, note: 'the machine is slow' } as const;
  const steps = running.steps.map((step) => (step.state === 'running' ? { ...step, ...slowFields } : step));
  return { runs: [{ ...running, steps }] };
}

/** The steps of a run in all their states. */
export const runScreens: readonly Screen[] = [
  { name: 'run', scene: { runs: [run('running', ['done', 'running', 'todo'])] }, hash: '#/lab/a', says: 'Step 2 of 3' },
  { name: 'run-slow', scene: slow(), hash: '#/lab/a', says: 'so Quorate waits longer' },
  { name: 'run-starting', scene: starting(), hash: '#/lab/a', says: 'Starting…' },
  { name: 'run-join', scene: joining(), hash: '#/lab/a', says: 'OVN NB' },
  {
    name: 'run-cancel',
    scene: { runs: [run('running', ['done', 'running', 'todo'])] },
    hash: '#/lab/a',
    act: button('Cancel…'),
    says: 'This removes everything created so far:',
  },
  {
    name: 'run-cancelling',
    scene: {
      runs: [run('running', ['done', 'running', 'todo'])],
      calls: { 'run.cancel': () => new Promise(() => {}) },
    },
    hash: '#/lab/a',
    act: async (page) => {
      await button('Cancel…')(page);
      await button('Cancel and remove')(page);
    },
    says: 'Cancelling',
  },
  {
    name: 'run-cancelled',
    scene: { runs: [run('undone', ['undone', 'cancelled', 'todo'], { endedAt: 4100, receipt })] },
    hash: '#/run/run-1',
    says: 'something is attached to it',
  },
  {
    name: 'run-undoing',
    scene: { runs: [{ ...failed, state: 'undoing' }] },
    hash: '#/run/run-1',
    says: 'Removing what this run created…',
  },
  { name: 'run-failed', scene: { runs: [failed] }, hash: '#/lab/a', says: 'Stopped at step 2 of 3' },
  {
    name: 'run-secret',
    scene: { runs: [failed] },
    hash: '#/lab/a',
    act: button('Show secret'),
    says: 'join swordfish',
  },
  { name: 'run-undo', scene: { runs: [failed] }, hash: '#/lab/a', act: button('Undo…'), says: 'Undo the deploy?' },
  {
    name: 'run-done',
    scene: { labs, runs: [run('done', ['done', 'skipped', 'done'], { endedAt: 4100 })] },
    hash: '#/run/run-1',
    says: 'Deployed',
  },
  {
    name: 'run-destroyed',
    scene: { runs: [run('done', ['done'], { kind: 'destroy', title: 'Destroy a', endedAt: 4100, receipt })] },
    hash: '#/run/run-1',
    says: 'Destroyed',
  },
  {
    name: 'run-destroyed-kept',
    scene: {
      runs: [
        run('done', ['done'], {
          kind: 'destroy',
          title: 'Destroy a',
          endedAt: 4100,
          receipt: { ...receipt, remained: [], keptSnapshots: ['before-upgrade', 'snapshot-1'] },
        }),
      ],
    },
    hash: '#/run/run-1',
    says: 'You can restore the lab from them under Snapshots on Home.',
  },
  { name: 'run-gone', scene: { labs }, hash: '#/run/nowhere', says: 'Unknown run' },
  { name: 'lab-gone', scene: { labs }, hash: '#/lab/nowhere', says: 'Not known.' },
];
