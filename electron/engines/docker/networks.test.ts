import { expect, it } from 'vitest';
import { scriptedDocker } from '../../../test/fakes/engines/scripted-docker.ts';
import { LabError } from '../../../shared/errors.ts';
import { connectContainer } from './networks.ts';

/** A message of Docker 20.10. */
const route =
  'failed to add interface veth440a25a to sandbox: error setting interface "veth440a25a" IP to 172.28.1.13/24: cannot program address 172.28.1.13/24 in sandbox interface because it conflicts with existing route {Ifindex: 5 Dst: 172.28.1.0/24 Src: 172.28.1.13 Gw: <nil> Flags: [] Table: 254 Realm: 0}';

function refusing(detail: string, count: number) {
  let asked = 0;
  const json = () =>
    asked++ < count
      ? Promise.reject(new LabError('engine/refused', 'The engine could not attach the node.', { detail }))
      : Promise.resolve({});
  return { api: scriptedDocker(json), asked: () => asked };
}

it('retries to attach a node while it still has a route to the network, and fails at any other error', async () => {
  const soon = refusing(route, 2);
  await connectContainer(soon.api, 'x', 'a-underlay', '172.28.1.13');
  expect(soon.asked()).toBe(3);
  const other = refusing('no such container', 1);
  await expect(connectContainer(other.api, 'x', 'a-underlay', '172.28.1.13')).rejects.toMatchObject({
    code: 'engine/refused',
  });
  expect(other.asked()).toBe(1);
});
