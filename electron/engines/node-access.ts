import type { FileEnd } from '../lib/file-end.ts';

/** The exit code of a program that got SIGKILL. */
export const killedCode = 137;

export interface ExecResult {
  /** Exit code of the command; 124 or 137 with `timedOut` when it was killed at its deadline. */
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly timedOut: boolean;
  /** It has failed, and meanwhile the kernel has killed it or another program of the node for memory. */
  readonly outOfMemory?: true;
}

export interface ExecOptions {
  /** Milliseconds; the command is killed in the node at this deadline. */
  readonly timeout: number;
  readonly signal?: AbortSignal;
  readonly stdin?: string;
  /** In addition to the variables of the node. */
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * The command only reads, and the caller follows the node's state. If the node has just been paused, it times out
   * instead of being refused.
   */
  readonly isPoll?: boolean;
  /** Characters that are kept of each stream; by default 16 Mi. */
  readonly outputLimit?: number;
  /** Called with each chunk of stdout and stderr as it arrives. */
  readonly onOutput?: (text: string) => void;
}

/** A running command in a node, with its streams. */
export interface Attached {
  /** @param sent called when there is room for more. It may never be if the command ends */
  write(bytes: Uint8Array, sent?: () => void): void;
  /** Closes stdin: the command sees end of file. */
  endInput(): void;
  /** Stdout, or with a tty everything the terminal prints. */
  onData(listener: (bytes: Uint8Array) => void): void;
  /** Stderr; never called with a tty. */
  onError(listener: (bytes: Uint8Array) => void): void;
  /** Called once. `exitCode` is null when the node died or the connection broke. */
  onEnd(listener: (exitCode: number | null) => void): void;
  /** Stops reading, which blocks the command once the buffers are full. */
  pause(): void;
  resume(): void;
  resize(cols: number, rows: number): Promise<void>;
  /** Ends the command in the node (SIGHUP, then SIGKILL) and closes the streams. */
  kill(): Promise<void>;
}

export interface AttachOptions {
  readonly tty: boolean;
  /**
   * Has the engine start it, not the node's agent. That takes longer, but its streams are faster. It must end when its
   * input does.
   */
  readonly direct?: boolean;
  readonly cols?: number;
  readonly rows?: number;
  readonly environment?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

/** A file for {@link NodeAccess.copyLargeInto}. */
export interface LargeFile {
  /** In a folder that exists, and not in a tmpfs. */
  readonly path: string;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  /** A chunk is only valid until the next one is taken. */
  readonly content: Iterable<Uint8Array>;
}

/** The way into a node, by its id. Observers, terminals and logs need nothing else. */
export interface NodeAccess {
  /** Returns non-zero exit codes instead of throwing. @throws LabError 'node/not-running' */
  exec(id: string, command: readonly string[], options: ExecOptions): Promise<ExecResult>;
  attach(id: string, command: readonly string[], options: AttachOptions): Promise<Attached>;
  /** Writes files owned by root. Not below `/run`, which is a tmpfs. */
  copyInto(
    id: string,
    files: readonly { readonly path: string; readonly content: string | Uint8Array; readonly mode: number }[],
  ): Promise<void>;
  /**
   * Writes a file faster than a command in the node could. Other calls about that node can wait meanwhile.
   * @returns false, with nothing written, if the engine has no faster way
   * @throws LabError, after which a part can be there
   */
  copyLargeInto(id: string, file: LargeFile, signal: AbortSignal): Promise<boolean>;
  /** Contents of one file; null if there is no such file. @throws LabError 'source/unreadable' above 64 MiB */
  copyFrom(id: string, path: string): Promise<Uint8Array | null>;
  /** The last `most` bytes of a file of any size; null if there is no such file. */
  copyEndFrom(id: string, path: string, most: number): Promise<FileEnd | null>;
  /**
   * The regular files directly in a folder, by name; null if nothing is at that path. Like `copyFrom`, it also works
   * while the node is stopped.
   * @throws LabError 'input/invalid' if it is a file or a link
   */
  copyFolderFrom(id: string, path: string): Promise<ReadonlyMap<string, Uint8Array> | null>;
  /** The same for only the names, also those of folders and links. The files can have any size. */
  namesIn(id: string, path: string): Promise<readonly string[] | null>;
  stats(id: string): Promise<{ readonly cpuPercent: number; readonly memoryMiB: number }>;
}
