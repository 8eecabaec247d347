import { setTimeout } from 'node:timers/promises';
import type { Engine } from '../../engines/engine.ts';
import { getRecordVolumeName, getSnapshotMarkerName } from '../../engines/snapshot-names.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import type { Step } from '../steps/step.ts';
import type { LabInventory } from './lab-inventory.ts';

/**
 * How long Docker needs to finish saving the snapshot of a node that was removed meanwhile. Docker does not report
 * whether a save is in progress, so the destroy waits for this long.
 */
const pendingSaveGraceMs = 3000;

/**
 * Builds the steps that destroy a lab by removing everything in its inventory. A step is omitted if the lab has no
 * object of that kind.
 */
export function buildDestroySteps(engine: Engine, lab: string, inventory: LabInventory): readonly Step[] {
  const { nodesAndNetworks, volumes, snapshots, sidecars } = inventory;
  const nodes = nodesAndNetworks.nodes.map(({ node }) => node);
  const networks = nodesAndNetworks.networks.map(({ name }) => name);
  const timeoutMs = 120_000;
  // A `work` step runs its own function. Its `commandLines` are the equivalent commands, for the command history.
  const steps: readonly Step[] = [
    {
      kind: 'work',
      id: 'sidecars',
      title: 'Remove the sidecars',
      timeout: timeoutMs,
      commandLines: sidecars.map((name) => ({
        on: 'engine',
        line: engine.traits.commandLines.removeNode(name, /* keepVolumes */ true),
      })),
      run: () => waitForAll(sidecars.map((name) => engine.sidecars.remove(name))),
    },
    { kind: 'remove-nodes', id: 'nodes', title: 'Remove the nodes', timeout: timeoutMs, nodes },
    { kind: 'remove-networks', id: 'networks', title: 'Remove the networks', timeout: timeoutMs, networks },
    { kind: 'remove-volumes', id: 'volumes', title: 'Remove the volumes', timeout: timeoutMs, volumes },
    {
      kind: 'work',
      id: 'snapshots',
      title: 'Remove the snapshots',
      timeout: timeoutMs,
      commandLines: snapshots.map((name) => ({
        on: 'engine',
        line: engine.traits.commandLines.changeSnapshotRecord('remove', getRecordVolumeName({ lab, name })),
      })),
      run: async ({ signal }) => {
        // The marker volume shows that a snapshot was being taken. The engine keeps saving nodes even if the process
        // that requested it was killed, so let it finish.
        if (volumes.includes(getSnapshotMarkerName(lab))) await setTimeout(pendingSaveGraceMs, undefined, { signal });
        for (const name of snapshots) await engine.snapshots.remove({ lab, name });
      },
    },
  ];
  const objectsByStepId: Readonly<Record<string, readonly unknown[]>> = {
    sidecars,
    nodes,
    networks,
    volumes,
    snapshots,
  };
  return steps.filter(({ id }) => objectsByStepId[id]?.length !== 0);
}
