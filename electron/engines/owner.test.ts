import { expect, it } from 'vitest';
import type { FoundNetwork } from './found-resources.ts';
import { labelKeys } from './labels.ts';
import { getCurrentUser, readLabOwner } from './owner.ts';

const network = (labels: Record<string, string>): FoundNetwork => ({
  id: '1',
  name: 'a',
  lab: 'a',
  subnet: '',
  labels,
});

it('knows whose lab it is, and that labs of earlier versions do not tell', () => {
  const of = (labels: Record<string, string>) =>
    readLabOwner({ networks: [network({}), network(labels)] }, 'anna@laptop');
  expect([of({ [labelKeys.owner]: 'anna@laptop' }), of({ [labelKeys.owner]: 'ben@laptop' }), of({})]).toEqual([
    { owner: { name: 'anna@laptop', isYou: true } },
    { owner: { name: 'ben@laptop', isYou: false } },
    {},
  ]);
});

it('with sudo, the user is the one who called it', () => {
  expect(getCurrentUser({ SUDO_USER: 'anna' })).toBe('anna');
  expect(getCurrentUser({})).not.toBe('');
});
