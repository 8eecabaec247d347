import { pipeline } from 'node:stream/promises';
import type { DockerApi } from './api.ts';
import type { ImageFiles } from '../engine.ts';
import { labelKeys } from '../labels.ts';

/**
 * Exporting an image needs a temporary container. At this age, it is assumed to have been left behind by a killed
 * process.
 */
const staleAfterMs = 15 * 60_000;

/**
 * Implements `EngineImages.openFiles`: inspects an image and offers its root file system as a tar stream.
 * @throws LabError 'image/unavailable'
 */
export async function openImageFiles(api: DockerApi, tag: string): Promise<ImageFiles> {
  const {
    Id: id,
    Architecture: architecture,
    Config: config,
  } = await api.withClient({ purpose: `inspect the image ${tag}` }, (docker) => docker.getImage(tag).inspect());
  return { id, architecture, config, writeTo: (target, signal) => exportTo(api, tag, target, signal) };
}

/**
 * Writes an image's files to `target`. The engine can only export a container, so this creates one that is never
 * started.
 */
async function exportTo(
  api: DockerApi,
  tag: string,
  target: NodeJS.WritableStream,
  signal: AbortSignal,
): Promise<void> {
  const purpose = `export the image ${tag}`;
  await removeStaleExportContainers(api);
  const { id } = await api.withClient({ purpose, signal }, (docker) =>
    docker.createContainer({
      Image: tag,
      Cmd: ['true'],
      Labels: { [labelKeys.exportedImage]: tag },
      HostConfig: { NetworkMode: 'none' },
    }),
  );
  try {
    await pipeline(await api.withClient({ purpose, signal }, (docker) => docker.getContainer(id).export()), target);
  } finally {
    await api.withClient({ purpose, acceptedStatuses: [404] }, (docker) => docker.getContainer(id).remove());
  }
}

async function removeStaleExportContainers(api: DockerApi): Promise<void> {
  const purpose = 'remove a container that was left behind';
  const containers = await api.withClient({ purpose }, (docker) =>
    docker.listContainers({ all: true, filters: { label: [labelKeys.exportedImage] } }),
  );
  for (const { Id: id, Created: createdAtSeconds } of containers)
    if (Date.now() - createdAtSeconds * 1000 > staleAfterMs)
      await api.withClient({ purpose, acceptedStatuses: [404, 409] }, (docker) => docker.getContainer(id).remove());
}
