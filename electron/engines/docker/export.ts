import { pipeline } from 'node:stream/promises';
import type { DockerApi } from './api.ts';
import type { ImageFiles } from '../engine.ts';
import { label } from '../labels.ts';

/** Milliseconds after which a container that was created for an export counts as left behind by a killed process. */
const leftBehind = 15 * 60_000;

/** Reads an image for `EngineImages.files`. @throws LabError 'image/unavailable' */
export async function imageFiles(api: DockerApi, tag: string): Promise<ImageFiles> {
  const {
    Id: id,
    Architecture: architecture,
    Config: config,
  } = await api.ask({ what: `inspect the image ${tag}` }, (docker) => docker.getImage(tag).inspect());
  return { id, architecture, config, writeTo: (target, signal) => exportTo(api, tag, target, signal) };
}

/** The engine only exports the files of a container, so this creates one, which never runs. */
async function exportTo(
  api: DockerApi,
  tag: string,
  target: NodeJS.WritableStream,
  signal: AbortSignal,
): Promise<void> {
  const what = `export the image ${tag}`;
  await removeLeftovers(api);
  const { id } = await api.ask({ what, signal }, (docker) =>
    docker.createContainer({
      Image: tag,
      Cmd: ['true'],
      Labels: { [label.exported]: tag },
      HostConfig: { NetworkMode: 'none' },
    }),
  );
  try {
    await pipeline(await api.ask({ what, signal }, (docker) => docker.getContainer(id).export()), target);
  } finally {
    await api.ask({ what, accept: [404] }, (docker) => docker.getContainer(id).remove());
  }
}

async function removeLeftovers(api: DockerApi): Promise<void> {
  const what = 'remove a container that was left behind';
  const found = await api.ask({ what }, (docker) =>
    docker.listContainers({ all: true, filters: { label: [label.exported] } }),
  );
  for (const { Id: id, Created: created } of found)
    if (Date.now() - created * 1000 > leftBehind)
      await api.ask({ what, accept: [404, 409] }, (docker) => docker.getContainer(id).remove());
}
