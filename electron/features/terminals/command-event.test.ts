import { expect, it } from 'vitest';
import { buildCommandEvent } from './command-event.ts';

it.each([
  ['ovn-nbctl ls-add a\n', 'ovn-nbctl ls-add a'],
  [`microovn cluster join ${'eyJ1'.repeat(30)}`, 'microovn cluster join ••••'],
  [`psql -c "ALTER ROLE app PASSWORD 'swordfish'"`, `psql -c "ALTER ROLE app PASSWORD '$PASSWORD'"`],
  ['true; '.repeat(50), `${'true; '.repeat(50).slice(0, 200)}…`],
])('records a command without its secrets: %#', (typed, command) => {
  expect(buildCommandEvent('node-2', typed)).toMatchObject({ actor_name: 'node-2', attributes: { command } });
});
