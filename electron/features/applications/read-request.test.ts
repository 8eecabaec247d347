import { expect, test } from 'vitest';
import { createReadyTest, readApplicationRequest } from './read-request.ts';

const folder = import.meta.dirname;
const read = (changes: object) => readApplicationRequest({ image: 'shop:1.2', command: [], ...changes });

test('a folder without a path becomes the working folder', async () => {
  expect(await read({ mounts: [folder], variables: ['A=b=c', 'EMPTY='] })).toMatchObject({
    mounts: [{ folder, path: '/work', isReadOnly: false }],
    workingFolder: '/work',
    environment: { A: 'b=c', EMPTY: '' },
  });
  expect(await read({ mounts: [`${folder}:/data:ro`] })).not.toHaveProperty('workingFolder');
});

test.each([
  [{ image: '../containers/json' }, 'image'],
  [{ name: 'node-2' }, 'name'],
  [{ name: 'My App' }, 'name'],
  [{ mounts: [`${folder}/absent`] }, 'mount'],
  [{ mounts: [import.meta.filename] }, 'mount'],
  [{ mounts: [folder, folder] }, 'mount'],
  [{ mounts: [`${folder}:/`] }, 'mount'],
  [{ variables: ['no value'] }, 'env'],
  [{ ready: '' }, 'ready'],
])('refuses %j', async (changes, field) => {
  await expect(read(changes)).rejects.toMatchObject({ field });
});

test('names a relative path in the container as the mistake', async () => {
  await expect(read({ mounts: [`${folder}:data`] })).rejects.toThrow('must begin with a slash');
});

test('the ready line contains the text, or matches it as a regular expression', () => {
  expect(createReadyTest('listening on \\d+')('now listening on 80')).toBe(true);
  expect(createReadyTest('ready (1)')('ready (1)')).toBe(true);
  expect(createReadyTest('up :)')('up :)')).toBe(true);
  expect(createReadyTest('^connected')('not connected')).toBe(false);
});
