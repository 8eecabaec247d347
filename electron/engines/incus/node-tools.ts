import { Writable } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import { SharedWork } from '../../lib/shared-work.ts';
import type { EngineImages } from '../engine.ts';
import type { EngineSidecars } from '../links.ts';
import type { Attached, NodeAccess } from '../node-access.ts';
import type { SidecarSpec } from '../specs.ts';
import { filesOf } from './image-files.ts';

/** Milliseconds to look for the tools, and to copy them. */
const lookTimeout = 60_000;
const copyTimeout = 600_000;

const folderOf = (image: string): string => `/usr/lib/quorate/${image.replace(/^.*\//, '').replace(':', '-')}`;

/** The folder only gets its name when it is whole. Two processes can copy at once. */
const unpack = `
mkdir -p "$1.$$" && tar -x -C "$1.$$" --exclude=dev/* --exclude=usr/share/* --exclude=var/* && [ -x "$1.$$/usr/local/bin/quorate-links" ] &&
  { mv -T "$1.$$" "$1" || [ -d "$1" ]; }
code=$?
rm -rf "$1.$$"
exit $code
`;

/** The mounts are only seen by this command, and end with it. */
const inFolder = 'mount --rbind /dev "$0/dev" && mount --rbind /proc "$0/proc" && exec chroot "$0" "$@"';

/**
 * A command with the programs of the image `net`. They need their own libraries, since a node can be of another Debian.
 */
export const withTools = (image: string, command: readonly string[]): readonly string[] => [
  ...['unshare', '--mount', 'sh', '-c', inFolder, folderOf(image)],
  ...command,
];

/**
 * Incus cannot put a container into the network of another. So the programs of sidecars run in the node, which gets
 * them at their first use.
 */
export class NodeTools implements EngineSidecars {
  readonly #copies = new SharedWork<void>();

  /** @param containers the engine that has built the image */
  constructor(
    private readonly nodes: Pick<NodeAccess, 'exec' | 'attach'>,
    private readonly containers: EngineImages,
  ) {}

  async run({ node, image, command }: SidecarSpec, signal: AbortSignal): Promise<Attached> {
    await this.ensure(node, image, signal);
    return this.nodes.attach(node.id, withTools(image, command), { tty: false, direct: true, signal });
  }

  list = (): Promise<readonly string[]> => Promise.resolve([]);
  remove = (): Promise<void> => Promise.resolve();

  /** @throws LabError 'node/not-running' | 'engine/refused' | 'image/unavailable' */
  ensure(node: SidecarSpec['node'], image: string, signal: AbortSignal): Promise<void> {
    const work = async (_say: unknown, abort: AbortSignal) => {
      const look = ['test', '-d', folderOf(image)];
      if ((await this.nodes.exec(node.id, look, { timeout: lookTimeout, signal: abort })).exitCode !== 0)
        await this.#copy(node, image, AbortSignal.any([abort, AbortSignal.timeout(copyTimeout)]));
    };
    return this.#copies.join(`${node.id} ${image}`, work, () => undefined, signal);
  }

  async #copy({ id, node }: SidecarSpec['node'], image: string, signal: AbortSignal): Promise<void> {
    const files = await filesOf(this.containers, image);
    const tar = await this.nodes.attach(id, ['sh', '-fc', unpack, 'sh', folderOf(image)], {
      tty: false,
      direct: true,
      signal,
    });
    let detail = '';
    const read = (bytes: Uint8Array) => (detail += Buffer.from(bytes).toString());
    tar.onData(read);
    tar.onError(read);
    const ended = new Promise<number | null>((resolve) => tar.onEnd(resolve));
    const input = new Writable({ write: (bytes: Uint8Array, _encoding, sent) => tar.write(bytes, () => sent()) });
    const over = new AbortController();
    const written = files.writeTo(input, AbortSignal.any([signal, over.signal])).then(
      () => '',
      (error: unknown) => String(error),
    );
    void written.then(() => tar.endInput());
    const exitCode = await ended;
    over.abort();
    input.destroy();
    if (exitCode === 0) return;
    throw new LabError('engine/refused', `The programs for links and captures could not be copied to ${node}.`, {
      detail: `${detail}\n${await written}`.trim(),
    });
  }
}
