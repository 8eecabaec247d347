import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { detectEngine } from '../../electron/engines/discovery/detect.ts';
import { thisHost } from '../../electron/lib/host.ts';
import type { DetectedEngine } from '../../electron/engines/target.ts';
import { startSshServer, startTlsServer, type RemoteServer } from './remote-servers.ts';
import { buildSleepingImage } from './subjects.ts';

const { signal } = new AbortController();

/** Reaches Docker through servers on this machine as if it were on another one. */
describe.each(['ssh', 'tls'] as const)('an engine behind %s', (way) => {
  const lab = `remote-${way}-${process.pid}`;
  let folder = '';
  let server: RemoteServer;
  let found: DetectedEngine;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'quorate-remote-'));
    server = await (way === 'ssh' ? startSshServer(folder) : startTlsServer(folder));
    const env =
      way === 'ssh'
        ? { DOCKER_HOST: `ssh://me@127.0.0.1:${server.port}`, PATH: `${folder}/bin:${process.env['PATH']}` }
        : { DOCKER_HOST: `tcp://127.0.0.1:${server.port}`, DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: folder };
    found = await detectEngine({ ...thisHost(), env: { ...process.env, ...env } });
  });

  afterAll(async () => {
    const { engine } = found;
    for (const { id } of (await engine?.list(lab))?.nodes ?? []) await engine?.nodes.remove(id);
    await found.close();
    await server.close();
    await rm(folder, { recursive: true });
  });

  it('runs nodes and their commands, and sends events, as a local one does', async () => {
    expect(found.health).toMatchObject({ state: 'ready', engine: 'docker' });
    const engine = found.engine!;
    const seen: string[] = [];
    await engine.events(
      ({ action, lab: of }) => void (of === lab && seen.push(action)),
      () => undefined,
      signal,
    );
    const image = `quorate/${lab}:test`;
    await buildSleepingImage(engine, image);
    const limits = { needs: [], memoryMiB: 64, pids: 64, environment: {}, labels: {} };
    const id = await engine.nodes.create(
      { name: `${lab}-node-1`, lab, node: 'node-1', image, networks: [], ...limits },
      signal,
    );
    await engine.nodes.start(id);
    const results = await Promise.all(
      Array.from({ length: 20 }, (_, index) => engine.exec(id, ['echo', String(index)], { timeoutMs: 30_000 })),
    );
    expect(results.map(({ stdout }) => Number(stdout))).toEqual(results.map((_, index) => index));
    const terminal = await engine.attach(id, ['cat'], { tty: true });
    const echoed = new Promise<string>((resolve) => terminal.onData((bytes) => resolve(Buffer.from(bytes).toString())));
    terminal.write(Buffer.from('hello\n'));
    expect(await echoed).toContain('hello');
    await terminal.kill();
    await engine.nodes.remove(id);
    await engine.images.remove(image);
    expect(seen).toEqual(expect.arrayContaining(['create', 'start', 'destroy']));
    if (way === 'ssh') expect(server.connections()).toBe(1);
  });
});
