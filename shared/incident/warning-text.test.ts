import { expect, it } from 'vitest';
import { omitButtonAdvice, omitRepeatedLabels } from './warning-text.ts';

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
