import { expect, it } from 'vitest';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import { omitButtonAdvice, omitRepeatedLabels, summariseWarning } from './warning-text.ts';

it.each([
  [cluster(['up', 'up']), 'node-2 cannot vote or take over'],
  [activeBackup(['active', 'backup']), 'node-2 cannot take over'],
])('speaks of votes only in a database with elections (%#)', (database, summary) => {
  const warning = { code: 'replica/blocked', node: 'node-2', database: database.id, message: '' } as const;
  expect(summariseWarning(warning, [database])).toBe(summary);
});

it.each(['Restart Patroni on node-3…', 'Restart Patroni on node-3'])(
  'does not repeat the button %s in advice',
  (label) => {
    const command = 'quorate do a restart-patroni node-3';
    expect(omitButtonAdvice(`It hangs. Restart Patroni: \`${command}\``, command, label)).toBe('It hangs.');
  },
);

it('keeps the introduction of an inline button only if it says more than the label', () => {
  const advice = 'It hangs. Restart Patroni: `a`. To keep its data: `b`';
  expect(omitRepeatedLabels(advice, () => 'Restart Patroni on node-3…')).toBe('It hangs. `a`. To keep its data: `b`');
});
