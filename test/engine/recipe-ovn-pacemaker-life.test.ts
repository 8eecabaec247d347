import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, it } from 'vitest';
import { Images } from '../../electron/engines/images/images.ts';
import { listPromotedNodes, describeMissingPacemakerHealth } from '../../electron/products/ovn/pacemaker/health.ts';
import { findDrillEvent, type DrillFault } from '../../shared/model/drill.ts';
import { runDrillWithWitness } from './drill-with-witness.ts';
import { AddressWitness } from './drill-witness.ts';
import { pacemakerSuite } from './ovn-works.ts';
import { wrapPacemakerLab, type PacemakerLab } from './pacemaker-lab.ts';
import type { RecipeLab } from './recipe-lab.ts';
import { testRecipeFailures, testFinishOfCompleteLab } from './recipe-life.ts';
import { recipeSuite } from './recipe-suite.ts';
import { until } from './until.ts';
import { expectNoSecondPrimary } from './expect-safe.ts';

const resources = join(import.meta.dirname, '..', '..', 'resources', 'images');
const three = ['node-1', 'node-2', 'node-3'];
/** Milliseconds. */
const tolerance = 250;
const faults = ['kill', 'pause'] as const satisfies DrillFault[];
/** Names of the rows after these drills. */
const rowsAfter = (drills: readonly DrillFault[]) => drills.map((fault) => `before-${fault}`).join(' ');
let lab: PacemakerLab;

const healthy = () => lab.waitFor((view) => describeMissingPacemakerHealth(view, three));

/** The virtual IP address and the node that has it. */
async function holder(): Promise<{ readonly node: string; readonly address: string }> {
  const { entities } = await lab.look();
  const found = entities?.entities.find(({ kind }) => kind === 'address');
  const address = found?.facts.find(({ label }) => label === 'Address')?.value ?? expect.fail('no address');
  return { node: found?.on[0]?.node ?? expect.fail(`${address} is nowhere`), address };
}

/** Drills, a network failure, standby and a full stop. */
function moreOfThree(shared: RecipeLab): void {
  beforeAll(() => {
    lab = wrapPacemakerLab(shared.open);
  });

  it('shows its databases and resources without a warning', async () => {
    await healthy();
    await lab.action('cleanup');
    const view = await lab.look();
    expect(view.databases.map(({ id }) => id)).toEqual(['corosync', 'nb', 'sb']);
    expect(view.entities?.entities.map(({ kind, name, state }) => [kind, name, state])).toEqual([
      ['resource', 'ovndb_servers', 'Promoted'],
      ['address', 'VirtualIP', 'Started'],
    ]);
    expect(view.warnings).toEqual([]);
  });

  it('has its own keys, because the image contains neither keys nor a password for pcs', async () => {
    const tokens = await Promise.all(three.map((node) => lab.output(node, 'cat /var/lib/pcsd/known-hosts')));
    for (const token of tokens) expect(token).toContain('"token"');
    const { engine } = lab.open;
    const tag = await new Images({ engine, imagesFolder: resources }).tag('pacemaker');
    const inImage = async (...words: readonly string[]) =>
      (await promisify(execFile)(engine.traits.cli, ['run', '--rm', '--network', 'none', tag, ...words])).stdout;
    // Locked and without a hash, as in Debian's package.
    expect(await inImage('grep', '^hacluster:', '/etc/shadow')).toMatch(/^hacluster:[!*]+:/);
    expect(await inImage('find', '/var/lib/pcsd', '/etc/corosync', '-type', 'f')).toBe('');
  });

  it.each(faults)(
    'loses no acknowledged row in a drill (%s), and measures writes and the move of the address as independent witnesses do',
    async (fault) => {
      await healthy();
      const { node, address } = await holder();
      const { nodes } = await lab.open.engine.list(lab.open.name);
      const others = new Map(nodes.filter((one) => one.node !== node).map((one) => [one.node, one.id]));
      // Replication is asynchronous, so a row is only safe once the other servers have it.
      await lab.nbctl(node, '--may-exist', 'ls-add', `before-${fault}`);
      const names = rowsAfter(faults.slice(0, faults.indexOf(fault) + 1));
      for (const other of others.keys()) await lab.copyIs(other, names);
      const seen = await AddressWitness.in(lab.open.engine, others, address);
      try {
        const { drill } = await runDrillWithWitness(lab.open, node, [`${address}:6641`], { fault, restore: true });
        const [arrival, ...more] = seen.arrivals;
        expect(more).toEqual([]);
        const lap = findDrillEvent(drill, 'address') ?? expect.fail(JSON.stringify(drill.laps));
        expect(lap.title).toBe(`VirtualIP is on ${arrival?.node ?? ''}`);
        const at = (drill.at ?? 0) + lap.ms;
        const [early, late] = [(arrival?.after ?? 0) - at, at - (arrival?.before ?? 0)];
        const words = `${early} ms too early, ${late} ms too late; ${JSON.stringify(drill.laps)}`;
        expect(Math.max(early, late) <= tolerance, words).toBe(true);
        // A write cannot succeed before the address has moved.
        expect(lap.ms).toBeLessThanOrEqual(findDrillEvent(drill, 'first-write')?.ms ?? 0);
        await until(async () => {
          const { stdout } = await lab.open.exec(drill.canary.from, 'ps', 'ax', '-o', 'args=');
          return stdout.includes(`TCP4:${address}`) ? null : true;
        });
      } finally {
        await seen.close();
      }
      await healthy();
      expect(await lab.promoted()).not.toBe(node);
      for (const one of three) await lab.copyIs(one, names);
    },
  );

  it('stops on the side without a majority after a network failure, and shows the view of each side', async () => {
    const node = await lab.promoted();
    await lab.act(node, 'cut');
    await lab.waitFor((view) => {
      const own = view.databases[0]?.replicas.find((replica) => replica.node === node);
      const [now] = listPromotedNodes(view);
      return own?.connected === false && now !== undefined && now !== node
        ? null
        : `${node}: ${own?.status}, promoted ${listPromotedNodes(view).join()}`;
    });
    const corosync = (await lab.look()).databases[0]?.replicas ?? [];
    expect(corosync.find((replica) => replica.node === node)).toMatchObject({
      status: 'not quorate: Activity blocked',
      leads: true,
      cut: true,
    });
    await lab.act(node, 'reconnect');
    await healthy();
  });

  it('moves the promoted role away from a node in standby, which later returns as a backup', async () => {
    const node = await lab.promoted();
    await lab.action('standby', node);
    const view = await lab.look();
    expect(view.members.filter(({ status }) => status === 'standby').map(({ name }) => name)).toEqual([node]);
    expectNoSecondPrimary(listPromotedNodes(view));
    expect(listPromotedNodes(view)).toHaveLength(1);
    expect(listPromotedNodes(view)).not.toContain(node);
    await lab.waitFor(({ warnings }) =>
      warnings.some(({ fix }) => fix === `pcs node unstandby ${node}`) ? null : JSON.stringify(warnings),
    );
    await lab.action('unstandby', node);
    await healthy();
  });

  it('is incomplete if the daemons of OVN were never started on a member, and starts them when it is finished', async () => {
    // As after a deploy that was killed shortly before its end: the services were never started, and there is no
    // chassis.
    await lab.output('node-2', 'systemctl disable --now ovn-controller');
    await lab.output('node-2', 'rm /etc/service/ovn-controller/started');
    await lab.output('node-2', 'ovn-sbctl --if-exists chassis-del node-2');
    await lab.waitFor(({ state }) => (state === 'incomplete' ? null : state), 30_000);
    await lab.open.done(lab.open.runs.finish(lab.open.name));
    expect((await lab.look()).state).toBe('complete');
    expect(await lab.output('node-2', 'systemctl is-active ovn-controller')).toBe('active\n');
  });

  it('starts again with its rows after the cluster was stopped on every node', async () => {
    expect((await lab.open.exec('node-2', 'pcs', 'cluster', 'stop', '--all')).exitCode).toBe(0);
    await lab.waitFor((view) =>
      view.nodes.some(({ services }) => services.includes('pacemaker')) ? 'Pacemaker runs' : null,
    );
    const { steps } = await lab.open.done(lab.open.runs.finish(lab.open.name));
    const lines = steps.flatMap(({ commands }) => commands.map(({ line }) => line));
    expect(lines.filter((line) => line.startsWith('systemctl start'))).toHaveLength(3);
    expect(lines.filter((line) => line.startsWith('pcs cluster'))).toEqual([expect.stringContaining('cib-push')]);
    expect(describeMissingPacemakerHealth(await lab.look(), three)).toBeNull();
    await lab.copyIs('node-1', rowsAfter(faults));
  });
}

// The commands of the actions are tested with the recipe. Their effects, and adding and removing nodes, in
// `recipe-ovn-pacemaker-two`.
recipeSuite(pacemakerSuite, [testRecipeFailures, testFinishOfCompleteLab, moreOfThree]);
