import { expect, it } from 'vitest';
import { formatLinkCommand, formatPartitionCommand } from './commands.ts';
import { parseLinkForm, createLinkForm, findLinkFormError, buildLinkHealRequest, type LinkForm } from './link-form.ts';

const command = (entered: Partial<LinkForm>) =>
  formatLinkCommand('a', parseLinkForm({ ...createLinkForm(), ...entered }, 'n1', 'n2'));

it('has a command for each field, and leaves out what a cut makes pointless', () => {
  const all = {
    jitterMs: '10',
    loss: '0.5%',
    rateKbit: '0.8 Mbit/s',
    port: '6643',
    sender: 'n2',
    network: 'mgmt',
    seconds: '1m30s',
  };
  const rest = '--port 6643 --one-way --network mgmt --for 90s';
  expect(command(all)).toBe(`quorate link a n2 n1 --delay 100 --jitter 10 --loss 0.5 --rate 800kbit ${rest}`);
  expect(command({ ...all, isCut: true })).toBe(`quorate link a n2 n1 --cut ${rest}`);
  expect(formatLinkCommand('a', buildLinkHealRequest('n1', 'n2'))).toBe('quorate link a n1 n2');
});

it('has a command for each shape of a partition', () => {
  const scope = { network: '', seconds: null };
  expect([
    formatPartitionCommand('a', { shape: 'groups', groups: [['n1'], ['n2', 'n3']] }, { network: 'mgmt', seconds: 5 }),
    formatPartitionCommand('a', { shape: 'one-way', node: 'n2' }, scope),
    formatPartitionCommand('a', { shape: 'ring' }, scope),
  ]).toEqual([
    'quorate partition a n1 n2,n3 --network mgmt --for 5s',
    'quorate partition a --one-way n2',
    'quorate partition a --ring',
  ]);
});

it.each<[Partial<LinkForm>, string | null]>([
  [{}, null],
  [{ delayMs: '' }, 'Enter a delay, a loss or a rate, or cut the link.'],
  [{ delayMs: '-1', isCut: true }, null],
  [{ delayMs: '1.5' }, 'Delay must be a whole number of ms, not 1.5.'],
  [{ loss: '101' }, 'Loss must be at most 100 %, not 101.'],
  [{ port: '0', isCut: true }, 'Port must be at least 1, not 0.'],
  [{ seconds: 'soon' }, 'Heal after must be a duration, not "soon".'],
])('checks %j', (entered, problem) => {
  expect(findLinkFormError({ ...createLinkForm(), ...entered })).toBe(problem);
});

it('begins with the fault that the link has', () => {
  const link = { from: 'n2', to: 'n1', delayMs: 0, loss: 20, port: 5432 };
  expect(parseLinkForm(createLinkForm({ ...link, isBothWays: false }), 'n1', 'n2').link).toEqual(link);
});
