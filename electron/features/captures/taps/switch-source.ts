import type { Readable } from 'node:stream';
import { StreamDemultiplexer } from '../../../engines/commands/demux.ts';
import type { TapSource } from './tap.ts';

/**
 * Adapts a stream from `EngineNetworks.tap`, which captures at the switch of virtual machines, to the interface of a
 * tcpdump sidecar. The caller must attach its listeners at once, or data is lost.
 */
export function createSwitchTapSource(stream: Readable): TapSource {
  const listeners: Record<'stdout' | 'stderr', (bytes: Uint8Array) => void> = { stdout: () => {}, stderr: () => {} };
  const demux = new StreamDemultiplexer((name, bytes) => listeners[name](bytes));
  stream.on('data', (chunk: Buffer) => demux.feed(chunk));
  stream.on('error', (error) => listeners.stderr(Buffer.from(`${error.message}\n`)));
  return {
    onData: (listener) => (listeners.stdout = listener),
    onStderr: (listener) => (listeners.stderr = listener),
    onEnd: (listener) => stream.once('close', () => listener(null)),
    pause: () => stream.pause(),
    resume: () => stream.resume(),
    // Close after a delay, because the count of dropped frames arrives after the frames that are still queued.
    requestStop: () => setTimeout(() => stream.destroy(), 300),
    kill: async () => void stream.destroy(),
  };
}
