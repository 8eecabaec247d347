import { expect, test } from 'vitest';
import { createReadyTest, mergeVariables, readApplicationRequest } from './read-request.ts';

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

test.each([
  [':/work:z', '/work', false],
  [':/data:ro,Z', '/data', true],
  [':/data:rw,cached', '/data', false],
  [':z,ro', '/work', true],
])("accepts Docker's options in %s", async (suffix, path, isReadOnly) => {
  expect((await read({ mounts: [folder + suffix] })).mounts).toEqual([{ folder, path, isReadOnly }]);
});

test.each([
  [':data', 'must begin with a slash'],
  [':data:z', 'must begin with a slash'],
  [':/data:readonly', 'the option "readonly" is not supported'],
  [':/data:', 'the option "" is not supported'],
  [':/data:ro,rshared', 'the option "rshared" is not supported'],
  [':U', 'the option "U" is not supported'],
  [':/data:ro,rw', 'contradict'],
  [':/data:ro:z', 'too many colons'],
  ['/absent:/data:z', 'There is no folder'],
])('names the mistake in the mount %s', async (suffix, message) => {
  await expect(read({ mounts: [folder + suffix] })).rejects.toThrow(message);
});

test('an empty value removes a variable of Quorate, and blanks any other', () => {
  const merged = mergeVariables({ KEPT: '', CHANGED: 'a', REMOVED: 'a' }, { CHANGED: 'b', REMOVED: '', OWN: '' });
  expect(merged).toStrictEqual({ KEPT: '', CHANGED: 'b', OWN: '' });
});

test('the ready line contains the text, or matches it as a regular expression', () => {
  expect(createReadyTest('listening on \\d+')('now listening on 80')).toBe(true);
  expect(createReadyTest('ready (1)')('ready (1)')).toBe(true);
  expect(createReadyTest('up :)')('up :)')).toBe(true);
  expect(createReadyTest('^connected')('not connected')).toBe(false);
});

test.each([
  ['[READY]', '12:00 [READY]', 'Application is starting'],
  ['[main] started', '[main] started', 'application started'],
  ['^[  OK  ] port \\d+', '[  OK  ] port 80', 'K port 80'],
  ['[info][web-server]: up', '[info][web-server]: up', 'or: up'],
  ['.*[READY].*', '12:00 [READY] now', 'Application is starting'],
  ['([READY]|[UP])', '[UP]', 'Application is starting'],
  ['[Oo][Kk]', 'Ok', 'no'],
  ['[Rr]eady', 'Ready', 'READY'],
  ['node-[ab] up', 'node-b up', 'node-c up'],
  ['up [A-Za-z]', 'up now', 'up 1'],
  ['up [abc]+', 'up cab', 'up d'],
])('in %s, only a word in brackets is a tag of the log', (ready, matching, other) => {
  expect([matching, other].map(createReadyTest(ready))).toEqual([true, false]);
});
