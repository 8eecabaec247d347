import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import type { ClientChannel } from 'ssh2';
import type { MachineNode } from './node.ts';
import { OwnerApiError } from './api-error.ts';

/** How many commands are remembered, so that the exit codes of finished ones can still be queried. */
const maxRememberedCommands = 1000;
/** The exit code reported for a command whose machine has exited. */
const machineExitedCode = 137;

/** Body of `POST /containers/{id}/exec`. */
export interface ExecCreateBody {
  readonly Cmd: readonly string[];
  readonly Tty?: boolean;
  readonly AttachStdin?: boolean;
  readonly Env?: readonly string[];
}

interface Command {
  readonly node: MachineNode;
  readonly body: ExecCreateBody;
  /** The SSH channel with the command's streams. Null until the command is started. */
  channel: ClientChannel | null;
  /** Null until the command has exited. */
  exitCode: number | null;
}

/**
 * Implements the Docker exec API for virtual machines: a command is first created, and then started with its streams.
 */
export class ExecRegistry {
  readonly #commands = new Map<string, Command>();

  create(node: MachineNode, body: ExecCreateBody): { readonly Id: string } {
    requireRunningMachine(node);
    const id = randomUUID().replaceAll('-', '');
    this.#commands.set(id, { node, body, channel: null, exitCode: null });
    // Forget the oldest finished commands.
    for (const [oldId, { exitCode }] of this.#commands) {
      if (this.#commands.size <= maxRememberedCommands) break;
      if (exitCode !== null) this.#commands.delete(oldId);
    }
    return { Id: id };
  }

  inspect(id: string): object {
    const { channel, exitCode } = this.#requireCommand(id);
    return { ID: id, Running: channel !== null && exitCode === null, ExitCode: exitCode };
  }

  resize(id: string, rows: number, columns: number): void {
    this.#requireCommand(id).channel?.setWindow(rows, columns, 0, 0);
  }

  /** Starts a command. After `sendResponse`, the client's connection carries the command's streams. */
  async start(id: string, socket: Socket, sendResponse: () => void): Promise<void> {
    const command = this.#requireCommand(id);
    const { node, body } = command;
    const { agent } = requireRunningMachine(node);
    const tty = body.Tty === true;
    const channel = await agent.start({ argv: body.Cmd, environment: body.Env ?? [], tty });
    command.channel = channel;
    sendResponse();
    channel.on('exit', (code: number | null) => (command.exitCode = code ?? machineExitedCode));
    channel.on('close', () => {
      command.exitCode ??= machineExitedCode;
      socket.end();
    });
    const streamNumbers = { stdout: 1, stderr: 2 } as const;
    forwardOutput(channel, socket, tty ? null : streamNumbers.stdout);
    forwardOutput(channel.stderr, socket, tty ? null : streamNumbers.stderr);
    if (body.AttachStdin === true) socket.pipe(channel);
    else {
      channel.end();
      socket.resume();
    }
    socket.on('error', () => socket.destroy());
    // Closing the channel gives the command SIGHUP if it has a terminal, or else end of file on stdin.
    socket.on('close', () => channel.close());
  }

  #requireCommand(id: string): Command {
    const command = this.#commands.get(id);
    if (command === undefined) throw new OwnerApiError(404, `No such exec instance: ${id}`);
    return command;
  }
}

/**
 * Returns the machine of a running node.
 * @throws OwnerApiError 409 with a message that `docker/errors.ts` recognises
 */
function requireRunningMachine(node: MachineNode): NonNullable<MachineNode['machine']> {
  if (node.status === 'paused')
    throw new OwnerApiError(409, `Container ${node.storedDescription.name} is paused, unpause it first`);
  if (node.machine === null) throw new OwnerApiError(409, `Container ${node.id} is not running`);
  return node.machine;
}

/**
 * Sends output to the client, with backpressure. Without a terminal, stdout and stderr share the connection: each chunk
 * gets Docker's 8-byte header, with the stream number in byte 0 and the length in bytes 4 to 7.
 * @param streamNumber 1 for stdout, 2 for stderr; null for a terminal, whose output has no headers
 */
function forwardOutput(output: NodeJS.ReadableStream, socket: Socket, streamNumber: 1 | 2 | null): void {
  output.on('data', (bytes: Buffer) => {
    if (!socket.writable) return;
    if (streamNumber !== null) {
      const header = Buffer.alloc(8);
      header[0] = streamNumber;
      header.writeUInt32BE(bytes.length, 4);
      socket.write(header);
    }
    if (socket.write(bytes)) return;
    output.pause();
    socket.once('drain', () => output.resume());
  });
}
