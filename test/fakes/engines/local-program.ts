import { spawn } from 'node:child_process';
import { Duplex } from 'node:stream';

/** A program on this machine that replaces one in a node. */
export interface LocalProgram {
  /** Its input, and its output with the frames of an engine (`commands/demux.ts`). */
  readonly stream: Duplex;
  /** Its exit code. Null if a signal ended it. */
  readonly exited: Promise<number | null>;
}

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
