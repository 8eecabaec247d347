import { expect, it } from 'vitest';
import type { FoundNetwork } from './found-resources.ts';
import { labelKeys } from './labels.ts';
import { deriveOwnerId, getCurrentUser, isOwnedByUser, readLabOwner, withOwnerLabels } from './owner.ts';

const network = (labels: Record<string, string>): FoundNetwork => ({
  id: '1',
  name: 'a',
  lab: 'a',
  subnet: '',
  labels,
});

it('knows whose lab it is, and that labs of earlier versions do not tell', () => {
  const of = (labels: Record<string, string>) =>
    readLabOwner({ networks: [network({}), network(labels)] }, { name: 'anna@laptop', findId: () => null });
  expect([of({ [labelKeys.owner]: 'anna@laptop' }), of({ [labelKeys.owner]: 'ben@laptop' }), of({})]).toEqual([
    { owner: { name: 'anna@laptop', isYou: true } },
    { owner: { name: 'ben@laptop', isYou: false } },
    {},
  ]);
});

it('recognises the owner on a Mac whose host name has changed, but nobody else', () => {
  const onMac = (user: string, host: string, digit: string) => ({
    name: `${user}@${host}`,
    findId: () =>
      deriveOwnerId(user, `  "IOPlatformUUID" = "${'xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx'.replaceAll('x', digit)}"\n`),
  });
  const labels = withOwnerLabels({}, onMac('anna', 'home', 'A'));
  const users = [onMac('anna', 'office', 'A'), onMac('ben', 'home', 'A'), onMac('anna', 'home', 'B')];
  expect(users.map((user) => isOwnedByUser(labels, user))).toEqual([true, false, false]);
  // Released versions neither write nor read the id.
  expect(labels[labelKeys.owner]).toBe('anna@home');
  expect(users.map((user) => isOwnedByUser({ [labelKeys.owner]: 'anna@home' }, user))).toEqual([false, false, true]);
  expect(withOwnerLabels(labels, onMac('ben', 'vm', '0'))).toEqual({ [labelKeys.owner]: 'ben@vm' });
});

it('with sudo, the user is the one who called it', () => {
  expect(getCurrentUser({ SUDO_USER: 'anna' })).toBe('anna');
  expect(getCurrentUser({})).not.toBe('');
});
