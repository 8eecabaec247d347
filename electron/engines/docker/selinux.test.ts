import { expect, it } from 'vitest';
import { selinuxLacks } from './selinux.ts';

const lacks = (value: string | null, enforce = '1') =>
  selinuxLacks((file) => Promise.resolve(file === 'enforce' ? enforce : value));

it('reports that SELinux keeps devices from containers, with the command that allows them', async () => {
  expect(await lacks('0 0')).toMatchObject([
    { abilities: ['tun'], fix: 'sudo setsebool -P container_use_devices=true' },
  ]);
  expect(await lacks('1 1')).toEqual([]);
  expect(await lacks(null)).toEqual([]);
});

it('reports nothing while SELinux is permissive', async () => {
  expect(await lacks('0 0', '0')).toEqual([]);
});
