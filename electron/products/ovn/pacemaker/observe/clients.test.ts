import { expect, it } from 'vitest';
import { markFormingWarnings } from './clients.ts';

const warnings = [
  { code: 'database/no-quorum', message: '' },
  { code: 'replica/offline', message: '', node: 'node-1' },
  { code: 'replica/offline', message: '', node: 'node-2' },
] as const;

const marked = (unfinished: readonly string[], services: readonly string[]) =>
  markFormingWarnings({
    warnings,
    unfinishedMembers: new Set(unfinished),
    services: new Map([['node-1', services]]),
  }).map((one) => one.unfinished === true);

it('marks all warnings of a new cluster, those about a new node, and none of a complete lab', () => {
  expect(marked(['node-1', 'node-2'], ['pacemaker'])).toEqual([true, true, true]);
  expect(marked(['node-2'], ['pacemaker', 'chassis'])).toEqual([false, false, true]);
  expect(marked([], [])).toEqual([false, false, false]);
});
