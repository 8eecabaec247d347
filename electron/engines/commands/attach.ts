import type { Duplex } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import type { Attached, AttachOptions } from '../node-access.ts';
import { Demux } from './demux.ts';
import type { NodeAgents } from './agents.ts';
import { guardSession, killSession, type NodeProcess, type NodeSessions, type Session } from '../node-sessions.ts';

/**
 * Starts a command with its streams. Output is buffered until the first listener is added. At 64 KiB, and while paused, nothing more is
 * read, so the command blocks. It is killed when the signal fires or when this process ends, even if this process is killed.
 * @throws LabError 'node/not-running'
 */
export async function attach(
  { sessions, agents }: { readonly sessions: NodeSessions; readonly agents: NodeAgents },
  id: string,
  command: readonly string[],
  options: AttachOptions,
): Promise<Attached> {
  const process: NodeProcess & Partial<Session> = options.tty
    ? await sessions.start(id, command, { ...options, stdin: true })
    : await agents.start(id, command, { ...options, stdin: true });
  const attached = new AttachedSession(sessions, id, process, options.tty);
  if (options.cols !== undefined && options.rows !== undefined) await attached.resize(options.cols, options.rows);
  // Fails if the node has ended in the meantime. Then there is no session to guard.
  const guard = options.tty ? guardSession(sessions, id, process.mark).catch(() => null) : null;
  attached.onEnd(() => void guard?.then((release) => release?.()));
  const onAbort = () => void attached.kill();
  options.signal?.addEventListener('abort', onAbort, { once: true });
  attached.onEnd(() => options.signal?.removeEventListener('abort', onAbort));
  if (options.signal?.aborted === true) await attached.kill();
  return attached;
}

/** Bytes buffered before the first listener is added. */
const bufferLimit = 64 * 1024;

/** Exit codes that the engine reports for a command whose node died: 137 for a killed one, 126 for one that had just started. */
const codesOfDeadNodes: ReadonlySet<number | null> = new Set([137, 126, null]);

type Listener = (bytes: Uint8Array) => void;

class AttachedSession implements Attached {
  private readonly listeners = { stdout: [] as Listener[], stderr: [] as Listener[] };
  private readonly endListeners: ((exitCode: number | null) => void)[] = [];
  /** Output until the first listener is added; then null. */
  private buffer: { readonly stream: 'stdout' | 'stderr'; readonly bytes: Buffer }[] | null = [];
  private bufferedBytes = 0;
  private isPaused = false;
  private closed = false;
  private killing: Promise<void> | null = null;
  private end: { readonly code: number | null } | null = null;
  private readonly socket: Duplex;

  constructor(
    private readonly sessions: NodeSessions,
    private readonly id: string,
    private readonly process: NodeProcess & Partial<Session>,
    tty: boolean,
  ) {
    const socket = (this.socket = process.stream);
    const demux = new Demux((stream, bytes) => this.deliver(stream, bytes));
    socket.on('data', (chunk: Buffer) => (tty ? this.deliver('stdout', chunk) : demux.feed(chunk)));
    socket.on('error', () => socket.destroy());
    socket.once('close', () => void this.finish());
  }

  write(bytes: Uint8Array): void {
    if (this.socket.writable) this.socket.write(bytes);
  }

  endInput(): void {
    if (this.socket.writable) this.socket.end();
  }

  onData(listener: Listener): void {
    this.listeners.stdout.push(listener);
    this.flush();
  }

  onError(listener: Listener): void {
    this.listeners.stderr.push(listener);
    this.flush();
  }

  onEnd(listener: (exitCode: number | null) => void): void {
    if (this.end === null) this.endListeners.push(listener);
    else listener(this.end.code);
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
    if (this.closed) return;
    try {
      await this.process.resize?.(cols, rows);
    } catch (error) {
      // The command has ended, or is about to, so there is nothing to resize.
      if (!(error instanceof LabError) || error.code === 'engine/unreachable') throw error;
    }
  }

  kill(): Promise<void> {
    this.killing ??= this.killOnce();
    return this.killing;
  }

  private async killOnce(): Promise<void> {
    // While paused, the stream would never end.
    this.socket.resume();
    try {
      await killSession(this.sessions, this.id, this.process.mark, 'HUP', {
        ended: () => this.closed,
        until: Date.now() + 5000,
      });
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
    if (this.bufferedBytes > bufferLimit) this.socket.pause();
  }

  /** Delivers the buffered output. Does so in a microtask, so that the caller can add the listener of the other stream first. */
  private flush(): void {
    if (this.buffer === null || this.listeners.stdout.length + this.listeners.stderr.length > 1) return;
    queueMicrotask(() => {
      const buffered = this.buffer ?? [];
      this.buffer = null;
      for (const { stream, bytes } of buffered) this.deliver(stream, bytes);
      if (!this.isPaused) this.socket.resume();
    });
  }

  private async finish(): Promise<void> {
    this.closed = true;
    this.end = { code: await this.lastCode() };
    for (const listener of this.endListeners.splice(0)) listener(this.end.code);
  }

  /** Null if the command ended because its node died, or if the engine is unreachable. */
  private async lastCode(): Promise<number | null> {
    try {
      const until = Date.now() + 1000;
      for (;;) {
        const { running, code } = await this.process.exitCode();
        if (!running || Date.now() > until) return codesOfDeadNodes.has(code) && (await this.nodeDied()) ? null : code;
        await new Promise((resolve) => setTimeout(resolve, 10));
      }
    } catch (error) {
      if (error instanceof LabError) return null;
      throw error;
    }
  }

  /** Checks for half a second, since the engine reports the end of a node's commands before the end of the node. */
  private async nodeDied(): Promise<boolean> {
    const until = Date.now() + 500;
    for (;;) {
      const node = await this.sessions.look(this.id);
      if (node === null || node.state === 'stopped') return true;
      if (Date.now() > until) return false;
      await new Promise((resolve) => setTimeout(resolve, 25));
    }
  }
}
