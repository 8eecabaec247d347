import type { Deadline } from '../lib/deadline.ts';
import type { FileTail } from '../lib/file-end.ts';

/** The exit code of a program that got SIGKILL. */
export const sigkillExitCode = 137;

/** The outcome of a command that ran to completion in a node. */
export interface ExecResult {
  /** If the command timed out, this is 124 or 137. */
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly timedOut: boolean;
  /** Set if the command failed, and the kernel's OOM killer killed some process of the node while the command ran. */
  readonly outOfMemory?: true;
}

export interface ExecOptions {
  /** Milliseconds; the command is killed in the node at this deadline. */
  readonly timeoutMs: number;
  /** Takes the place of `timeoutMs`, which then applies only if this process dies or gives up on the command. */
  readonly deadline?: Deadline | undefined;
  readonly signal?: AbortSignal;
  readonly stdin?: string;
  /** Variables to set in addition to those of the node. */
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * Marks a read-only command whose caller tracks the node's state. The engine then need not refuse it on a node that
   * has just been paused, and it may time out instead.
   */
  readonly isPoll?: boolean;
  /** Applies to stdout and stderr separately. The default is 16 × 1024 × 1024. */
  readonly maxOutputCharacters?: number;
  /** Called with each chunk of stdout and stderr as it arrives. */
  readonly onOutput?: (text: string) => void;
}

/** A running command in a node, with its streams. */
export interface AttachedProcess {
  /** Writes to stdin. @param onDrain called when more can be written. It may never be called if the command exits */
  write(bytes: Uint8Array, onDrain?: () => void): void;
  /** Closes stdin: the command sees end of file. */
  endInput(): void;
  /** Stdout, or with a tty everything the terminal prints. */
  onData(listener: (bytes: Uint8Array) => void): void;
  /** Never called with a tty. */
  onStderr(listener: (bytes: Uint8Array) => void): void;
  /** Called once. `exitCode` is null when the node died or the connection broke. */
  onEnd(listener: (exitCode: number | null) => void): void;
  /** Stops reading, which blocks the command once the buffers are full. */
  pause(): void;
  resume(): void;
  resize(cols: number, rows: number): Promise<void>;
  /** Terminates the command in the node (SIGHUP, then SIGKILL) and closes the streams. */
  kill(): Promise<void>;
}

export interface AttachOptions {
  readonly tty: boolean;
  /**
   * Starts the command through the engine instead of the node's agent. Startup is slower, but the streams are faster.
   * The command must exit when its stdin closes.
   */
  readonly bypassesAgent?: boolean;
  readonly cols?: number;
  readonly rows?: number;
  readonly environment?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

/** A file for {@link NodeAccess.copyLargeInto}. */
export interface LargeFile {
  /** The destination. Its folder must exist and must not be on a tmpfs. */
  readonly path: string;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  /** The content in chunks. Each chunk is valid only until the next one is requested. */
  readonly content: Iterable<Uint8Array>;
}

/**
 * Runs commands in a node, and copies files to and from it. `id` is always the node's id. This is all that observers,
 * terminals and logs need from an engine.
 */
export interface NodeAccess {
  /** Runs a command to completion. A non-zero exit code is returned, not thrown. @throws LabError 'node/not-running' */
  exec(id: string, command: readonly string[], options: ExecOptions): Promise<ExecResult>;
  /**
   * Runs a command in a temporary container of a node's image, without a network or the node's files. Unlike `exec`, it
   * works while the node is stopped. Returns null, or is missing, if the engine cannot do that.
   */
  execInImage?(
    id: string,
    command: readonly string[],
    options: Pick<ExecOptions, 'timeoutMs' | 'signal' | 'stdin'>,
  ): Promise<ExecResult | null>;
  attach(id: string, command: readonly string[], options: AttachOptions): Promise<AttachedProcess>;
  /** Writes files owned by root. Paths below `/run` do not work, because it is a tmpfs. */
  copyInto(
    id: string,
    files: readonly { readonly path: string; readonly content: string | Uint8Array; readonly mode: number }[],
  ): Promise<void>;
  /**
   * Writes a file through the engine, if that is faster than a command in the node. Other calls for that node may block
   * meanwhile.
   * @returns false, with nothing written, if the engine has no faster method
   * @throws LabError, which can leave a partial file behind
   */
  copyLargeInto(id: string, file: LargeFile, signal: AbortSignal): Promise<boolean>;
  /** Contents of one file; null if there is no such file. @throws LabError 'source/unreadable' above 64 MiB */
  copyFrom(id: string, path: string): Promise<Uint8Array | null>;
  /** The last `maxBytes` bytes of a file of any size; null if there is no such file. */
  copyTailFrom(id: string, path: string, maxBytes: number): Promise<FileTail | null>;
  /**
   * Reads the regular files directly in a folder, keyed by name. Returns null if the path does not exist. Like
   * `copyFrom`, it works even while the node is stopped.
   * @throws LabError 'input/invalid' if the path is a file or a link
   */
  copyFolderFrom(id: string, path: string): Promise<ReadonlyMap<string, Uint8Array> | null>;
  /**
   * Lists the names of all entries in a folder, including subfolders and symbolic links. Like `copyFolderFrom`, it
   * works on a stopped node, and returns null if the path does not exist.
   */
  listFolder(id: string, path: string): Promise<readonly string[] | null>;
  stats(id: string): Promise<{ readonly cpuPercent: number; readonly memoryMiB: number }>;
}
