import { expect, test } from 'vitest';
import { isOlderRelease, adviseUpgradeBeforeConversion } from './versions.ts';

test.each([
  ['23.03.1', '25.03.0-20.41.0-91.8', true],
  ['25.03.0', '25.03.1-20.41.0-91.8', false],
  ['25.03.0', '23.03.1-20.27.0-70.6', false],
  [null, '25.03.0', false],
  ['23.03.1', null, false],
])('%s is of an earlier release than %s: %s', (own, other, is) => expect(isOlderRelease(own, other)).toBe(is));

test('a conversion is only advised when no server is older than another', () => {
  const warning = { code: 'database/old-schema', message: 'Old.', fix: 'Convert it.' } as const;
  const advised = (...versions: string[]) =>
    adviseUpgradeBeforeConversion('a', warning, new Map(versions.map((one, at) => [`node-${at + 1}`, one])));
  expect(advised('25.03.0', '25.03.0')).toBe(warning);
  expect(advised('25.03.0', '23.03.1').remedies).toEqual([
    { do: 'action', action: 'upgrade', node: 'node-2', settings: { part: 'central' } },
  ]);
});
