import { expect, it } from 'vitest';
import { hostOf, labelledAddresses } from '../../electron/engines/nodes/addresses.ts';
import type { RecipeTests } from './recipe-suite.ts';
import { until } from './until.ts';

/** Where a node of a recipe has its server of OVN Northbound. */
export interface NorthboundServer {
  /** Its service, as `sv` knows it. */
  readonly service: string;
  readonly file: string;
  readonly control: string;
  readonly protocol: 'tcp' | 'ssl';
}

/**
 * Tests adding and removing members while one is down, and after a server was rebuilt. Begins and ends with node-1,
 * node-3 and node-5.
 */
export function membersChange({ service, file, control, protocol }: NorthboundServer): RecipeTests {
  return (lab) => {
    /** Addresses of the servers that node-1 lists, in their order. */
    async function listed(): Promise<readonly string[]> {
      const { stdout } = await lab.open.exec('node-1', 'ovs-appctl', '-t', control, 'cluster/status', 'OVN_Northbound');
      return [...stdout.matchAll(/^ {4}\w+ \(\w+ at ([^)]+)\)/gm)].map((match) => hostOf(match[1] ?? '')).toSorted();
    }

    async function addressOf(name: string): Promise<string> {
      const node = (await lab.open.labs.find(lab.open.name)).nodes.find((one) => one.node === name);
      if (node === undefined) throw new Error(`There is no ${name}.`);
      return [...labelledAddresses(node)].find(([network]) => network.endsWith('-mgmt'))?.[1] ?? '';
    }

    it('lets a node join while another is down', { timeout: 240_000 }, async () => {
      const { engine, labs, runs, name, done } = lab.open;
      const down = (await labs.find(name)).nodes.find(({ node }) => node === 'node-5');
      if (down === undefined) throw new Error('There is no node-5.');
      await engine.nodes.kill(down.id);
      await done(runs.addMember(name));
      expect(await lab.open.nodes()).toEqual(['node-1', 'node-2', 'node-3', 'node-5']);
      await engine.nodes.start(down.id);
      await lab.repaired();
    });

    it('removes a node whose server was rebuilt with both its servers', { timeout: 240_000 }, async () => {
      const { runs, name, done, exec } = lab.open;
      const [own, other] = [await addressOf('node-2'), await addressOf('node-1')];
      const before = await listed();
      expect(before).toContain(own);
      const raft = (address: string) => `${protocol}:${address}:6643`;
      const rebuild = [
        `sv -w 20 stop ${service}`,
        `rm ${file}`,
        `ovsdb-tool join-cluster ${file} OVN_Northbound ${raft(own)} ${raft(other)}`,
        `sv up ${service}`,
      ];
      const { exitCode, stderr } = await exec('node-2', 'sh', '-c', rebuild.join(' && '));
      expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
      let now: readonly string[] = [];
      await until(
        async () => ((now = await listed()).length === before.length + 1 ? true : null),
        () => now,
      );
      expect(now.filter((address) => address === own)).toHaveLength(2);
      await done(runs.removeMember(name, 'node-2', false));
      expect(await listed()).toEqual(before.filter((address) => address !== own));
    });
  };
}
