import { afterAll, describe, expect, it } from 'vitest';
import { createRecipeStore } from '../../electron/backend/all-recipes.ts';
import { Labs } from '../../electron/core/labs/labs.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { NodeView } from '../../shared/model/node.ts';
import { expectNodeLogs, expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { inspectWithCli, quorate } from '../engine/quorate.ts';
import { findUnmetRecipeHealth } from '../engine/recipe-health.ts';
import { retryInNode, getRowCommands } from '../engine/recipe-rows.ts';
import { pendingTunnelChecks, expectTunnels } from '../engine/tunnels.ts';
import type { OtherEngine } from './other-engine.ts';
import { expectWrites, waitForLab } from '../engine/expect-safe.ts';
import { listAllowArguments } from '../engine/allow-needs.ts';

/** The ways to break a node, each with its repair and with what Quorate must show meanwhile. */
const faults = {
  stop: { repair: 'start', shown: { state: 'stopped' } },
  kill: { repair: 'start', shown: { state: 'stopped', exitCode: 137 } },
  pause: { repair: 'resume', shown: { state: 'paused' } },
  cut: { repair: 'restore', shown: { state: 'running', cut: true } },
} as const satisfies Record<string, { repair: string; shown: Partial<NodeView> }>;

/** A fault or operation that the test applies to a lab between deploy and destroy. */
export type LifecycleScenario = keyof typeof faults | 'snapshot' | 'partition';
export const allLifecycleScenarios: readonly LifecycleScenario[] = [
  'stop',
  'kill',
  'pause',
  'cut',
  'partition',
  'snapshot',
];

/** Two test files can run at once on engines of the same kind, where labs of the same name would share a lock. */
export const nameLab = (name: string): string => `${name}-${process.pid}`;

/** The node to break. Every recipe has this node, and recovers from its loss automatically. */
const victim = 'node-2';

/**
 * Registers tests of a lab's lifecycle on another engine, from deploy to destroy, through the command line. After each
 * repair a client writes a row, the repaired node must have it, and packets must pass through all tunnels.
 * @param settings `KEY=VALUE`
 * @param defineMore defines further tests of the lab, which run after the trials and before its destroy
 */
export function testLabLifecycle(
  other: () => OtherEngine,
  kind: string,
  settings: readonly string[],
  trials: readonly LifecycleScenario[],
  defineMore?: (lab: string) => void,
): void {
  const recipes = createRecipeStore();
  const recipe = recipes.get(kind) ?? expect.fail(`There is no recipe ${kind}.`);
  const lab = nameLab(kind);
  const { write, read } = getRowCommands(kind);
  let isDeployed = false;

  /** One observer lasts for the whole wait: in an emulated machine, connecting takes longer than `inspect` waits. */
  async function waitUntilHealthy(): Promise<LabView> {
    const { engine } = other();
    const found = await engine.list(lab);
    const labs = new Labs({ engine, recipes });
    let lastView: LabView | undefined;
    const findUnmet = (view: LabView) => findUnmetRecipeHealth(recipe, found, (lastView = view));
    await waitForLab(labs, lab, findUnmet, 150_000).finally(() => labs.close());
    return lastView ?? expect.fail(`${lab} was not observed.`);
  }

  async function expectLabWorks(row: string): Promise<void> {
    const view = await waitUntilHealthy();
    await retryInNode(lab, 'node-1', write(row));
    await retryInNode(lab, victim, `${read} | grep ${row}`);
    const idOf = (node: string) => view.nodes.find(({ name }) => name === node)?.id ?? '';
    await expectTunnels(view, (node, ...command) => other().engine.exec(idOf(node), command, { timeoutMs: 120_000 }));
    pendingTunnelChecks.delete(lab);
  }

  async function breakAndRepair(fault: keyof typeof faults): Promise<void> {
    await expectQuorateSucceeds(fault, lab, victim);
    const { nodes } = await inspectWithCli(lab);
    // openATTIC's second node has no database, and its own log has no times.
    if (kind !== 'openattic') await expectNodeLogs(lab, victim);
    await expectQuorateSucceeds(faults[fault].repair, lab, victim);
    expect(nodes.find(({ name }) => name === victim)).toMatchObject(faults[fault].shown);
    await expectLabWorks(`after${fault}`);
  }

  async function splitAndHeal(): Promise<void> {
    await expectQuorateSucceeds('partition', lab, victim);
    const { nodes, networks } = await inspectWithCli(lab);
    const address = nodes.find(({ name }) => name === victim)?.addresses[0]?.address ?? '';
    // A closed port refuses at once, unless packets are lost.
    const call = await quorate('exec', lab, 'node-1', '--', 'timeout', '1', 'bash', '-c', `: </dev/tcp/${address}/9`);
    await expectQuorateSucceeds('heal', lab);
    expect(networks[0]?.links).toContainEqual({ from: 'node-1', to: victim, delayMs: 0, loss: 100 });
    expect(call.exitCode).toBe(124);
    await expectLabWorks('healed');
  }

  async function saveAndRestore(): Promise<void> {
    await expectQuorateSucceeds('snapshot', 'take', lab, 'saved');
    await expectLabWorks('unsaved');
    await expectQuorateSucceeds('snapshot', 'restore', lab, 'saved', '--yes');
    await expectLabWorks('restored');
    const rows = await retryInNode(lab, victim, read);
    expectWrites(rows).toContain('deployed');
    expect(rows).not.toContain('unsaved');
  }

  describe([kind, ...settings].join(' '), () => {
    afterAll(async () => {
      if ((await other().engine.list(lab)).networks.length > 0) await expectQuorateSucceeds('destroy', lab, '--yes');
    });

    it('is deployed and written to', async () => {
      await expectQuorateSucceeds(
        'deploy',
        kind,
        '--name',
        lab,
        ...listAllowArguments(kind),
        ...settings.flatMap((setting) => ['--set', setting]),
      );
      isDeployed = true;
      await expectLabWorks('deployed');
    });

    for (const trial of trials) {
      const [title, test] =
        trial === 'snapshot'
          ? ['goes back to a snapshot', saveAndRestore]
          : trial === 'partition'
            ? ['works after a partition is healed', splitAndHeal]
            : [`works after ${trial} and ${faults[trial].repair}`, () => breakAndRepair(trial)];
      it(title, async ({ skip }) => {
        skip(!isDeployed, 'The deploy has failed.');
        await test();
      });
    }

    defineMore?.(lab);

    it('leaves nothing behind', async ({ skip }) => {
      skip(!isDeployed, 'The deploy has failed.');
      await expectQuorateSucceeds('destroy', lab, '--yes');
      const { engine } = other();
      expect(await engine.list(lab)).toEqual({ nodes: [], networks: [], listingErrors: [] });
      expect([...(await engine.volumes.list(lab)), ...(await engine.snapshots.list(lab))]).toEqual([]);
    });
  });
}
