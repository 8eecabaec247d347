import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { commandsStep, nodeCommand } from '../../electron/core/recipes/commands.ts';
import { recipes } from '../../electron/products/index.ts';
import { getNodeAddresses } from '../../electron/core/recipes/lab-objects.ts';
import { planPacketStepAfterJoin } from '../../electron/products/ovn/packet.ts';
import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import { deriveLabSubnets } from '../../electron/engines/subnets.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { openLab, type OpenLab } from './recipe-suite-lab.ts';
import { expectWorkloads } from './tunnels.ts';

const geneve = 'priority=100,udp,tp_dst=6081';
const dropGeneve = `ovs-ofctl add-flow br-phy ${geneve},actions=drop`;

/** E.g. `up down down, tunnel/down on node-3`. */
const summary = ({ tunnels, warnings }: LabView) =>
  [tunnels.map(({ state }) => state).join(' '), ...warnings.map(({ code, node }) => `${code} on ${node}`)].join(', ');

describe.each([
  { kind: 'ovn-raft', image: 'ovn', controller: 'ovn-controller', withoutController: 'up up up' },
  // MicroOVN's ovn-controller removes its chassis and its tunnels when it is stopped.
  { kind: 'microovn', image: 'microovn', controller: 'chassis', withoutController: 'up' },
])('the tunnels of $kind', ({ kind, image, controller, withoutController }) => {
  const name = `tunnels-${kind}-${process.pid}`;
  let lab: OpenLab;
  const sh = async (node: string, line: string) => {
    const { exitCode, stdout, stderr } = await lab.exec(node, 'sh', '-ec', line);
    expect(exitCode, stderr).toBe(0);
    return stdout.trim();
  };
  const shows = (expected: string) =>
    lab.labs.waitFor(name, (view) => (summary(view) === expected ? null : summary(view)), {
      timeoutMs: 60_000,
      signal: new AbortController().signal,
    });

  beforeAll(async () => {
    lab = await openLab(name, image);
    await lab.done(lab.runs.deploy({ recipe: kind, name, settings: { electionTimer: 1000 } }));
  });
  afterAll(() => lab.close());

  test('carry packets whatever hardware address a peer has learned', async () => {
    const address = await sh('node-2', 'echo ${QUORATE_UNDERLAY%/*}');
    await sh('node-1', `ovs-appctl tnl/neigh/set br-phy ${address} 02:11:11:11:11:11; ovs-appctl revalidator/purge`);
    await sh('node-1', 'ping -c 1 -i 0.1 -w 10 -I vm1 10.0.0.2');
  });

  test('are down, with a warning, while a node drops Geneve', async () => {
    await shows('up up up');
    await sh('node-3', dropGeneve);
    await shows('up down down, tunnel/down on node-3');
    await sh('node-3', `ovs-ofctl --strict del-flows br-phy ${geneve}`);
    await shows('up up up');
  });

  test('are down while ovn-encap-ip is the address of another network', async () => {
    const set = (address: string) => sh('node-3', `ovs-vsctl set open . external_ids:ovn-encap-ip=${address}`);
    await set("$(ip -4 -o address show scope global | awk -F '[ /]+' '$2 ~ /^eth/ { print $4 }')");
    await shows('up down down, tunnel/down on node-3');
    await set('${QUORATE_UNDERLAY%/*}');
    await shows('up up up');
  });

  test('raise no warning without ovn-controller, which has one of its own', async () => {
    await sh('node-3', `sv down ${controller}`);
    await shows(`${withoutController}, chassis/not-working on node-3`);
    await sh('node-3', `sv up ${controller}`);
    await shows('up up up');
    await expectWorkloads(await lab.nodes(), lab.exec);
  });

  test('raise no warning while a node is killed and comes back', async () => {
    const id = (await lab.labs.requireResources(name)).nodes.find(({ node }) => node === 'node-3')?.id ?? '';
    const warned = new Set<string>();
    const note = ({ warnings }: LabView) => warnings.forEach(({ code }) => warned.add(code));
    onTestFinished(lab.labs.watch(name, note, () => undefined));
    await lab.engine.nodes.kill(id);
    await shows('up down down, node/away on node-3');
    await lab.engine.nodes.start(id);
    await shows('up up up');
    expect([...warned].filter((code) => /^(tunnel|chassis)\//.test(code))).toEqual([]);
  });
});

test('a deploy fails if no packet comes back', { timeout: 180_000 }, async () => {
  const name = `tunnels-dead-${process.pid}`;
  const real = recipes.get('ovn-raft') ?? expect.fail('no recipe');
  const fault = commandsStep('fault', 'Drop Geneve', [[nodeCommand('node-3', ...dropGeneve.split(' '))]]);
  const broken: Recipe = { ...real, planDeploy: (lab) => real.planDeploy(lab).toSpliced(-1, 0, fault) };
  const lab = await openLab(name, 'ovn', new Map([['ovn-raft', broken]]));
  try {
    const run = await lab.runs.waitUntilSettled((await lab.runs.deploy({ recipe: 'ovn-raft', name })).runId);
    expect(run.error?.message).toBe(
      'No packet came back through the tunnel between node-1 and node-3: vm1 cannot ping vm3 with packets of full size.',
    );
  } finally {
    await lab.close();
  }
});

test.each([
  ['ovn-raft', 'ovn'],
  ['microovn', 'microovn'],
])('a deploy of %s succeeds if a port comes up later than the first ping waits', async (recipe, image) => {
  const name = `tunnels-late-${process.pid}`;
  const real = recipes.get(recipe) ?? expect.fail('no recipe');
  const bind = '(sleep 40; ovs-vsctl set interface vm3 external_ids:iface-id=vm3) >/dev/null 2>&1 &';
  const unbind = 'ovs-vsctl remove interface vm3 external_ids iface-id; sleep 2';
  const fault = commandsStep('fault', 'Bind a port late', [[nodeCommand('node-3', 'sh', '-ec', `${unbind}; ${bind}`)]]);
  const slow: Recipe = { ...real, planDeploy: (lab) => real.planDeploy(lab).toSpliced(-2, 0, fault) };
  const lab = await openLab(name, image, new Map([[recipe, slow]]));
  onTestFinished(() => lab.close());
  const run = await lab.runs.waitUntilSettled((await lab.runs.deploy({ recipe, name })).runId);
  expect(run.error).toBeUndefined();
  const pings = run.steps.at(-1)?.commands.filter(({ line }) => line.endsWith('10.0.0.3'));
  expect(pings?.map(({ state }) => state)).toEqual(['failed', 'done']);
});

test('finish fits the MTU of all workloads to a smaller network, as that of an Incus cluster', async () => {
  const name = `tunnels-small-${process.pid}`;
  const nodes = ['node-1', 'node-2'];
  const lab = await openLab(name, 'ovn');
  try {
    await lab.done(lab.runs.deploy({ recipe: 'ovn-raft', name, nodes: 2 }));
    await lab.exec('node-1', ...'ovs-vsctl add-port br-int by-hand -- set interface by-hand type=internal'.split(' '));
    for (const node of nodes) await lab.exec(node, 'ovs-vsctl', 'set', 'interface', 'eth1', 'mtu_request=1450');
    await lab.done(lab.runs.finish(name));
    const { stdout } = await lab.exec('node-1', 'cat', '/sys/class/net/vm1/mtu', '/sys/class/net/by-hand/mtu');
    expect(stdout).toBe('1392\n1392\n');
    await expectWorkloads(nodes, lab.exec);
  } finally {
    await lab.close();
  }
}, 180_000);

test('without workloads, a deploy, a new node and the commands of a script send their own packets', async () => {
  const name = `tunnels-bare-${process.pid}`;
  const lab = await openLab(name, 'ovn');
  try {
    await lab.done(lab.runs.deploy({ recipe: 'ovn-raft', name, nodes: 2, settings: { demo: false } }));
    await lab.done(lab.runs.addMember(name));
    const subnets =
      deriveLabSubnets(await lab.labs.requireResources(name), ['mgmt', 'underlay']) ?? expect.fail('no networks');
    const { exportedCommands } = planPacketStepAfterJoin(
      getNodeAddresses('node-3', subnets),
      getNodeAddresses('node-1', subnets),
    );
    for (const { node, words } of exportedCommands)
      expect(await lab.exec(node, ...words.map(String))).toMatchObject({ exitCode: 0, stderr: '' });
  } finally {
    await lab.close();
  }
});
