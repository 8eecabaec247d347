import { beforeEach, expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { scriptedDocker } from '../../../test/fakes/engines/scripted-docker.ts';
import { labelKeys } from '../labels.ts';
import type { NetworkSpec } from '../specs.ts';
import { createNetwork, listLabelledNetworks, listNetworks, removeLeftovers, removeNetwork } from './networks.ts';

let networks: { Id: string; Name: string }[];
let containers: object[];
/** The id of the network whose endpoints the engine has miscounted. */
let miscountedId: string | null;

const api = scriptedDocker(async ({ method, path, body }) => {
  if (path.startsWith('/containers')) return containers;
  if (method === 'GET') return networks;
  if (method === 'POST') {
    const network = { ...(body as { Name: string }), Id: `id${networks.length}` };
    if (networks.some(({ Name }) => Name === network.Name)) throw new LabError('engine/conflict', 'It exists.');
    networks.push(network);
    return network;
  }
  const { Id, Name } = networks.find((one) => [one.Id, one.Name].includes(path.split('/').at(-1) ?? '')) ?? {};
  // A message of Docker 20.10.
  const detail = `error while removing network: network ${Name} id ${Id} has active endpoints`;
  if (Id === miscountedId) throw new LabError('engine/refused', 'Refused.', { detail });
  networks = networks.filter((one) => one.Id !== Id);
  return {};
});

const create = (labId: string) => {
  const labels = { [labelKeys.labId]: labId };
  const spec: NetworkSpec = { name: 'a-mgmt', lab: 'a', role: 'mgmt', subnet: '172.28.1.0/24', internal: true, labels };
  return createNetwork(api, 'docker', spec, new AbortController().signal);
};
const listNames = async () => (await listNetworks(api)).map(({ name }) => name);

beforeEach(async () => {
  [networks, containers] = [[], []];
  miscountedId = (await create('first')).id;
});

it('lists an empty network until its removal is refused, and removes it once the engine allows that', async () => {
  expect(await listNames()).toEqual(['a-mgmt']);
  await removeNetwork(api, 'a-mgmt');
  await removeLeftovers(api, await listLabelledNetworks(api));
  expect(await listLabelledNetworks(api)).toMatchObject({ networks: [], leftovers: [{ name: 'a-mgmt' }] });
  miscountedId = null;
  await removeLeftovers(api, await listLabelledNetworks(api));
  expect(networks).toEqual([]);
});

it('keeps a network in its lab while a container uses it', async () => {
  containers = [{ Id: 'other' }];
  await expect(removeNetwork(api, 'a-mgmt')).rejects.toMatchObject({ code: 'engine/conflict' });
  expect(await listNames()).toEqual(['a-mgmt']);
});

it('gives a leftover back to its own lab, and to no other', async () => {
  await removeNetwork(api, 'a-mgmt');
  await expect(create('second')).rejects.toMatchObject({ code: 'engine/conflict' });
  expect(await listNames()).toEqual([]);
  await create('first');
  expect(await listNames()).toEqual(['a-mgmt']);
});
