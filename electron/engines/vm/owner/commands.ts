import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import type { ClientChannel } from 'ssh2';
import type { Node } from './node.ts';
import { Refusal } from './refusal.ts';

/** Ended commands whose exit codes are still known. */
const keptCommands = 1000;
/** Exit code of a command whose machine has ended. */
const lostCode = 137;

/** Body of `POST /containers/{id}/exec`. */
export interface CommandBody {
  readonly Cmd: readonly string[];
  readonly Tty?: boolean;
  readonly AttachStdin?: boolean;
  readonly Env?: readonly string[];
}

interface Command {
  readonly node: Node;
  readonly body: CommandBody;
  channel: ClientChannel | null;
  /** Null until it has ended. */
  code: number | null;
}

/** Commands in nodes, as the Docker API has them: created, then started with their streams. */
export class Commands {
  readonly #all = new Map<string, Command>();

  create(node: Node, body: CommandBody): { readonly Id: string } {
    refuseUnlessRunning(node);
    const id = randomUUID().replaceAll('-', '');
    this.#all.set(id, { node, body, channel: null, code: null });
    for (const [old, { code }] of this.#all) {
      if (this.#all.size <= keptCommands) break;
      if (code !== null) this.#all.delete(old);
    }
    return { Id: id };
  }

  get(id: string): object {
    const { channel, code } = this.#need(id);
    return { ID: id, Running: channel !== null && code === null, ExitCode: code };
  }

  resize(id: string, rows: number, columns: number): void {
    this.#need(id).channel?.setWindow(rows, columns, 0, 0);
  }

  /** Starts a command. Its streams use the client's connection as soon as `accept` has sent the response. */
  async start(id: string, socket: Socket, accept: () => void): Promise<void> {
    const command = this.#need(id);
    const { node, body } = command;
    const { agent } = refuseUnlessRunning(node);
    const tty = body.Tty === true;
    const channel = await agent.start({ words: body.Cmd, environment: body.Env ?? [], tty });
    command.channel = channel;
    accept();
    channel.on('exit', (code: number | null) => (command.code = code ?? lostCode));
    channel.on('close', () => {
      command.code ??= lostCode;
      socket.end();
    });
    forward(channel, socket, tty ? null : 1);
    forward(channel.stderr, socket, tty ? null : 2);
    if (body.AttachStdin === true) socket.pipe(channel);
    else {
      channel.end();
      socket.resume();
    }
    socket.on('error', () => socket.destroy());
    // Without its terminal or its input, the command gets SIGHUP or the end of the file.
    socket.on('close', () => channel.close());
  }

  #need(id: string): Command {
    const command = this.#all.get(id);
    if (command === undefined) throw new Refusal(404, `No such exec instance: ${id}`);
    return command;
  }
}

/** @throws Refusal 409 with the words that `docker/errors.ts` knows */
function refuseUnlessRunning(node: Node): NonNullable<Node['machine']> {
  if (node.status === 'paused') throw new Refusal(409, `Container ${node.stored.name} is paused, unpause it first`);
  if (node.machine === null) throw new Refusal(409, `Container ${node.id} is not running`);
  return node.machine;
}

/**
 * Sends output to the client, and stops reading while the client does not.
 * @param stream its number in the frames (`commands/demux.ts`); null without frames
 */
function forward(output: NodeJS.ReadableStream, socket: Socket, stream: 1 | 2 | null): void {
  output.on('data', (bytes: Buffer) => {
    if (!socket.writable) return;
    if (stream !== null) {
      const head = Buffer.alloc(8);
      head[0] = stream;
      head.writeUInt32BE(bytes.length, 4);
      socket.write(head);
    }
    if (socket.write(bytes)) return;
    output.pause();
    socket.once('drain', () => output.resume());
  });
}
