import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import type { AttachedProcess } from '../node-access.ts';
import { packTar } from '../../lib/tar.ts';
import { withTimeout } from '../../lib/with-timeout.ts';
import { packageRoot } from '../../lib/package-root.ts';
import type { CopyEndpoint } from './copy-program.ts';
import { streamIntoNode, streamOutput, type ByteChunks } from './stream-file.ts';

/** What a recipe needs in the temporary folders in which its data is saved and loaded. */
export interface WorkspaceSetup {
  /** The command prefix that runs the recipe's scripts as a user other than root. */
  readonly asUser?: readonly string[];
  /**
   * Returns the recipe's helper programs by file name. They are copied into the workspace, so that labs with older
   * images have them too.
   */
  readonly programs?: () => ReadonlyMap<string, string>;
  /** A script that runs before the workspace is removed. */
  readonly discard?: string | null;
}

/** The timeout for opening or closing a workspace. Either can include dropping a large scratch database. */
const openOrCloseTimeoutMs = 180_000;

/**
 * A shell script that unpacks the programs from the start of stdin. `$0` is the workspace folder, and `$1` the size of
 * the tar. The script then becomes the "holder" process, which prints the free space and keeps the workspace until
 * stdin closes.
 */
const bootstrapScript =
  'umask 022; mkdir -p "$0/bin" && head -c "$1" | tar -xm -C "$0/bin" && exec "$0/bin/data-workspace" hold; rm -rf "$0"; exit 1';

/** Reads the programs in a folder below `resources/`. */
export function readResourcePrograms(...path: readonly string[]): ReadonlyMap<string, string> {
  const folder = join(packageRoot, 'resources', ...path);
  return new Map(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'utf8')]));
}

/**
 * A temporary folder in a node, for the files of one operation that saves or loads a product's data. A "holder" process
 * in the node owns the folder, and removes it when its stdin closes. So the folder disappears even if Quorate is
 * killed. `resources/node-programs/data/data-workspace` describes the folder's layout.
 */
export class DataWorkspace {
  readonly folder = `/var/tmp/quorate-data.${randomUUID().slice(0, 8)}`;
  /** The free space on the workspace's disk when it was opened. */
  freeBytes = 0;
  #holder!: AttachedProcess;
  #exited!: Promise<number | null>;
  #stderr = '';

  private constructor(readonly endpoint: CopyEndpoint) {}

  /** Creates a workspace in a node. @throws LabError 'node/not-running' | 'command/*' | 'engine/*' */
  static async open(endpoint: CopyEndpoint, setup: WorkspaceSetup): Promise<DataWorkspace> {
    const workspace = new DataWorkspace(endpoint);
    await workspace.#start(await packPrograms(setup));
    return workspace;
  }

  /** The short name of its node. */
  get node(): string {
    return this.endpoint.node.node;
  }

  /**
   * Builds the command that runs a script of the recipe. In the mode `complete`, the script continues even if Quorate
   * is killed.
   */
  scriptCommand(mode: 'run' | 'complete', script: string): readonly string[] {
    return [`${this.folder}/bin/data-workspace`, mode, script.trim()];
  }

  /** Builds the command that gives the uploaded files their names, and makes them the arguments of later scripts. */
  unpackCommand(names: readonly string[], unpacksArchives: boolean): readonly string[] {
    return [`${this.folder}/bin/data-unpack`, unpacksArchives ? 'unpack' : 'keep', ...names];
  }

  /** Runs a script and streams its output. @throws LabError */
  streamScriptOutput(script: string, signal: AbortSignal): AsyncIterable<Uint8Array> {
    return streamOutput(this.endpoint, this.scriptCommand('run', script), signal);
  }

  /** Uploads the workspace's single input file. @throws LabError */
  uploadInput(content: ByteChunks): Promise<void> {
    return streamIntoNode(this.endpoint, `${this.folder}/in/0`, content);
  }

  /**
   * Stops the workspace's scripts and removes the workspace. If the node is not running, this does not wait, and the
   * node cleans up later.
   * @throws LabError 'command/*'
   */
  async close(): Promise<void> {
    const { engine, node } = this.endpoint;
    this.#holder.endInput();
    if ((await engine.inspectNode(node.id))?.state !== 'running') return;
    const exitCode = await withTimeout(this.#exited, openOrCloseTimeoutMs, () =>
      this.#createError('command/timeout', 'removed'),
    );
    if (exitCode !== 0 && exitCode !== null) throw this.#createError('command/failed', 'removed');
  }

  /** Starts the holder and sends it the tar of programs. Its first output, the free space, shows that it is ready. */
  async #start(programsTar: Buffer): Promise<void> {
    const { engine, node } = this.endpoint;
    const command = ['sh', '-c', bootstrapScript, this.folder, String(programsTar.length)];
    const holder = await engine.attach(node.id, command, { tty: false });
    this.#holder = holder;
    const firstOutput = new Promise<Uint8Array>((resolve) => holder.onData(resolve));
    holder.onStderr((bytes) => (this.#stderr = (this.#stderr + Buffer.from(bytes).toString()).slice(-4000)));
    this.#exited = new Promise((resolve) => holder.onEnd(resolve));
    holder.write(programsTar);
    const outputOrExitCode = await withTimeout(Promise.race([firstOutput, this.#exited]), openOrCloseTimeoutMs, () => {
      holder.endInput();
      return this.#createError('command/timeout', 'created');
    });
    const hasHolderExited = outputOrExitCode === null || typeof outputOrExitCode === 'number';
    if (hasHolderExited) throw this.#createError('command/failed', 'created');
    this.freeBytes = Number(Buffer.from(outputOrExitCode).toString());
  }

  #createError(code: 'command/failed' | 'command/timeout', failedAction: 'created' | 'removed'): LabError {
    const timeoutSuffix = code === 'command/timeout' ? ` within ${openOrCloseTimeoutMs / 1000} s` : '';
    const message = `The temporary data in ${this.folder} on ${this.node} could not be ${failedAction}${timeoutSuffix}.`;
    return new LabError(code, message, { detail: this.#stderr });
  }
}

/** Packs the workspace's `bin` folder: the recipe's programs, Quorate's own, and two scripts made from the setup. */
function packPrograms({ asUser = [], programs, discard }: WorkspaceSetup): Promise<Buffer> {
  const files = new Map([
    ...(programs?.() ?? []),
    ...readResourcePrograms('node-programs', 'data'),
    ['as-owner', `#!/bin/sh\nexec ${formatShellLine(asUser)} "$@"\n`],
    ['discard-data', discard ?? ''],
  ]);
  return packTar([...files].map(([path, text]) => ({ path, content: Buffer.from(text), mode: 0o755 })));
}
