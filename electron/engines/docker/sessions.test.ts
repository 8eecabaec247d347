import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { scriptedDocker } from '../../../test/fakes/engines/scripted-docker.ts';
import { startSession } from './sessions.ts';

let server: Server;
beforeEach(async () => {
  server = createServer();
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
});
afterEach(() => server.close());

it('ends the output of a command on a named pipe of Windows, where the engine never closes the connection', async () => {
  let isRunning = true;
  const json = ({ path }: { readonly path: string }) =>
    Promise.resolve(path.endsWith('/json') ? { Running: isRunning, ExitCode: 0 } : { Id: 'exec' });
  const api = scriptedDocker(json);
  const accepted = once(server, 'connection') as Promise<[Socket]>;
  const hijack = () => Promise.resolve(connect((server.address() as AddressInfo).port, '127.0.0.1'));
  const options = { tty: true, stdin: false };
  const { stream } = await startSession(
    { withClient: api.withClient.bind(api), hijack, isNamedPipe: true },
    'x',
    ['ls'],
    options,
  );
  const [engine] = await accepted;
  let printed = '';
  stream.on('data', (bytes: Buffer) => {
    printed += bytes.toString();
    // The last output can arrive after the command has ended.
    if (printed === 'first ') setTimeout(() => engine.write('last'), 10);
  });
  engine.write('first ');
  isRunning = false;
  await once(stream, 'close');
  expect(printed).toBe('first last');
  engine.destroy();
});
