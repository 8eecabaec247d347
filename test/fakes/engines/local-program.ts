import { spawn } from 'node:child_process';
import { Duplex } from 'node:stream';

/** A process on this machine that stands in for a program in a node. */
export interface LocalProgram {
  /**
   * Writes go to the process's stdin. Reads return its stdout in the engine's multiplexed framing
   * (`commands/demux.ts`).
   */
  readonly stream: Duplex;
  /** The exit code, or null if a signal killed the process. */
  readonly exited: Promise<number | null>;
}

/** Spawns a command on this machine, with a stream like that of a command attached through Docker's API. */
export function startLocally([program = '', ...args]: readonly string[]): LocalProgram {
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const { stdin, stdout } = child;
  stdin.on('error', () => stdin.destroy());
  const stream = new Duplex({
    read: () => {},
    write: (chunk: Buffer, _encoding, done) => void stdin.write(chunk, () => done()),
    final: (done) => void stdin.end(done),
  });
  stdout.on('data', (bytes: Buffer) => {
    const header = Buffer.alloc(8);
    header[0] = 1;
    header.writeUInt32BE(bytes.length, 4);
    stream.push(Buffer.concat([header, bytes]));
  });
  stdout.on('end', () => stream.destroy());
  return { stream, exited: new Promise((resolve) => child.on('exit', (code) => resolve(code))) };
}
