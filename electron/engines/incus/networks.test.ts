import { beforeEach, expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { IncusApi, IncusApiRequest } from './api.ts';
import { createIncusNetwork, listIncusNetworks, removeIncusNetwork } from './networks.ts';
import { listRecords } from './records.ts';

/** The profiles of a project with two networks for labs. */
class Profiles {
  readonly project = 'anna';
  readonly all = new Map<string, { readonly name: string; readonly config: Record<string, string> }>();

  requestJson({ method, path, body }: IncusApiRequest): Promise<unknown> {
    const name = path.replace('/profiles/', '');
    if (path.startsWith('/projects')) return Promise.resolve({ config: { 'restricted.networks.access': 'n1, n2' } });
    if (method === 'GET') return Promise.resolve([...this.all.values()]);
    if (method === 'DELETE') return Promise.resolve(this.all.delete(name));
    const profile = body as { name: string; config: Record<string, string> };
    if (this.all.has(profile.name))
      return Promise.reject(new LabError('engine/conflict', 'The profile already exists'));
    this.all.set(profile.name, profile);
    return Promise.resolve(null);
  }
}

let profiles: Profiles;
let api: IncusApi;
beforeEach(() => {
  profiles = new Profiles();
  api = profiles as unknown as IncusApi;
});
const { signal } = new AbortController();
const spec = (name: string, third: number) => ({
  name,
  lab: 'a',
  role: 'mgmt',
  subnet: `10.0.${third}.0/24`,
  internal: true,
  labels: {},
});
const create = (name: string, third: number) => createIncusNetwork(api, spec(name, third), signal);
const bridges = async () =>
  (await listRecords(api)).flatMap(({ kind, facts }) => (kind === 'network' ? facts['bridge'] : []));

it('takes a bridge of the project for each network, until all are in use', async () => {
  await Promise.all([create('a-mgmt', 1), create('a-api', 2)]);
  expect((await bridges()).toSorted()).toEqual(['n1', 'n2']);
  await expect(create('b-mgmt', 3)).rejects.toMatchObject({
    message: 'All 2 networks of the project anna are in use.',
  });
  await removeIncusNetwork(api, 'a-mgmt', () => Promise.resolve([]));
  expect(await create('b-mgmt', 3)).toMatchObject({ name: 'b-mgmt', lab: 'a', subnet: '10.0.3.0/24' });
  expect(listIncusNetworks(await listRecords(api)).map(({ name }) => name)).toEqual(['a-api', 'b-mgmt']);
});

it('gives the bridge back if another process has made the network', async () => {
  const made = await Promise.allSettled([create('a-mgmt', 1), create('a-mgmt', 2)]);
  expect(made.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
  expect(await bridges()).toHaveLength(1);
  await create('a-api', 3);
  expect((await bridges()).toSorted()).toEqual(['n1', 'n2']);
});

it('takes over a bridge that a killed process had claimed', async () => {
  for (const bridge of ['n1', 'n2']) {
    const config = { 'user.quorate.kind': 'claim', 'user.quorate.network': 'gone', 'user.quorate.createdAt': '1' };
    profiles.all.set(`quorate-uses-${bridge}`, { name: `quorate-uses-${bridge}`, config });
  }
  await create('a-mgmt', 1);
  expect(await bridges()).toEqual(['n1']);
});
