import { expect, it } from 'vitest';
import { parseRaftHost, getLabelledAddresses } from '../../electron/engines/nodes/addresses.ts';
import type { RecipeTests } from './recipe-suite.ts';
import { until } from './until.ts';

/**
 * Describes how a recipe's nodes run the OVN Northbound server: its service, database file, control socket and
 * protocol.
 */
export interface NorthboundServer {
  /** The service's name for runit's `sv`. */
  readonly service: string;
  readonly file: string;
  readonly control: string;
  readonly protocol: 'tcp' | 'ssl';
}

/**
 * Returns a group of tests that add and remove members while one is down, and after a server was rebuilt. The lab has
 * node-1, node-3 and node-5 before and after the group.
 */
export function buildMembershipTests({ service, file, control, protocol }: NorthboundServer): RecipeTests {
  return (lab) => {
    /** Returns the sorted addresses of the Raft servers that node-1 lists. */
    async function listServerAddresses(): Promise<readonly string[]> {
      const { stdout } = await lab.open.exec('node-1', 'ovs-appctl', '-t', control, 'cluster/status', 'OVN_Northbound');
      return [...stdout.matchAll(/^ {4}\w+ \(\w+ at ([^)]+)\)/gm)]
        .map((match) => parseRaftHost(match[1] ?? ''))
        .toSorted();
    }

    async function getManagementAddress(name: string): Promise<string> {
      const node = (await lab.open.labs.requireResources(lab.open.name)).nodes.find((one) => one.node === name);
      if (node === undefined) throw new Error(`There is no ${name}.`);
      return [...getLabelledAddresses(node)].find(([network]) => network.endsWith('-mgmt'))?.[1] ?? '';
    }

    it('lets a node join while another is down', { timeout: 240_000 }, async () => {
      const { engine, labs, runs, name, done } = lab.open;
      const down = (await labs.requireResources(name)).nodes.find(({ node }) => node === 'node-5');
      if (down === undefined) throw new Error('There is no node-5.');
      await engine.nodes.kill(down.id);
      await done(runs.addMember(name));
      expect(await lab.open.nodes()).toEqual(['node-1', 'node-2', 'node-3', 'node-5']);
      await engine.nodes.start(down.id);
      await lab.repaired();
    });

    it('removes a node whose server was rebuilt with both its servers', { timeout: 240_000 }, async () => {
      const { runs, name, done, exec } = lab.open;
      const [rebuiltAddress, peerAddress] = [
        await getManagementAddress('node-2'),
        await getManagementAddress('node-1'),
      ];
      const before = await listServerAddresses();
      expect(before).toContain(rebuiltAddress);
      const raft = (address: string) => `${protocol}:${address}:6643`;
      const rebuild = [
        `sv -w 20 stop ${service}`,
        `rm ${file}`,
        `ovsdb-tool join-cluster ${file} OVN_Northbound ${raft(rebuiltAddress)} ${raft(peerAddress)}`,
        `sv up ${service}`,
      ];
      const { exitCode, stderr } = await exec('node-2', 'sh', '-c', rebuild.join(' && '));
      expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
      let addresses: readonly string[] = [];
      await until(
        async () => ((addresses = await listServerAddresses()).length === before.length + 1 ? true : null),
        () => addresses,
      );
      expect(addresses.filter((address) => address === rebuiltAddress)).toHaveLength(2);
      await done(runs.removeMember(name, 'node-2', false));
      expect(await listServerAddresses()).toEqual(before.filter((address) => address !== rebuiltAddress));
    });
  };
}
