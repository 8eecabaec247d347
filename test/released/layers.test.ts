import { chmodSync, cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readLabelledLayer } from '../../electron/core/layers/lab-layer.ts';
import { getBaseRepository, getLayerTagMark } from '../../electron/core/layers/layer-image.ts';
import { readLayer } from '../../electron/core/layers/read-layer.ts';
import { createFolder } from '../fakes/layers.ts';
import { readReleaseRecording, recordingPath } from './recordings.ts';
import { getReleasedLab, releasedLabName, useCompatibilityBackend } from './stored-lab.ts';

const release = '7ede9b109';
const backend = useCompatibilityBackend('layers');
const { layerVersion = '' } = readLabelledLayer(getReleasedLab('etcd', release, 'layer').nodes[0]?.labels ?? {});

/** Copies the files of that lab's layer. Their modes are part of its hash, and those of a checkout vary. */
function copyLayer() {
  const folder = createFolder({});
  cpSync(recordingPath(release, 'files'), folder, { recursive: true });
  for (const name of ['Dockerfile', 'build']) chmodSync(join(folder, 'image', name), 0o644);
  return { layer: join(folder, 'image'), packages: [join(folder, 'lab-notes.deb')] };
}

it('computes the hash of a layer as 7ede9b109 did, and knows its approval', async ({ skip }) => {
  skip(process.platform === 'win32', 'Windows has no modes');
  const layer = readLayer(copyLayer());
  expect(layer.layerVersion).toBe(layerVersion);
  const look = () => backend.client.call('layer.look', layer);
  expect(await look()).toMatchObject({ approved: false });
  await backend.restartWithState(undefined, release);
  expect(await look()).toMatchObject({ approved: true });
});

it('recognises the image that 7ede9b109 has built for that layer', () => {
  const [tag = ''] = readReleaseRecording<string>(release, 'layer-images');
  expect(tag).toContain(getLayerTagMark(layerVersion));
  expect(getBaseRepository(tag)).toBe('quorate/own-etcd');
});

it('gives new members the layer that most nodes have, after 7ede9b109 has moved one of three', async () => {
  await backend.load(getReleasedLab('etcd', release, 'rollout'));
  const { request, nodes } = await backend.client.call('lab.inspect', { lab: releasedLabName, usage: false });
  expect(nodes.map(({ layer }) => layer?.folder)).toEqual([
    '/home/user/image',
    '/home/user/patched',
    '/home/user/image',
  ]);
  expect(request).toMatchObject({ layer: '/home/user/image', layerVersion: nodes[0]?.layer?.version });
});
