import { expect, it } from 'vitest';
import { readRecording, withSkippedKills } from './recording.ts';

it('takes from the earlier recording only the kills that a run has skipped', () => {
  const earlier = readRecording('etcd', 'wrong-client-url');
  const withoutKills = earlier.filter(({ kind }) => !kind.endsWith('kill'));
  expect(withoutKills.length).toBeLessThan(earlier.length);
  expect(withSkippedKills(withoutKills, earlier)).toEqual([
    ...withoutKills,
    ...earlier.filter((one) => !withoutKills.includes(one)),
  ]);
  expect(withSkippedKills(earlier, earlier)).toEqual(earlier);
});
