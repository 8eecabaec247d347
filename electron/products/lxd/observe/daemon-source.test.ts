import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { Engine } from '../../../engines/engine.ts';
import { usualTiming } from '../../../../test/fakes/engines/fake-sockets.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { DaemonSource } from './daemon-source.ts';
import { lxdSources } from './sources.ts';

it('reports that a daemon responds again after a pause of its node, although its response is the same', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-daemon-'));
  const server = createServer((_, response) =>
    response.end(JSON.stringify({ type: 'sync', metadata: { Results: [{ columns: ['id'], rows: null }] } })),
  );
  await new Promise<void>((resolve) => server.listen(join(folder, 'sock'), resolve));
  const stream = (path: string) => connect(join(folder, path === lxdSources.socketPath ? 'sock' : 'no file'));
  const reported: boolean[] = [];
  const source: DaemonSource = new DaemonSource({
    engine: {} as Engine,
    sockets: { stream, ...usualTiming } as unknown as NodeSockets,
    sources: lxdSources,
    now: Date.now,
    nodeId: 'id',
    node: 'node-1',
    nodeStartedAt: null,
    addresses: [],
    onEvent: () => undefined,
    onChange: () => reported.push(source.answers),
  });
  onTestFinished(() => {
    source.close();
    server.closeAllConnections();
    server.close();
    rmSync(folder, { recursive: true });
  });
  await expect.poll(() => reported).toEqual([true]);
  source.setPaused(true);
  expect(source.answers).toBe(false);
  source.setPaused(false);
  await expect.poll(() => reported).toEqual([true, true]);
});

it('does not say that the API responds while the daemon waits for the upgrade of other members', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-daemon-'));
  let isReady = false;
  const server = createServer(({ url }, response) => {
    const refused = url === '/internal/ready' && !isReady;
    const metadata = { Results: [{ columns: ['id'], rows: null }] };
    response.end(
      JSON.stringify(refused ? { type: 'error', error: 'Daemon not ready yet' } : { type: 'sync', metadata }),
    );
  });
  await new Promise<void>((resolve) => server.listen(join(folder, 'sock'), resolve));
  const stream = (path: string) => connect(join(folder, path === lxdSources.socketPath ? 'sock' : 'no file'));
  const source = new DaemonSource({
    engine: {} as Engine,
    sockets: { stream, ...usualTiming } as unknown as NodeSockets,
    sources: lxdSources,
    now: Date.now,
    nodeId: 'id',
    node: 'node-1',
    nodeStartedAt: null,
    addresses: [],
    onEvent: () => undefined,
    onChange: () => undefined,
  });
  onTestFinished(() => {
    source.close();
    server.closeAllConnections();
    server.close();
    rmSync(folder, { recursive: true });
  });
  await expect.poll(() => source.answers).toBe(true);
  expect([source.isServing, source.lastServedAt]).toEqual([false, null]);
  isReady = true;
  await expect.poll(() => source.isServing, { timeout: 10_000 }).toBe(true);
  expect(source.lastServedAt).toBe(source.lastAnswerAt);
});
