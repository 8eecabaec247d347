import { expect, it, vi } from 'vitest';
import { querySocket } from './query-socket.ts';
import { usualTiming } from '../../../test/fakes/engines/fake-sockets.ts';
import type { NodeSockets } from './node-sockets.ts';

it('closes the socket as soon as a response has more than 4 MiB', async () => {
  let send: (text: string) => void = () => undefined;
  const onText = (listener: typeof send) => (send = listener);
  const stream = { onText, onAbsent: vi.fn(), onClose: vi.fn(), write: vi.fn(), close: vi.fn() };
  const sockets = { open: () => stream, ...usualTiming } as unknown as NodeSockets;
  const asking = querySocket(sockets, {
    node: 'node-1',
    socketPath: '/stats.sock',
    line: 'show stat',
    timeoutMs: 1000,
  });
  send('x'.repeat(4 * 1024 * 1024));
  expect(stream.close).not.toHaveBeenCalled();
  send('x');
  await expect(asking).rejects.toThrow('more than 4 MiB');
  expect(stream.close).toHaveBeenCalledOnce();
});
