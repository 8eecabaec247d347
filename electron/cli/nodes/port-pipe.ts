import type { Socket } from 'node:net';
import { LabError } from '../../../shared/errors.ts';
import type { Attached } from '../../engines/node-access.ts';
import { passInput } from '../../nodes/pass-input.ts';
import { passOutput } from './pass-output.ts';

/** Milliseconds that a server has to close its end after the client has gone. Killing the program costs more. */
const linger = 2000;

/**
 * Connects a client to a port of a node, through `pipe.pl` in that node. Resolves when either side has closed.
 * @param client paused, and with `allowHalfOpen`
 * @throws LabError 'source/silent' if the port refuses, 'node/not-running'
 */
export async function pipeToPort(
  attached: Attached,
  { node, port }: { readonly node: string; readonly port: number },
  client: Socket,
): Promise<void> {
  // It waits for this byte before it connects.
  attached.write(Buffer.alloc(1));
  let reason = '';
  let timer: NodeJS.Timeout | undefined;
  const leave = () => {
    attached.endInput();
    // Nobody reads its output any more.
    attached.resume();
    timer = setTimeout(() => void attached.kill(), linger).unref();
  };
  passInput(client, attached);
  passOutput(attached, client, null);
  attached.onError((bytes) => (reason += Buffer.from(bytes).toString()));
  if (client.destroyed) leave();
  else client.once('close', leave).resume();
  const code = await new Promise((resolve) => attached.onEnd(resolve));
  clearTimeout(timer);
  client.off('close', leave).destroySoon();
  if (code === null) throw new LabError('node/not-running', `${node} has stopped.`);
  if (reason !== '') throw new LabError('source/silent', `Port ${port} of ${node}: ${reason.trim()}.`);
}
