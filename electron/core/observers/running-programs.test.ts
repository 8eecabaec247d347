import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { startLocalNode } from '../../../test/fakes/engines/local-node.ts';
import { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import { decodeKernelAddress, listListenersOf, listOptionValues, readRunningPrograms } from './running-programs.ts';

test.runIf(process.platform === 'linux')('reads the arguments of a server, and where it listens', async () => {
  const node = await startLocalNode();
  const sockets = new NodeSockets(node.engine, node.id);
  const script = `const s = require('net').createServer().listen(0, '127.0.0.1', () => console.log('' + s.address().port))`;
  const argv = ['-e', script, '--', '--name=two\nlines ü', ''];
  const server = spawn(process.execPath, argv);
  onTestFinished(() => {
    server.kill();
    sockets.close();
    node.remove();
  });
  const port = Number(String(await once(server.stdout, 'data')));

  const running = await readRunningPrograms(sockets, 20_000);
  const programs = running.programs.filter(({ pid }) => pid === server.pid);
  expect(programs.map((program) => program.argv)).toEqual([[process.execPath, ...argv]]);
  expect(programs.flatMap((program) => listListenersOf(running, program))).toContainEqual({
    address: '127.0.0.1',
    port,
    uid: process.getuid?.(),
    pid: server.pid,
  });
});

test.each([
  ['0B07E70A', '10.231.7.11'],
  ['0000000000000000FFFF00000B07E70A', '10.231.7.11'],
  ['00000000000000000000000000000000', '::'],
  ['00000000000000000000000001000000', '::1'],
])('decodes the address %s', (hex, address) => {
  expect(decodeKernelAddress(hex)).toBe(address);
});

test('finds the values of an option in both forms', () => {
  expect(listOptionValues(['x', '--remote=a=b', '--remotes=c', '--remote', 'd'], '--remote')).toEqual(['a=b', 'd']);
});
