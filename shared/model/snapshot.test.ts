import { expect, test } from 'vitest';
import { finishRestoreTitle, restoreTitle, snapshotOfRun, takeTitle } from './snapshot.ts';

test('finds the name of the snapshot in the title of a run', () => {
  const titles = [takeTitle, restoreTitle, finishRestoreTitle].map((title) => title('demo', 'before-upgrade'));
  expect([...titles, 'Finish demo'].map(snapshotOfRun)).toEqual([...Array<string>(3).fill('before-upgrade'), null]);
});
