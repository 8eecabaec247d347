import { expect, it } from 'vitest';
import { selinuxNotes } from './selinux.ts';

it('reports that SELinux keeps devices from containers, with the command that allows them', async () => {
  const notes = (value: string | null) => selinuxNotes(() => Promise.resolve(value));
  expect(await notes('0 0')).toMatchObject([{ fix: 'sudo setsebool -P container_use_devices=true' }]);
  expect(await notes('1 1')).toEqual([]);
  expect(await notes(null)).toEqual([]);
});
