import { formatRestoreSnapshotTitle, formatTakeSnapshotTitle } from '../../../shared/model/snapshot.ts';
import { labView } from '../lab/views.ts';
import { button, fromMenu, labs, type Screen } from './screen.ts';
import { snapshot, snapshots } from './snapshots.ts';
import { lab, run, type Scene } from './stage.ts';

const saved = { labs, calls: { 'snapshot.list': snapshots() } };
const restoring = {
  kind: 'restore-snapshot',
  title: formatRestoreSnapshotTitle('a', 'before-upgrade'),
  snapshot: 'before-upgrade',
} as const;
const taking = {
  kind: 'take-snapshot',
  title: formatTakeSnapshotTitle('a', 'before-upgrade'),
  snapshot: 'before-upgrade',
} as const;

/** A run that takes or restores a snapshot, beside the page of its lab. */
const withRun = (shown: ReturnType<typeof run>): Scene => ({
  labs: [lab('a', ['running', 'running', 'running'])],
  runs: [shown],
  view: labView({ name: 'a', nodes: 3 }),
});

/** Everything about snapshots. */
export const snapshotScreens: readonly Screen[] = [
  {
    name: 'destroy-snapshots',
    scene: saved,
    act: fromMenu('Destroy…'),
    says: 'before-upgrade, snapshot-1, half (412 MB)',
  },
  {
    name: 'destroy-keep',
    scene: saved,
    act: async (page) => {
      await fromMenu('Destroy…')(page);
      await page.getByRole('checkbox').check();
    },
    says: 'The node image and these snapshots are kept: before-upgrade',
  },
  { name: 'snapshots', scene: saved, act: fromMenu('Show snapshots'), says: 'Snapshots of a' },
  { name: 'snapshots-none', scene: { labs }, act: fromMenu('Show snapshots'), says: 'No snapshots yet' },
  { name: 'snapshot-as', scene: { labs }, act: fromMenu('Take snapshot as…'), says: 'Leave it empty' },
  {
    name: 'snapshot-restore',
    scene: saved,
    act: async (page) => {
      await fromMenu('Show snapshots')(page);
      await page.getByRole('button', { name: 'Restore…' }).first().click();
    },
    says: 'node-3 was added since then and is removed.',
  },
  {
    name: 'snapshot-kept',
    scene: { labs: [lab('b', ['running'])], calls: { 'snapshot.list': snapshots(snapshot('old', 'snapshot-1')) } },
    act: button('Snapshots'),
    says: 'old, destroyed',
  },
  {
    name: 'home-restoring',
    scene: {
      labs: [lab('a', ['running']), lab('b', ['running', 'created'], { state: 'incomplete' })],
      calls: { 'snapshot.list': snapshots(snapshot('b', 'before-upgrade', { restoring: true })) },
    },
    says: 'Only partly restored to before-upgrade',
  },
  {
    name: 'saving',
    scene: withRun(run('running', ['running'], taking)),
    hash: '#/lab/a',
    says: 'Taking snapshot before-upgrade,',
  },
  {
    name: 'saving-failed',
    scene: withRun(run('failed', ['failed'], taking)),
    hash: '#/lab/a',
    says: 'Stopped at step 1 of 1',
  },
  {
    name: 'restoring',
    scene: withRun(run('running', ['done', 'running', 'todo'], restoring)),
    hash: '#/lab/a',
    says: 'Open terminals reconnect automatically.',
  },
  {
    name: 'restore-failed',
    scene: withRun(run('failed', ['done', 'failed', 'todo'], restoring)),
    hash: '#/lab/a',
    says: 'a is only partly restored.',
  },
  {
    name: 'restore-cancelled',
    scene: withRun(run('cancelled', ['done', 'cancelled', 'todo'], { ...restoring, endedAt: 4100 })),
    hash: '#/run/run-1',
    says: 'Finish restoring',
  },
];
