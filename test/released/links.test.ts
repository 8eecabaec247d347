import { expect, it } from 'vitest';
import type { DockerApi } from '../../electron/engines/docker/api.ts';
import { readSidecarFaults } from '../../electron/engines/docker/sidecars/sidecar-faults.ts';
import type { FoundNode } from '../../electron/engines/found-resources.ts';
import { labelKeys } from '../../electron/engines/labels.ts';
import { readReleaseRecording } from './recordings.ts';
import {
  actAsOwner,
  releasedLabName,
  getReleasedLab,
  useCompatibilityBackend,
  type StoredSnapshot,
} from './stored-lab.ts';

const backend = useCompatibilityBackend('links');

it('reads the faults in the labels of the sidecars of 19e4a0b2', async () => {
  const stored = readReleaseRecording<{ name: string; labels: Record<string, string> }>('19e4a0b2', 'sidecars');
  const sidecars = stored.map(({ name, labels }) => ({
    id: name,
    name,
    labels,
    lab: labels[labelKeys.sidecarLab] ?? '',
    node: labels[labelKeys.node] ?? '',
  }));
  const nodes = sidecars.map(({ node }) => ({ lab: releasedLabName, node, state: 'running', since: 0 }) as FoundNode);
  const at = new Date(1000).toISOString();
  const running = { Created: at, State: { Status: 'running', StartedAt: at }, HostConfig: {}, Config: {} };
  const held = await readSidecarFaults(
    { withClient: () => Promise.resolve(running) } as unknown as DockerApi,
    sidecars as never,
    nodes,
  );
  const slow = { network: 'mgmt', delayMs: 20, jitterMs: 5, loss: 0, rateKbit: 10_000 };
  expect(held.flatMap(({ links }) => links)).toEqual([
    { from: 'node-1', to: 'node-2', ...slow },
    { from: 'node-2', to: 'node-1', ...slow },
    { from: 'node-2', to: 'node-3', network: 'mgmt', delayMs: 0, loss: 1, port: 9999, until: 1_798_365_303_949 },
  ]);
});

it('restores the faults of links in a snapshot of 19e4a0b2', async () => {
  actAsOwner();
  const snapshot = readReleaseRecording<StoredSnapshot>('19e4a0b2', 'snapshots').find(
    ({ recipe }) => recipe === 'postgres',
  );
  const record = snapshot?.volumes.at(-1)?.labels[labelKeys.snapshotRecord] ?? '';
  await backend.save('saved', record, await backend.load(getReleasedLab('postgres', '19e4a0b2')));
  const { runId } = await backend.client.call('snapshot.restore', { lab: releasedLabName, name: 'saved' });
  const slow = { delayMs: 20, jitterMs: 5, loss: 0, rateKbit: 10_000 };
  await expect
    .poll(async () => (await backend.engine.list(releasedLabName)).networks[0]?.links, { timeout: 20_000 })
    .toEqual([
      { from: 'node-1', to: 'node-2', ...slow },
      { from: 'node-2', to: 'node-1', ...slow },
    ]);
  await backend.cancel(runId);
});
