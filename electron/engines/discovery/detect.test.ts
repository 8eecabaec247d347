import { createServer, type RequestListener, type Server } from 'node:http';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { deferred } from '../../lib/deferred.ts';
import { probeEngines } from './probe.ts';
import { createContainerTarget, detectEngine, createNotReadyError } from './detect.ts';
import type { HostEnvironment } from '../../lib/host.ts';

describe('detectEngine', () => {
  let home = '';
  const servers: Server[] = [];
  const host = (env: HostEnvironment['env']): HostEnvironment => ({ platform: 'linux', env, home, uid: 1000 });
  const serve = async (socketPath: string, listener: RequestListener) => {
    const server = createServer(listener);
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(socketPath, resolve));
  };
  const engine =
    (component: string): RequestListener =>
    (request, response) => {
      const version = { Version: '20.10.24', ApiVersion: '1.41', Components: [{ Name: component }] };
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify(request.url === '/version' ? version : { NCPU: 2, MemTotal: 8 * 1024 ** 3 }));
    };
  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'quorate-test-'));
  });
  afterEach(async () => {
    for (const server of servers.splice(0)) {
      server.closeAllConnections();
      server.close();
    }
    await rm(home, { recursive: true });
  });

  it('finds the engine behind a socket and reports its kind, version and size', async () => {
    const socket = join(home, 'docker.sock');
    await serve(socket, engine('Engine'));
    const found = await detectEngine(host({ DOCKER_HOST: `unix://${socket}` }));
    expect(found.health).toEqual({
      state: 'ready',
      engine: 'docker',
      version: '20.10.24',
      apiVersion: '1.41',
      cores: 2,
      memoryMiB: 8192,
      tried: [`${socket}: responds`],
      message: 'Docker 20.10.24 is ready.',
      fix: '',
    });
    expect(found.engine?.traits).toMatchObject({ kind: 'docker', cli: 'docker' });
    await found.close();
  });

  it.runIf(process.platform === 'linux')('only runs Podman for a look if its user has done so before', async () => {
    await writeFile(join(home, 'podman'), `#!/bin/sh\necho "it ran" >&2\n`, { mode: 0o755 });
    const env = { PATH: `${home}:/usr/bin:/bin`, XDG_RUNTIME_DIR: home, CONTAINER_HOST: `unix://${home}/none` };
    const look = async () => JSON.stringify(await createContainerTarget(host(env), 'podman').checkHealth?.());
    expect(await look()).toContain('you have not used it yet');
    expect(await look()).not.toContain('it ran');
    await mkdir(join(home, '.local', 'share', 'containers', 'storage'), { recursive: true });
    expect(await look()).toContain('it ran');
  });

  it("recognizes Podman behind Docker's socket", async () => {
    const socket = join(home, 'docker.sock');
    await serve(socket, engine('Podman Engine'));
    const found = await detectEngine(host({ DOCKER_HOST: `unix://${socket}` }));
    expect(found.engine?.traits).toMatchObject({ kind: 'podman', cli: 'podman' });
    await found.close();
  });

  it('without an engine, says what was tried and how to fix it', async () => {
    const found = await detectEngine(host({ DOCKER_HOST: `unix://${home}/none.sock` }));
    expect(found.engine).toBeNull();
    expect(found.health).toMatchObject({
      state: 'missing',
      engine: null,
      tried: [`${home}/none.sock: no such file`],
    });
    expect(found.health.message).toContain(`No container engine found. Tried ${home}/none.sock (no such file).`);
    expect(found.health.message).toContain('DOCKER_HOST names this socket. Correct the variable, or unset it');
    expect(found.health.fix).toBe('unset DOCKER_HOST');
    expect(createNotReadyError(found.health)).toMatchObject({
      code: 'engine/unreachable',
      fix: `\`${found.health.fix}\``,
    });
  });

  it('says how to install Podman if that was chosen', async () => {
    const env = {
      CONTAINER_HOST: `unix://${home}/podman/podman.sock`,
      XDG_RUNTIME_DIR: home,
      TMPDIR: home,
      PATH: home,
    };
    const { health } = await createContainerTarget(host(env), 'podman').connect();
    expect(health).toMatchObject({ state: 'missing', message: expect.stringContaining('Install Podman.') as string });
  });

  it('also finds the other engines that respond', async () => {
    const [own, other] = [join(home, 'docker.sock'), join(home, '.docker', 'run', 'docker.sock')];
    await mkdir(join(home, '.docker', 'run'), { recursive: true });
    await serve(own, engine('Engine'));
    await serve(other, engine('Podman Engine'));
    const found = await detectEngine(host({ XDG_RUNTIME_DIR: home, QUORATE_ENGINE: 'docker' }));
    const names = [found, ...(found.otherEngines ?? [])].map(({ target }) => target?.name);
    expect(names).toEqual(expect.arrayContaining(['rootless', 'desktop-linux']));
    await found.close();
  });

  it('distinguishes a socket that refuses connections from a missing one', async () => {
    const socket = join(home, 'docker.sock');
    await writeFile(socket, '');
    const { health } = await detectEngine(host({ DOCKER_HOST: `unix://${socket}` }));
    expect(health).toMatchObject({ state: 'stopped', engine: 'docker', tried: [`${socket}: connection refused`] });
  });

  describe('with a socket that accepts the connection and does not respond yet', () => {
    /** Serves a socket whose first request waits. Resolves with the function that answers it. */
    const serveSleeping = async (socket: string) => {
      const { promise, resolve } = deferred<() => void>();
      await serve(socket, (request, response) => {
        const answer = () => engine('Engine')(request, response);
        if (request.url === '/version') resolve(answer);
        else answer();
      });
      return { requested: promise };
    };
    beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
    afterEach(() => void vi.useRealTimers());

    it('waits for the 10 s in which Docker Desktop wakes up', async () => {
      const socket = join(home, 'docker.sock');
      const { requested } = await serveSleeping(socket);
      const detecting = detectEngine(host({ DOCKER_HOST: `unix://${socket}` }));
      const answer = await requested;
      await vi.advanceTimersByTimeAsync(10_500);
      answer();
      const found = await detecting;
      expect(found.health.state).toBe('ready');
      await found.close();
    });

    it('gives up after 15 s', async () => {
      const socket = join(home, 'docker.sock');
      const { requested } = await serveSleeping(socket);
      const detecting = detectEngine(host({ DOCKER_HOST: `unix://${socket}` }));
      await requested;
      await vi.advanceTimersByTimeAsync(15_000);
      const { health } = await detecting;
      expect(health).toMatchObject({ state: 'stopped', tried: [`${socket}: no response within 15 s`] });
    });

    it('gives up after 6 s if an earlier engine has responded', async () => {
      const sockets = ['first.sock', 'second.sock'].map((name) => join(home, name));
      await serve(sockets[0] ?? '', engine('Engine'));
      const { requested } = await serveSleeping(sockets[1] ?? '');
      // A probe closes its connection when it has its result.
      const firstHasResponded = new Promise((resolve) =>
        servers[0]?.once('connection', (socket) => socket.once('close', resolve)),
      );
      const candidates = sockets.map(
        (socketPath) =>
          ({ kind: 'docker', targetName: 'docker', displayAddress: socketPath, endpoint: { socketPath } }) as const,
      );
      const probing = probeEngines(candidates, host({}));
      await Promise.all([requested, firstHasResponded]);
      await vi.advanceTimersByTimeAsync(6000);
      expect(await probing).toMatchObject([
        { result: { health: { state: 'ready' } } },
        { result: { outcome: 'silent', reason: 'no response within 6 s' } },
      ]);
    });
  });

  it('uses the first engine that responds and reports what was tried before it', async () => {
    const runtime = home;
    const socket = join(runtime, 'docker.sock');
    await serve(socket, engine('Engine'));
    const found = await detectEngine(host({ XDG_RUNTIME_DIR: runtime, QUORATE_ENGINE: 'docker' }));
    expect(found.health.state).toBe('ready');
    expect(found.health.tried.at(-1)).toMatch(/docker\.sock: responds$/);
    await found.close();
  });
});
