import type { FoundNode } from '../../../electron/engines/found-resources.ts';
import type { AttachedProcess, AttachOptions } from '../../../electron/engines/node-access.ts';

/** The node's side of an attached command, controlled by the handler of a test. */
export interface FakeProgram {
  readonly node: FoundNode;
  readonly command: readonly string[];
  readonly options: AttachOptions;
  /** Registers a listener for each chunk of the command's stdin. */
  onInput(listener: (bytes: Uint8Array) => void): void;
  onInputEnd(listener: () => void): void;
  onResize(listener: (cols: number, rows: number) => void): void;
  print(bytes: Uint8Array | string): void;
  printError(bytes: Uint8Array | string): void;
  /** Makes the command exit. Later output is ignored. */
  exit(code: number | null): void;
}

/**
 * An attached command in a FakeEngine. It implements both the caller's side (`AttachedProcess`) and the node's side
 * (`FakeProgram`). Like a socket, it buffers output while it is paused and until there is a listener.
 */
export class FakeProcess implements AttachedProcess, FakeProgram {
  private readonly bufferedOutput: { readonly stream: 'data' | 'error'; readonly bytes: Uint8Array }[] = [];
  private readonly listeners = {
    data: [] as BytesListener[],
    error: [] as BytesListener[],
    input: [] as BytesListener[],
  };
  private readonly endListeners: ((exitCode: number | null) => void)[] = [];
  private readonly inputEndListeners: (() => void)[] = [];
  private readonly resizeListeners: ((cols: number, rows: number) => void)[] = [];
  private isPaused = false;
  private exited: { readonly code: number | null } | null = null;
  private hasReportedEnd = false;

  constructor(
    readonly node: FoundNode,
    readonly command: readonly string[],
    readonly options: AttachOptions,
  ) {}

  get hasExited(): boolean {
    return this.exited !== null;
  }

  write(bytes: Uint8Array, sent?: () => void): void {
    if (this.exited !== null) return;
    for (const listener of this.listeners.input) listener(bytes);
    if (sent !== undefined) queueMicrotask(sent);
  }

  endInput(): void {
    if (this.exited === null) for (const listener of this.inputEndListeners) listener();
  }

  onData(listener: BytesListener): void {
    this.listeners.data.push(listener);
    this.flush();
  }

  onStderr(listener: BytesListener): void {
    this.listeners.error.push(listener);
    this.flush();
  }

  onEnd(listener: (exitCode: number | null) => void): void {
    if (this.hasReportedEnd && this.exited !== null) listener(this.exited.code);
    else this.endListeners.push(listener);
    this.flush();
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.flush();
  }

  resize(cols: number, rows: number): Promise<void> {
    for (const listener of this.resizeListeners) listener(cols, rows);
    return Promise.resolve();
  }

  kill(): Promise<void> {
    this.isPaused = false;
    this.exit(129);
    return Promise.resolve();
  }

  onInput(listener: BytesListener): void {
    this.listeners.input.push(listener);
  }

  onInputEnd(listener: () => void): void {
    this.inputEndListeners.push(listener);
  }

  onResize(listener: (cols: number, rows: number) => void): void {
    this.resizeListeners.push(listener);
  }

  print(bytes: Uint8Array | string): void {
    this.enqueueOutput('data', bytes);
  }

  printError(bytes: Uint8Array | string): void {
    this.enqueueOutput(this.options.tty ? 'data' : 'error', bytes);
  }

  exit(code: number | null): void {
    this.exited ??= { code };
    this.flush();
  }

  private enqueueOutput(stream: 'data' | 'error', bytes: Uint8Array | string): void {
    if (this.exited !== null) return;
    this.bufferedOutput.push({ stream, bytes: typeof bytes === 'string' ? Buffer.from(bytes) : bytes });
    this.flush();
  }

  private flush(): void {
    // Deliver asynchronously, like a real stream. The exit is reported only after all buffered output.
    queueMicrotask(() => {
      const hasListeners = this.listeners.data.length + this.listeners.error.length + this.endListeners.length > 0;
      while (hasListeners && !this.isPaused && this.bufferedOutput.length > 0) {
        const next = this.bufferedOutput.shift();
        if (next !== undefined) for (const listener of this.listeners[next.stream]) listener(next.bytes);
      }
      if (this.exited === null || this.hasReportedEnd || this.isPaused || this.bufferedOutput.length > 0) return;
      this.hasReportedEnd = true;
      for (const listener of this.endListeners.splice(0)) listener(this.exited.code);
    });
  }
}

type BytesListener = (bytes: Uint8Array) => void;
