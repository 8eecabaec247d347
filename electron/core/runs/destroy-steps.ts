import { setTimeout } from 'node:timers/promises';
import type { Engine } from '../../engines/engine.ts';
import { recordVolume, snapshotNote } from '../../engines/snapshot-names.ts';
import { allEnded } from '../../lib/all-ended.ts';
import type { Step } from '../steps/step.ts';
import type { Inventory } from './lab-inventory.ts';

/**
 * Milliseconds in which Docker ends the save of a node that was removed meanwhile. It has no call or event that says
 * whether one is running.
 */
const lateSave = 3000;

/** Removes everything in the inventory. There is no step for a kind of object that the lab does not have. */
export function destroySteps(engine: Engine, lab: string, inventory: Inventory): readonly Step[] {
  const { found, volumes, snapshots, sidecars } = inventory;
  const nodes = found.nodes.map(({ node }) => node);
  const networks = found.networks.map(({ name }) => name);
  const timeout = 120_000;
  const steps: readonly Step[] = [
    {
      kind: 'work',
      id: 'sidecars',
      title: 'Remove the sidecars',
      timeout,
      lines: sidecars.map((name) => ({ on: 'engine', line: engine.traits.lines.removeNode(name, true) })),
      run: () => allEnded(sidecars.map((name) => engine.sidecars.remove(name))),
    },
    { kind: 'remove-nodes', id: 'nodes', title: 'Remove the nodes', timeout, nodes },
    { kind: 'remove-networks', id: 'networks', title: 'Remove the networks', timeout, networks },
    { kind: 'remove-volumes', id: 'volumes', title: 'Remove the volumes', timeout, volumes },
    {
      kind: 'work',
      id: 'snapshots',
      title: 'Remove the snapshots',
      timeout,
      lines: snapshots.map((name) => ({
        on: 'engine',
        line: engine.traits.lines.record('remove', recordVolume({ lab, name })),
      })),
      run: async ({ signal }) => {
        // The engine continues to save nodes for a process that was killed.
        if (volumes.includes(snapshotNote(lab))) await setTimeout(lateSave, undefined, { signal });
        for (const name of snapshots) await engine.snapshots.remove({ lab, name });
      },
    },
  ];
  const counts = [sidecars.length, nodes.length, networks.length, volumes.length, snapshots.length];
  return steps.filter((_step, index) => counts[index] !== 0);
}
