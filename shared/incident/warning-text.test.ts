import { expect, it } from 'vitest';
import { omitButtonAdvice } from './warning-text.ts';

it.each(['Restart Patroni on node-3…', 'Restart Patroni on node-3'])(
  'does not repeat the button %s in advice',
  (label) => {
    const command = 'quorate do a restart-patroni node-3';
    expect(omitButtonAdvice(`It hangs. Restart Patroni: \`${command}\``, command, label)).toBe('It hangs.');
  },
);
