import { expect, it, onTestFinished, vi } from 'vitest';
import { toWireError } from '../../../../shared/errors.ts';
import type { ExecResult } from '../../../engines/node-access.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import type { ClientNode } from '../../recipes/test-client.ts';
import type { FileCanary } from '../format/recipe-file.ts';
import { parseCanaryList, createScriptClient } from './script-client.ts';
import { createSeriesPrefix } from '../../recipes/series.ts';

const scripts = {
  prepare: 'prepare',
  write: 'write',
  has: 'has',
  list: 'list',
  remove: 'remove',
  probe: null,
  probeFollower: null,
  digest: null,
};
const canary: FileCanary = { ...scripts, database: 'db', failover: 10, user: null, refused: ['READONLY'] };

/** @param to the node of the remote; null for the one that is written to */
function connect(result: Partial<ExecResult>, to: string | null = null, took = 0) {
  const ran: string[] = [];
  const timeouts: number[] = [];
  const from: ClientNode = {
    request: { name: 'a', recipe: 'mine', nodes: 2, memoryMiB: 256, settings: {} },
    subnets: { mgmt: '10.0.1' },
    replicaNodes: ['node-1', 'node-2'],
    node: 'node-2',
    sockets: {} as NodeSockets,
    exec: async (node, words, { timeoutMs, environment: { drill = '', n = '' } = {} }) => {
      timeouts.push(timeoutMs);
      await Promise.resolve();
      if (took > 0) vi.advanceTimersByTime(took);
      ran.push(`${node} ${words.at(-1)} ${drill} ${n}`.trim());
      return { exitCode: 0, stdout: '', stderr: '', timedOut: false, ...result };
    },
  };
  const client = createScriptClient(canary, from);
  const remote = client.addresses.find(({ node }) => node === to) ?? expect.fail('There is no such remote.');
  const none = () => {};
  return { ran, timeouts, connection: client.connect(remote, { onRole: none, onArrival: none, onEnded: none }) };
}

it('writes from its own node, and asks each copy on its node', async () => {
  const [writer, reader] = [connect({}), connect({ exitCode: 1 }, 'node-1')];
  await writer.connection.registerSeries('d1');
  await writer.connection.write('d1', 7);
  await writer.connection.cleanUp(['d1', 'd1.2']);
  expect(await reader.connection.hasWrite('d1', 7)).toBe(false);
  expect([...writer.ran, ...reader.ran]).toEqual([
    ...[
      'node-2 prepare',
      expect.stringMatching(/^node-2 write d1 1\d{9}$/),
      'node-2 write d1 7',
      'node-2 remove d1',
      'node-2 remove d1.2',
    ],
    'node-1 has d1 7',
  ]);
});

it('never writes the same mark twice', async () => {
  const { connection, ran } = connect({});
  for (let time = 0; time < 2; time++) await connection.registerSeries('d1');
  expect(new Set(ran.filter((line) => line.includes('write'))).size).toBe(2);
});

it.each([
  [{ exitCode: 1, stdout: "READONLY You can't write\n" }, 'source/unreadable', "READONLY You can't write"],
  [{ exitCode: 1, stderr: 'connection lost\n' }, 'source/silent', 'connection lost'],
  [{ exitCode: 124, stdout: 'READONLY', timedOut: true }, 'source/silent', 'No response within 8 s.'],
])('only takes a failed write for refused if the recipe knows its words: %j', async (result, code, message) => {
  expect(await connect(result).connection.write('d1', 1).catch(toWireError)).toMatchObject({ code, message });
});

it.each([
  [30, 2000],
  [1200, 5000],
  [5000, 8000],
])('gives a client whose writes take %i ms a limit of %i ms', async (took, limit) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { connection, timeouts } = connect({}, null, took);
  for (const n of [1, 2]) await connection.write('d1', n);
  expect(timeouts).toEqual([8000, limit]);
});

it('reads the list with each separator, and skips the rows of the user', () => {
  expect(parseCanaryList('d1/1000000007\n\nd1.2 17\r\nd1.2|18\nd2:3\norders/Big one\n17\n')).toEqual(
    new Map([
      ['d1', new Set()],
      ['d1.2', new Set([17, 18])],
      ['d2', new Set([3])],
    ]),
  );
  expect(() => parseCanaryList(`canary/${createSeriesPrefix()}/17\n`)).toThrow('/17" instead of a drill and a number');
});
