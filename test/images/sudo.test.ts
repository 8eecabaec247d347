import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { runsNodePrograms } from '../fakes/node-root.ts';

const script = join(import.meta.dirname, '../../resources/images/server/shell/usr/local/bin/sudo');
const options = { encoding: 'utf8', timeout: 50_000 } as const;
const sudo = (...args: readonly string[]) => spawnSync('sh', [script, '-u', userInfo().username, ...args], options);

beforeEach(({ skip }) => skip(!runsNodePrograms, 'the programs of nodes need Linux'));

/** Runs `sudo` without a terminal, as a user who is not root and may have no access to the checkout. */
const sudoAsUser = (...args: readonly string[]) =>
  spawnSync('sh', ['-c', readFileSync(script, 'utf8'), 'sudo', ...args], {
    ...options,
    cwd: '/',
    ...(userInfo().uid === 0 ? { uid: 65_534 } : {}),
  });

test.for(['-u root id', '-i', '-v', '-l'])('`sudo %s` fails for a user who is not root', (words) => {
  const { status, stdout, stderr } = sudoAsUser(...words.split(' '));
  expect([status, stdout, stderr]).toEqual([1, '', expect.stringContaining('only root can')]);
});

test('the script of a user who is not root goes on as that user, with a warning', () => {
  const { status, stdout, stderr } = sudoAsUser('echo', 'done');
  expect([status, stdout, stderr]).toEqual([0, 'done\n', expect.stringContaining('no user can become root')]);
});

test('-D runs the command in that folder', () => {
  expect(sudo('-n', '-D', '/etc', 'pwd')).toMatchObject({ status: 0, stdout: '/etc\n' });
});

test('-b does not wait for the result of the command', () => {
  expect(sudo('-b', 'sh', '-c', 'echo ran; exit 3')).toMatchObject({ status: 0, stdout: 'ran\n' });
});

test.for(['-g', '-R', '-h'])('%s is refused, rather than ignored', (option) => {
  const stderr = `sudo: ${option} is not supported here\n`;
  expect(sudo(option, 'other', 'echo', 'ran')).toMatchObject({ status: 1, stdout: '', stderr });
});
