import { beforeEach, expect, it } from 'vitest';
import type { LinkInput } from '../../../shared/model/link.ts';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import { labelKeys } from '../../engines/labels.ts';
import { healLinks, partitionLab, previewLinks, setLinks, type LinkDeps } from './change-links.ts';

let deps: LinkDeps;
const cut = { from: 'node-1', to: 'node-2', delayMs: 0, loss: 100 };

beforeEach(async () => {
  const engine = new FakeEngine();
  const { signal } = new AbortController();
  engine.imageTags.add('i');
  engine.addForeignNetwork('own', '10.9.0.0/24');
  for (const [at, role] of ['mgmt', 'underlay'].entries())
    await engine.networks.create(
      { name: `a-${role}`, lab: 'a', role, subnet: `10.0.${at}.0/24`, internal: true, labels: {} },
      signal,
    );
  for (const node of ['node-1', 'node-2', 'balancer']) {
    const isMember = node !== 'balancer';
    const networks = (isMember ? ['a-mgmt', 'a-underlay', 'own'] : ['a-mgmt']).map((name) => ({ name, address: '' }));
    const labels = { [labelKeys.role]: isMember ? 'node' : node };
    await engine.nodes.create(
      {
        name: `a-${node}`,
        lab: 'a',
        node,
        image: 'i',
        networks,
        needs: [],
        labels,
        memoryMiB: 1,
        pids: 1,
        environment: {},
      },
      signal,
    );
  }
  const tag = () => Promise.resolve('quorate/net:1');
  const labs = {
    requireResources: (lab: string) => engine.list(lab),
    inspect: () => Promise.reject(new Error('It is observed.')),
  };
  deps = { engine, labs, images: { tag, ensure: tag } };
});

it('sets a link in each network of the lab that both nodes have, and heals it', async () => {
  const { title, links } = await setLinks(deps, { lab: 'a', links: [cut, { ...cut, to: 'balancer' }] });
  expect([title, ...links.map(({ to, network }) => `${to} ${network}`)]).toEqual([
    'Set 2 links: everything lost',
    'balancer mgmt',
    'node-2 mgmt',
    'node-2 underlay',
  ]);
  expect((await healLinks(deps, 'a')).links).toEqual([]);
});

it('counts the time of a partition from its start', async () => {
  const partition = { shape: 'isolate' as const, node: 'node-1' };
  const { title, links, startedAt } = await partitionLab(deps, { lab: 'a', partition, network: 'mgmt', seconds: 30 });
  expect(title).toBe('Partition node-1 | node-2; balancer keeps its links (in mgmt), for 30 s');
  expect(links.map(({ network, until = 0 }) => [network, until - startedAt])).toEqual([
    ['mgmt', 30_000],
    ['mgmt', 30_000],
  ]);
});

it.each<[Partial<LinkInput>, string]>([
  [{ to: '$(id)' }, 'a has no node "$(id)".'],
  [{ to: 'node-1' }, 'A link needs two nodes'],
  [{ network: 'own' }, 'a has no network "own".'],
  [{ to: 'balancer', network: 'underlay' }, 'node-1 and balancer are not both in the network underlay.'],
  [{ delayMs: 5, jitterMs: 6 }, 'A jitter of 6 ms needs a delay of at least 6 ms.'],
])('changes nothing if one link is %j', async (more, message) => {
  await expect(setLinks(deps, { lab: 'a', links: [cut, { ...cut, ...more }] })).rejects.toThrow(message);
  expect((await previewLinks(deps, { lab: 'a' })).lines).toEqual([]);
});

it('says beforehand that the image has to be built, or that the engine has no such faults', async () => {
  const input = { lab: 'a', links: [cut] };
  expect(await previewLinks(deps, input)).toEqual({
    title: 'Set the link from node-1 to node-2: everything lost',
    lines: ['fake links a'],
    buildsImage: true,
  });
});
