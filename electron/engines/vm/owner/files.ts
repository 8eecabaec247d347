import { posix } from 'node:path';
import type { Writable } from 'node:stream';
import type { MachineAgent } from './agent.ts';
import type { MachineNode } from './node.ts';
import { OwnerApiError } from './api-error.ts';
import type { StoppedFiles } from './stopped-files.ts';

const guestTarPath = '/lib/modules/quorate/bin/tar';

/**
 * Implements the Docker archive API for virtual machines: files travel as tar archives, which are packed and unpacked
 * in the guest.
 */
export class MachineFileAccess {
  constructor(private readonly stoppedNodeFiles: StoppedFiles) {}

  /** Unpacks an archive in a node. @param folder the absolute path of the destination folder */
  async write(node: MachineNode, folder: string, archive: Buffer): Promise<void> {
    await this.#withAgent(node, /* changesFiles */ true, async (agent) => {
      // Sync, so that as in a container the files survive if the node is killed right afterwards.
      const { code: exitCode, stderr } = await agent.run(
        ['sh', '-c', '"$0" -x -f - -C "$1" && sync', guestTarPath, folder],
        archive,
      );
      if (exitCode !== 0) throw new OwnerApiError(500, stderr.trim());
    });
  }

  /**
   * Streams a tar archive of a path to `destination`, with backpressure, and then closes `destination`.
   * @throws OwnerApiError 404 if there is no such file
   */
  read(node: MachineNode, path: string, destination: Writable): Promise<void> {
    return this.#withAgent(node, /* changesFiles */ false, async (agent) => {
      // $0 is tar, $1 the folder and $2 the file name. The exit code 44 is our own signal for a missing file.
      const script = '[ -e "$1/$2" ] || exit 44; exec "$0" -c -f - -C "$1" "$2"';
      const argv = ['sh', '-c', script, guestTarPath, posix.dirname(path), posix.basename(path)];
      const { code: exitCode, stderr } = await agent.run(argv, undefined, destination);
      if (exitCode === 44)
        throw new OwnerApiError(404, `Could not find the file ${path} in ${node.storedDescription.name}`);
      if (exitCode !== 0) throw new OwnerApiError(500, stderr.trim());
      destination.end();
    });
  }

  /**
   * Calls `useAgent` with the agent of the node's machine. A stopped node has no machine, so a temporary machine
   * provides the agent.
   */
  #withAgent<T>(node: MachineNode, changesFiles: boolean, useAgent: (agent: MachineAgent) => Promise<T>): Promise<T> {
    if (node.status === 'paused')
      throw new OwnerApiError(409, `Container ${node.storedDescription.name} is paused, unpause it first`);
    return node.machine === null
      ? this.stoppedNodeFiles.withAgent(node, changesFiles, useAgent)
      : useAgent(node.machine.agent);
  }
}
