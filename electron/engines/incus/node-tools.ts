import { Writable } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import { SharedWork } from '../../lib/shared-work.ts';
import type { EngineImages } from '../engine.ts';
import type { EngineSidecars } from '../links.ts';
import type { AttachedProcess, NodeAccess } from '../node-access.ts';
import type { SidecarSpec } from '../specs.ts';
import { getContainerImageFiles } from './image-files.ts';

/**
 * The timeouts for checking whether a node has the tools, and for copying them there. The tools are the files of the
 * sidecar image `net`.
 */
const checkTimeoutMs = 60_000;
const copyTimeoutMs = 600_000;

/** Returns the folder of the tools in a node, e.g. `/usr/lib/quorate/net-3f2a9c81` for `quorate/net:3f2a9c81`. */
const getToolsFolder = (image: string): string => `/usr/lib/quorate/${image.replace(/^.*\//, '').replace(':', '-')}`;

/**
 * A shell script that unpacks the tools from stdin into the folder `$1`. It unpacks into a temporary folder (`$1.$$`),
 * checks that `quorate-links` is there, and then renames the folder. If another process has copied the tools in the
 * meantime, the rename fails, which counts as success.
 */
const unpackScript = `
mkdir -p "$1.$$" && tar -x -C "$1.$$" --exclude=dev/* --exclude=usr/share/* --exclude=var/* && [ -x "$1.$$/usr/local/bin/quorate-links" ] &&
  { mv -T "$1.$$" "$1" || [ -d "$1" ]; }
code=$?
rm -rf "$1.$$"
exit $code
`;

/**
 * A shell script that runs a command (`$@`) in a chroot of the tools folder (`$0`). Its bind mounts are private to the
 * command, and disappear with it.
 */
const chrootScript = 'mount --rbind /dev "$0/dev" && mount --rbind /proc "$0/proc" && exec chroot "$0" "$@"';

/**
 * Wraps a command so that it runs with the programs of the image `net`. They run in a chroot with their own libraries,
 * since the node can be based on another Debian release.
 */
export const wrapWithNodeTools = (image: string, command: readonly string[]): readonly string[] => [
  ...['unshare', '--mount', 'sh', '-c', chrootScript, getToolsFolder(image)],
  ...command,
];

/**
 * Emulates sidecars on Incus, which cannot put a container into another's network namespace. The files of the sidecar
 * image are copied into the node on first use, and their programs run in the node itself.
 */
export class NodeTools implements EngineSidecars {
  readonly #copiesInProgress = new SharedWork<void>();

  /** @param containerImages the images of the container engine that built the sidecar image */
  constructor(
    private readonly nodes: Pick<NodeAccess, 'exec' | 'attach'>,
    private readonly containerImages: EngineImages,
  ) {}

  async run({ node, image, command }: SidecarSpec, signal: AbortSignal): Promise<AttachedProcess> {
    await this.ensure(node, image, signal);
    return this.nodes.attach(node.id, wrapWithNodeTools(image, command), { tty: false, bypassesAgent: true, signal });
  }

  // There are no sidecar containers to list or remove.
  list = (): Promise<readonly string[]> => Promise.resolve([]);
  remove = (): Promise<void> => Promise.resolve();

  /**
   * Copies the tools into a node unless it has them.
   * @throws LabError 'node/not-running' | 'engine/refused' | 'image/unavailable'
   */
  ensure(node: SidecarSpec['node'], image: string, signal: AbortSignal): Promise<void> {
    const copyIfMissing = async (_onLine: unknown, copySignal: AbortSignal) => {
      const checkCommand = ['test', '-d', getToolsFolder(image)];
      const checkResult = await this.nodes.exec(node.id, checkCommand, {
        timeoutMs: checkTimeoutMs,
        signal: copySignal,
      });
      if (checkResult.exitCode !== 0)
        await this.#copy(node, image, AbortSignal.any([copySignal, AbortSignal.timeout(copyTimeoutMs)]));
    };
    const ignoreProgress = () => undefined;
    // Concurrent calls for the same node and image share one copy.
    return this.#copiesInProgress.join(`${node.id} ${image}`, copyIfMissing, ignoreProgress, signal);
  }

  /** Exports the image's files from the container engine, and pipes them into `unpackScript` in the node. */
  async #copy({ id, node }: SidecarSpec['node'], image: string, signal: AbortSignal): Promise<void> {
    const files = await getContainerImageFiles(this.containerImages, image);
    const unpackProcess = await this.nodes.attach(id, ['sh', '-fc', unpackScript, 'sh', getToolsFolder(image)], {
      tty: false,
      bypassesAgent: true,
      signal,
    });
    let output = '';
    const collectOutput = (bytes: Uint8Array) => (output += Buffer.from(bytes).toString());
    unpackProcess.onData(collectOutput);
    unpackProcess.onStderr(collectOutput);
    const exited = new Promise<number | null>((resolve) => unpackProcess.onEnd(resolve));
    const input = new Writable({
      write: (bytes: Uint8Array, _encoding, onWritten) => unpackProcess.write(bytes, () => onWritten()),
    });
    const stopExport = new AbortController();
    // Empty if the export succeeds.
    const exportErrorMessage = files.writeTo(input, AbortSignal.any([signal, stopExport.signal])).then(
      () => '',
      (error: unknown) => String(error),
    );
    void exportErrorMessage.then(() => unpackProcess.endInput());
    const exitCode = await exited;
    stopExport.abort();
    input.destroy();
    if (exitCode === 0) return;
    throw new LabError('engine/refused', `The programs for links and captures could not be copied to ${node}.`, {
      detail: `${output}\n${await exportErrorMessage}`.trim(),
    });
  }
}
