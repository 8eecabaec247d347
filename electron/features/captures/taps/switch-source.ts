import type { Readable } from 'node:stream';
import { Demux } from '../../../engines/commands/demux.ts';
import type { TapSource } from './tap.ts';

/** Makes a source of a stream of `EngineNetworks.tap`. It must get its listeners at once. */
export function switchSource(stream: Readable): TapSource {
  const listeners: Record<'stdout' | 'stderr', (bytes: Uint8Array) => void> = { stdout: () => {}, stderr: () => {} };
  const demux = new Demux((name, bytes) => listeners[name](bytes));
  stream.on('data', (chunk: Buffer) => demux.feed(chunk));
  stream.on('error', (error) => listeners.stderr(Buffer.from(`${error.message}\n`)));
  return {
    onData: (listener) => (listeners.stdout = listener),
    onError: (listener) => (listeners.stderr = listener),
    onEnd: (listener) => stream.once('close', () => listener(null)),
    pause: () => stream.pause(),
    resume: () => stream.resume(),
    // The count of dropped frames comes behind those that wait.
    endInput: () => setTimeout(() => stream.destroy(), 300),
    kill: async () => void stream.destroy(),
  };
}
