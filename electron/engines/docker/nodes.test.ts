import { expect, it } from 'vitest';
import { scriptedDocker } from '../../../test/fakes/engines/scripted-docker.ts';
import type { NodeSpec } from '../specs.ts';
import { buildContainerBody, pauseDockerNode, removeNode } from './nodes.ts';
import { LabError } from '../../../shared/errors.ts';

const spec: NodeSpec = {
  name: 'a-node-1',
  lab: 'a',
  node: 'node-1',
  image: 'quorate/ovn:1',
  networks: [{ name: 'a-mgmt', address: '10.0.0.11' }],
  needs: [],
  memoryMiB: 256,
  pids: 512,
  environment: {},
  labels: {},
};

it('gives a node only the capabilities and devices it needs, and never privileged mode or host mounts', () => {
  const body = buildContainerBody(spec, 'docker');
  expect(body).toMatchObject({
    HostConfig: {
      CapDrop: ['ALL'],
      CapAdd: [],
      Devices: [],
      SecurityOpt: ['no-new-privileges'],
      Memory: 268435456,
      MemorySwap: 268435456,
      PidsLimit: 512,
    },
  });
  expect(JSON.stringify(body)).not.toMatch(/Privileged|Binds|Mounts|VolumesFrom|docker\.sock/);
});

it('names root for Podman only if the node becomes other users, so that the user of an image stays', () => {
  expect(buildContainerBody({ ...spec, needs: ['become-users'] }, 'podman')).toHaveProperty('User', 'root');
  expect(buildContainerBody(spec, 'podman')).not.toHaveProperty('User');
});

it('limits the memory that Corosync can lock', () => {
  expect(buildContainerBody({ ...spec, needs: ['shared-memory'] }, 'docker')).toMatchObject({
    HostConfig: { Ulimits: expect.arrayContaining([{ Name: 'memlock', Soft: 65_536, Hard: 65_536 }]) },
  });
});

it('mounts volumes by name and lists them in a label', () => {
  const volumes = [{ name: 'a-node-1-data', path: '/var/lib/lxd' }];
  expect(buildContainerBody({ ...spec, volumes }, 'docker')).toMatchObject({
    Labels: { 'io.quorate.volumes': '["a-node-1-data"]' },
    HostConfig: { Mounts: [{ Type: 'volume', Source: 'a-node-1-data', Target: '/var/lib/lxd' }] },
  });
});

it.each([
  'OCI runtime pause failed: unable to freeze: unknown',
  'OCI runtime pause failed: timeout of 10s reached waiting for the cgroup to freeze: unknown',
])('tries to pause ten times if runc says "%s", and once for any other error', async (busy) => {
  const refusals = (words: string, count: number) => {
    let asked = 0;
    const json = async ({ method }: { readonly method: string }) => {
      if (method === 'GET') return { State: { Status: 'running' } };
      if (asked++ < count)
        throw new LabError('engine/refused', 'The engine did not pause the node.', { detail: words });
      return {};
    };
    return { api: scriptedDocker(json), asked: () => asked };
  };
  const twice = refusals(busy, 2);
  await pauseDockerNode(twice.api, 'x');
  expect(twice.asked()).toBe(3);
  const always = refusals(busy, 99);
  await expect(pauseDockerNode(always.api, 'x')).rejects.toMatchObject({ detail: busy });
  expect(always.asked()).toBe(10);
  const other = refusals('no space left', 1);
  await expect(pauseDockerNode(other.api, 'x')).rejects.toMatchObject({ detail: 'no space left' });
  expect(other.asked()).toBe(1);
});

it("repeats a removal once if Docker could not remove the node's files", async () => {
  const busy = 'driver "overlay2" failed to remove root filesystem: unlinkat /x: directory not empty';
  const remove = async (...refusals: string[]) => {
    const json = async ({ method }: { readonly method: string }) => {
      const detail = method === 'DELETE' ? refusals.shift() : undefined;
      if (detail !== undefined) throw new LabError('engine/refused', 'The engine did not remove it.', { detail });
      return { Config: { Labels: {} } };
    };
    await removeNode(scriptedDocker(json), 'x');
  };
  await expect(remove(busy)).resolves.toBeUndefined();
  await expect(remove(busy, busy)).rejects.toMatchObject({ detail: busy });
  await expect(remove('no space left')).rejects.toMatchObject({ detail: 'no space left' });
});
