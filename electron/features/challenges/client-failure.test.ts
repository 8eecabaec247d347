import { expect, it } from 'vitest';
import type { CanaryClient } from '../trials/scripted/canary-client.ts';
import { findClientFailure, formatClientCommand } from './client-failure.ts';

it('names the nodes whose clients fail, and the command and error of the first, without passwords', async () => {
  const nodes = ['node-1', 'node-2', 'node-3'];
  const client = {
    series: 's',
    scripts: { write: 'PGPASSWORD=hunter2 put $drill/$n $address' },
    lab: { view: { nodes: nodes.map((name, index) => ({ name, addresses: [{ address: `10.0.0.${index + 1}` }] })) } },
    nextWriteNumber: () => 7,
    run: async (_: string, node: string) => ({ exitCode: node === 'node-1' ? 0 : 2, stdout: '', stderr: 'refused\n' }),
  } as unknown as CanaryClient;
  expect(await findClientFailure(client, nodes, 0)).toEqual({
    summary: 'The clients on node-2 and node-3 fail',
    failure: { node: 'node-2', command: 'PGPASSWORD=$PASSWORD put s/7 10.0.0.2', error: 'refused' },
  });
  expect(await findClientFailure(client, ['node-1'], 0)).toBeNull();
});

it('formats a script so that it can be pasted into a shell, which it does not end', () => {
  const variables = { addresses: 'a b', node: 'node-1' };
  expect(formatClientCommand('t=$((4 * ${slowdown:-1})) ask ${addresses// /,}', null, variables)).toBe(
    "addresses='a b'\nt=4 ask ${addresses// /,}",
  );
  expect(formatClientCommand('ask $node || exit 1', null, variables)).toBe('(\nask node-1 || exit 1\n)');
});
