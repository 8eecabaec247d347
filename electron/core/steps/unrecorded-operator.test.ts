import { expect, it } from 'vitest';
import type { Engine } from '../../engines/engine.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { ExecResult } from '../../engines/node-access.ts';
import { createUnrecordedOperator } from './unrecorded-operator.ts';

const node = { id: 'x', node: 'node-2' } as FoundNode;

/** An engine that records its commands, and ends them with this exit code. */
function engine(exitCode: number, timedOut = false) {
  const asked: { words: readonly string[]; stdin: string | undefined }[] = [];
  const exec: Engine['exec'] = (_id, words, options): Promise<ExecResult> => {
    asked.push({ words, stdin: options?.stdin });
    return Promise.resolve({ exitCode, stdout: 'output', stderr: '', timedOut });
  };
  return { asked, operator: createUnrecordedOperator({ exec } as Engine, { nodes: [node] }) };
}

it('passes the standard input to a command, so that `tee` can fill its file', async () => {
  const { asked, operator } = engine(0);
  await operator.run({ node: 'node-2', words: ['tee', '/etc/x'], stdin: ['A=1'] });
  await operator.run({ node: 'node-2', words: ['true'] });
  expect(asked).toEqual([
    { words: ['tee', '/etc/x'], stdin: 'A=1\n' },
    { words: ['true'], stdin: undefined },
  ]);
});

it('reports the output of a failed command', async () => {
  await expect(engine(3).operator.run({ node: 'node-2', words: ['false'] })).rejects.toMatchObject({
    code: 'command/failed',
    message: '"false" failed on node-2 with exit code 3.',
    detail: 'output',
  });
  await expect(engine(137, true).operator.run({ node: 'node-2', words: ['wait-for'] })).rejects.toMatchObject({
    message: '"wait-for" on node-2 timed out after 60 s.',
  });
});

it('gives the captured output of a command to a later one', async () => {
  const { asked, operator } = engine(0);
  await operator.run({ node: 'node-2', words: ['make'], capture: { name: 'a', secret: false } });
  await operator.run({ node: 'node-2', words: ['use', { captured: 'a' }] });
  expect(asked[1]?.words).toEqual(['use', 'output']);
});
