import { expect, it } from 'vitest';
import { dockerLines } from '../engines/docker/lines.ts';
import type { Engine } from '../engines/engine.ts';
import type { FoundNode } from '../engines/found.ts';
import type { ExecResult } from '../engines/node-access.ts';
import { planFault, runIn } from './planned-fault.ts';

const node = { id: 'x', node: 'node-2' } as FoundNode;

/** An engine that records its commands, and ends them with this exit code. */
function engine(exitCode: number, timedOut = false) {
  const asked: { words: readonly string[]; stdin: string | undefined }[] = [];
  const timeouts: number[] = [];
  const exec: Engine['exec'] = (_id, words, options): Promise<ExecResult> => {
    asked.push({ words, stdin: options?.stdin });
    timeouts.push(options?.timeout ?? 0);
    return Promise.resolve({ exitCode, stdout: 'output', stderr: '', timedOut });
  };
  return { asked, timeouts, engine: { exec } as unknown as Parameters<typeof runIn>[0] };
}

it('passes the standard input to a command, so that `tee` can fill its file', async () => {
  const { asked, engine: one } = engine(0);
  await runIn(one, node, { node: 'node-2', words: ['tee', '/etc/x'], stdin: ['A=1'] });
  await runIn(one, node, { node: 'node-2', words: ['true'] });
  expect(asked).toEqual([
    { words: ['tee', '/etc/x'], stdin: 'A=1\n' },
    { words: ['true'], stdin: undefined },
  ]);
});

it('reports the output of a failed command', async () => {
  await expect(runIn(engine(3).engine, node, { node: 'node-2', words: ['false'] })).rejects.toMatchObject({
    code: 'command/failed',
    message: '"false" failed on node-2 with exit code 3.',
    detail: 'output',
  });
  await expect(runIn(engine(137, true).engine, node, { node: 'node-2', words: ['wait-for'] })).rejects.toMatchObject({
    message: '"wait-for" on node-2 timed out after 60 s.',
  });
});

it('allows more time for a command that waits for a starting node than for killing a server', async () => {
  const { timeouts, engine: one } = engine(0);
  // `wait-for` waits up to 10 s for each of its three files.
  await runIn(one, node, { node: 'node-2', words: ['wait-for', 'a', 'b', 'c'] });
  expect(timeouts[0]).toBeGreaterThan(30_000);
  const both = { ...one, traits: { lines: dockerLines('docker') } } as unknown as Parameters<typeof planFault>[2];
  await planFault('process', node, both, { kill: { node: 'node-2', words: ['pkill'] }, start: null }).run();
  expect(timeouts[1]).toBe(10_000);
});

it('gives the captured output of a command to a later one', async () => {
  const { asked, engine: one } = engine(0);
  const captured = new Map<string, string>();
  await runIn(one, node, { node: 'node-2', words: ['make'], capture: { name: 'a', secret: false } }, { captured });
  await runIn(one, node, { node: 'node-2', words: ['use', { captured: 'a' }] }, { captured });
  expect(asked[1]?.words).toEqual(['use', 'output']);
});
