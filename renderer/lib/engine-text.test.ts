import { expect, test } from 'vitest';
import type { EngineHealth } from '../../shared/model/engine.ts';
import { buildEngineStatus, describeEngineProblem, groupEngineNotes } from './engine-text.ts';

const health: EngineHealth = {
  state: 'ready',
  engine: 'docker',
  version: '20.10.24',
  apiVersion: '1.41',
  cores: 2,
  memoryMiB: 24_576,
  tried: [],
  message: '',
  fix: '',
};

test('shows the name, cores and memory of an engine that is ready', () => {
  expect(buildEngineStatus(health)).toMatchObject({
    mark: 'ok',
    title: 'Docker 20.10.24 is ready',
    capacity: '2 cores · 24 GiB',
  });
});

test('an unknown engine is not shown as missing', () => {
  expect(buildEngineStatus(null).mark).toBe('run');
  expect(buildEngineStatus({ ...health, state: 'missing', engine: null }).title).toBe('No container engine');
});

test('a notice does not repeat a reason', () => {
  const away = (message: string, tried: readonly string[]) => ({
    ...health,
    state: 'missing' as const,
    message,
    tried,
  });
  const looked = ['/run/docker.sock: no such file', '/run/podman.sock: nobody listens'];
  const missing = away('No container engine found. Quorate looked at /run/docker.sock (no such file).', looked);
  expect(describeEngineProblem(missing, 'No container engine found')).toEqual({
    text: 'Quorate looked at /run/docker.sock (no such file).',
    tried: ['/run/podman.sock: nobody listens'],
  });
  const stopped = away('Docker does not answer. /run/docker.sock: nobody listens.', [
    '/run/docker.sock: nobody listens',
  ]);
  expect(describeEngineProblem(stopped, 'Docker does not answer')).toEqual({
    text: '/run/docker.sock: nobody listens.',
    tried: [],
  });
  expect(describeEngineProblem(stopped, 'No container engine found').text).toBe(stopped.message);
});

test('shows the notes that one command fixes together, and those that block labs first', () => {
  const note = (message: string, fix: string, flags = {}) => ({ message, why: '', fix, ...flags });
  const groups = groupEngineNotes([
    note('no IPv6', ''),
    note('no delay', 'update'),
    note('no capture', '', { isFromPreflight: true }),
    note('no tun', 'update'),
    note('no signals', '', { blocksLabs: true }),
  ]);
  expect(groups.map((notes) => notes.map(({ message }) => message))).toEqual([
    ['no signals'],
    ['no delay', 'no tun'],
    ['no capture'],
  ]);
});
