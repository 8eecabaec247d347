import type Docker from 'dockerode';
import type { RpcClient } from '../../shared/rpc/rpc-client.ts';

/** The byte stream of a shell on a node, through Quorate or directly from the engine. */
export interface Shell {
  type(text: string): void;
  /** Sets the listener for its output. The listener calls `done` when it has processed the bytes. */
  listen(onData: (bytes: Uint8Array, done: () => void) => void): void;
  close(): Promise<void>;
}

const size = { cols: 200, rows: 50 };

/** Quorate's terminal over its WebSocket. Processed output is acknowledged, as by a page. */
export async function productShell(client: RpcClient, lab: string, node: string, key: string): Promise<Shell> {
  const { terminalId } = await client.call('terminal.open', { lab, node, key, ...size });
  let handleOutput: (bytes: Uint8Array, done: () => void) => void = (_bytes, done) => done();
  const stream = client.stream(
    terminalId,
    (bytes) => handleOutput(bytes, () => stream.ack(bytes.length)),
    () => undefined,
  );
  return {
    type: (text) => stream.write(Buffer.from(text)),
    listen: (onData) => (handleOutput = onData),
    close: async () => {
      stream.detach();
      await client.call('terminal.close', { terminalId });
    },
  };
}

/** Opens a login shell directly on the engine's tty stream, as the baseline for Quorate's terminal. */
export async function engineShell(docker: Docker, container: string): Promise<Shell> {
  const exec = await docker.getContainer(container).exec({
    Cmd: ['bash', '-l'],
    Env: ['TERM=xterm-256color', 'COLORTERM=truecolor', 'LANG=C.UTF-8'],
    Tty: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
  });
  const stream = await exec.start({ hijack: true, stdin: true, Tty: true });
  await exec.resize({ w: size.cols, h: size.rows });
  let handleOutput: (bytes: Uint8Array, done: () => void) => void = (_bytes, done) => done();
  stream.on('data', (bytes: Buffer) => handleOutput(bytes, () => undefined));
  return {
    type: (text) => void stream.write(text),
    listen: (onData) => (handleOutput = onData),
    close: async () => {
      stream.write('\x03exit\r');
      stream.destroy();
    },
  };
}

/**
 * Types a command and waits until its output contains these words.
 * @returns milliseconds until the words were processed, and the number of received bytes
 * @throws after a minute, with the end of the output
 */
export function ask(
  shell: Shell,
  text: string,
  words: string,
  handleOutput: (bytes: Uint8Array, done: () => void) => void = (_bytes, done) => done(),
): Promise<{ readonly ms: number; readonly bytes: number }> {
  return new Promise((resolve, reject) => {
    let tail = Buffer.alloc(0);
    let bytes = 0;
    const timer = setTimeout(
      () => reject(new Error(`"${words}" did not come within a minute; last came: ${tail.toString()}`)),
      60_000,
    );
    const begun = performance.now();
    shell.listen((piece, done) => {
      bytes += piece.length;
      const seam = Buffer.concat([tail, piece.subarray(0, words.length)]);
      const isThere = seam.includes(words) || Buffer.from(piece.buffer, piece.byteOffset, piece.length).includes(words);
      tail = Buffer.from(piece.length >= words.length ? piece.subarray(-words.length) : Buffer.concat([tail, piece]));
      handleOutput(piece, () => {
        done();
        if (!isThere) return;
        clearTimeout(timer);
        resolve({ ms: performance.now() - begun, bytes });
      });
    });
    shell.type(text);
  });
}
