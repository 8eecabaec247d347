import { LabError } from '../../../shared/errors.ts';
import type { DockerApi } from './api.ts';
import { removeHelperContainer } from './attached-container.ts';
import { StreamDemultiplexer } from '../commands/demux.ts';
import { buildUlimit } from './needs.ts';
import type { SnapshotId } from '../found-resources.ts';
import { buildSnapshotLabels } from '../labels.ts';

/** How long copying the data of one node may take. LXD has about 25 MB without instances. */
const copyTimeoutMs = 600_000;

/** The capabilities that a process needs to copy any file with its owner, mode and attributes. */
export const fileCopyCapabilities = ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', 'MKNOD', 'SETFCAP'] as const;

/** Builds the entry of a container's `Mounts` that mounts a volume. */
export const buildVolumeMount = (name: string, path: string, isReadOnly: boolean) => ({
  Type: 'volume' as const,
  Source: name,
  Target: path,
  ReadOnly: isReadOnly,
});

/** The source and destination of a volume copy, and the snapshot that it belongs to. */
export interface VolumeCopy {
  /**
   * The image of the helper container that runs `cp`. It must have no labels of a lab, which the container would
   * inherit.
   */
  readonly helperImage: string;
  readonly sourceVolume: string;
  readonly targetVolume: string;
  readonly snapshot: SnapshotId;
}

/**
 * Copies all files of a volume to another one, with owners, modes, times, links, sockets and attributes. Runs `cp` in a
 * helper container without network, since on some engines only containers can access volumes.
 * @throws LabError 'engine/refused' with the output of `cp`
 */
export async function copyVolume(api: DockerApi, copy: VolumeCopy, signal: AbortSignal): Promise<void> {
  const purpose = `copy the volume ${copy.sourceVolume}`;
  const { id } = await api.withClient({ purpose, signal }, (docker) =>
    docker.createContainer({
      Image: copy.helperImage,
      Entrypoint: ['cp', '--archive', '--reflink=auto', '/from/.', '/to/'],
      Cmd: [],
      Labels: buildSnapshotLabels(copy.snapshot),
      HostConfig: {
        NetworkMode: 'none',
        CapDrop: ['ALL'],
        CapAdd: [...fileCopyCapabilities],
        SecurityOpt: ['no-new-privileges'],
        Ulimits: [buildUlimit('nofile'), buildUlimit('nproc')],
        Mounts: [
          buildVolumeMount(copy.sourceVolume, '/from', /* isReadOnly */ true),
          buildVolumeMount(copy.targetVolume, '/to', /* isReadOnly */ false),
        ],
      },
    }),
  );
  try {
    await api.withClient({ purpose, signal, timeout: 60_000 }, (docker) => docker.getContainer(id).start());
    const { StatusCode: exitCode } = await api.withClient({ purpose, timeout: copyTimeoutMs, signal }, (docker) =>
      docker.getContainer(id).wait(),
    );
    if (exitCode !== 0)
      throw new LabError('engine/refused', `The data in ${copy.sourceVolume} could not be copied.`, {
        detail: await readLogTail(api, id),
      });
  } finally {
    await removeHelperContainer(api, id);
  }
}

/**
 * Reads the last lines of a container's output. dockerode's `logs` is avoided because it would try to parse the frames
 * as JSON.
 */
async function readLogTail(api: DockerApi, id: string): Promise<string> {
  const stream = await api.stream({
    method: 'GET',
    path: `/containers/${id}/logs`,
    query: { stdout: true, stderr: true, tail: 20 },
    purpose: 'read why a copy failed',
  });
  const pieces: Buffer[] = [];
  const demux = new StreamDemultiplexer((_stream, bytes) => pieces.push(bytes));
  for await (const chunk of stream) demux.feed(chunk as Buffer);
  return Buffer.concat(pieces).toString('utf8').trim();
}
