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
  } = await api.json<{ readonly Id: string; readonly Architecture: string; readonly Config: object }>({
    method: 'GET',
    path: `/images/${tag}/json`,
    what: `inspect the image ${tag}`,
  });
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
  const { Id: id } = await api.json<{ readonly Id: string }>({
    method: 'POST',
    path: '/containers/create',
    what,
    signal,
    body: { Image: tag, Cmd: ['true'], Labels: { [label.exported]: tag }, HostConfig: { NetworkMode: 'none' } },
  });
  try {
    await pipeline(await api.stream({ method: 'GET', path: `/containers/${id}/export`, what, signal }), target);
  } finally {
    await api.json({ method: 'DELETE', path: `/containers/${id}`, accept: [404], what });
  }
}

async function removeLeftovers(api: DockerApi): Promise<void> {
  const what = 'remove a container that was left behind';
  const found = await api.json<readonly { readonly Id: string; readonly Created: number }[]>({
    method: 'GET',
    path: '/containers/json',
    query: { all: true, filters: { label: [label.exported] } },
    what,
  });
  for (const { Id: id, Created: created } of found)
    if (Date.now() - created * 1000 > leftBehind)
      await api.json({ method: 'DELETE', path: `/containers/${id}`, accept: [404, 409], what });
}
