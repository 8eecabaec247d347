import type { Duplex } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import type { AttachedProcess } from '../node-access.ts';
import { StreamDemultiplexer } from './demux.ts';

/** How much output is buffered before the first listener is added. */
const maxBufferedBytes = 64 * 1024;

type Listener = (bytes: Uint8Array) => void;

/** The operations that depend on what runs behind a stream, e.g. an exec or a sidecar container. */
export interface StreamControl {
  /** Terminates the command. @param hasEnded returns whether its stream has closed */
  kill(hasEnded: () => boolean): Promise<void>;
  /** Called once the stream has closed, to get the exit code for `AttachedProcess.onEnd`. */
  readExitCode(): Promise<number | null>;
  resize?(cols: number, rows: number): Promise<void> | undefined;
}

/**
 * Exposes the stdin, stdout and stderr of a command that share one connection. Output is buffered until the first
 * listener is added. When 64 KiB are buffered, or while paused, nothing more is read.
 */
export class AttachedStream implements AttachedProcess {
  private readonly listeners = { stdout: [] as Listener[], stderr: [] as Listener[] };
  private readonly endListeners: ((exitCode: number | null) => void)[] = [];
  /** The output received before the first listener was added; null afterwards. */
  private buffer: { readonly stream: 'stdout' | 'stderr'; readonly bytes: Buffer }[] | null = [];
  private bufferedBytes = 0;
  private isPaused = false;
  private isClosed = false;
  private pendingKill: Promise<void> | null = null;
  private exit: { readonly code: number | null } | null = null;

  constructor(
    private readonly socket: Duplex,
    isTty: boolean,
    private readonly control: StreamControl,
  ) {
    const demux = new StreamDemultiplexer((stream, bytes) => this.deliver(stream, bytes));
    socket.on('data', (chunk: Buffer) => (isTty ? this.deliver('stdout', chunk) : demux.feed(chunk)));
    socket.on('error', () => socket.destroy());
    socket.once('close', () => void this.finish());
  }

  write(bytes: Uint8Array, onSent?: () => void): void {
    if (this.socket.writable) this.socket.write(bytes, () => onSent?.());
    else onSent?.();
  }

  endInput(): void {
    if (this.socket.writable) this.socket.end();
  }

  /** Adds a listener for stdout. */
  onData(listener: Listener): void {
    this.listeners.stdout.push(listener);
    this.flushOnFirstListener();
  }

  /** Adds a listener for stderr. */
  onStderr(listener: Listener): void {
    this.listeners.stderr.push(listener);
    this.flushOnFirstListener();
  }

  onEnd(listener: (exitCode: number | null) => void): void {
    if (this.exit === null) this.endListeners.push(listener);
    else listener(this.exit.code);
  }

  pause(): void {
    this.isPaused = true;
    this.socket.pause();
  }

  resume(): void {
    this.isPaused = false;
    this.socket.resume();
  }

  async resize(cols: number, rows: number): Promise<void> {
    if (this.isClosed) return;
    try {
      await this.control.resize?.(cols, rows);
    } catch (error) {
      // The command has exited or is about to, so there is nothing to resize.
      if (!(error instanceof LabError) || error.code === 'engine/unreachable') throw error;
    }
  }

  kill(): Promise<void> {
    this.pendingKill ??= this.killOnce();
    return this.pendingKill;
  }

  private async killOnce(): Promise<void> {
    // A paused stream would never reach its end.
    this.socket.resume();
    try {
      await this.control.kill(() => this.isClosed);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
    } finally {
      this.socket.destroy();
    }
  }

  private deliver(stream: 'stdout' | 'stderr', bytes: Buffer): void {
    if (this.buffer === null) {
      for (const listener of this.listeners[stream]) listener(bytes);
      return;
    }
    this.buffer.push({ stream, bytes });
    this.bufferedBytes += bytes.length;
    if (this.bufferedBytes > maxBufferedBytes) this.socket.pause();
  }

  /**
   * Delivers the buffered output when the first listener is added. It does so in a microtask, so that the caller can
   * first add the listener of the other stream.
   */
  private flushOnFirstListener(): void {
    const isFirstListener = this.listeners.stdout.length + this.listeners.stderr.length <= 1;
    if (this.buffer === null || !isFirstListener) return;
    queueMicrotask(() => {
      const buffered = this.buffer ?? [];
      this.buffer = null;
      for (const { stream, bytes } of buffered) this.deliver(stream, bytes);
      if (!this.isPaused) this.socket.resume();
    });
  }

  private async finish(): Promise<void> {
    this.isClosed = true;
    this.exit = { code: await this.control.readExitCode() };
    for (const listener of this.endListeners.splice(0)) listener(this.exit.code);
  }
}
