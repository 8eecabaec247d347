import { LabError } from '../../../../shared/errors.ts';
import { nodeLines } from '../../../../shared/node-lines.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import { restoreTitle } from '../../../../shared/model/snapshot.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { SnapshotId } from '../../../engines/found.ts';
import type { NetworkSpec } from '../../../engines/specs.ts';
import { label } from '../../../engines/labels.ts';
import { snapshotNote } from '../../../engines/snapshot-names.ts';
import { netImage } from '../../../engines/images/images.ts';
import { allEnded } from '../../../lib/all-ended.ts';
import type { Step, StepOf } from '../../steps/step.ts';
import { overlaps } from '../../../engines/subnets.ts';
import type { RunsDeps } from '../deps.ts';
import { takeInventory, type Inventory } from '../lab-inventory.ts';
import type { RunPlan } from '../run-plan.ts';
import { clearInterrupted, findSnapshot } from './snapshot-store.ts';
import { isOfProof } from './of-proofs.ts';
import { readRecord, type SavedNode, type SnapshotRecord } from './record.ts';
import { missingAfterSnapshotRestore } from './settled.ts';
import { restoreDiskSteps } from './replaced-disks.ts';

/** Milliseconds to create and start the nodes, including the time to copy back the data of LXD's nodes. */
const nodesTimeout = 900_000;
/**
 * Milliseconds until everything works again. MicroOVN's databases elect a leader after 16 s, and Pacemaker takes even
 * longer to promote one.
 */
const settleTimeout = 300_000;

/**
 * Replaces the current nodes and networks of a lab by those of a snapshot. If the backend is killed meanwhile, `finish`
 * uses the same plan.
 * @throws LabError 'input/unknown' | 'input/invalid' | 'engine/subnet-taken', before anything is changed
 */
export async function planRestore(deps: RunsDeps, lab: string, name: string): Promise<RunPlan> {
  const { engine } = deps;
  const plan = async (): Promise<readonly Step[]> => {
    const steps = await stepsToRestore(deps, { lab, name });
    const record = readRecord(lab, name, (await findSnapshot(engine, lab, name)).record);
    if (record.replaced !== undefined) return restoreDiskSteps(deps, { lab, name }, record);
    // Otherwise a later `finish` would go back to it.
    const ofProofs = (await engine.snapshots.list(lab)).filter(isOfProof);
    return [
      ...steps,
      ...ofProofs.map((snapshot) => removeStep(engine, snapshot)),
      {
        kind: 'wait',
        id: 'settled',
        title: 'Wait until everything works as before',
        timeout: settleTimeout,
        unmet: (view) => missingAfterSnapshotRestore(record.settled, view),
        script: [],
      },
    ];
  };
  return {
    kind: 'restore-snapshot',
    lab,
    title: restoreTitle(lab, name),
    snapshot: name,
    steps: await plan(),
    replan: plan,
    // Open terminals get a shell in the new nodes.
    closeTerminals: () => 0,
  };
}

/** The steps of a restore until its nodes run. @throws LabError of {@link planRestore} */
export async function stepsToRestore(
  { engine, images }: Pick<RunsDeps, 'engine' | 'images'>,
  { lab, name }: SnapshotId,
): Promise<readonly Step[]> {
  const found = await findSnapshot(engine, lab, name);
  const record = readRecord(lab, name, found.record);
  const lost = record.nodes
    .map(({ spec }) => spec.node)
    .filter((node) => !found.saved.some((one) => one.node === node));
  if (lost.length > 0)
    throw new LabError(
      'input/invalid',
      `The snapshot ${name} of ${lab} is incomplete: ${lost.join(', ')} ${lost.length === 1 ? 'is' : 'are'} missing.`,
      {
        field: 'name',
        fix: `Remove it: \`quorate snapshot remove ${lab} ${name}\``,
      },
    );
  const inventory = await takeInventory(engine, lab);
  await refuseTaken(engine, record.networks, inventory);
  return restoreSteps({ engine, images }, found, record, inventory);
}

/** Removes the snapshot of a proof, also if taking it was interrupted. */
export function removeStep(engine: Engine, { lab, name }: SnapshotId): StepOf<'work'> {
  return {
    kind: 'work',
    id: `remove-snapshot:${name}`,
    title: 'Remove the snapshot of the proof',
    timeout: 120_000,
    lines: [],
    run: async () => {
      await clearInterrupted(engine, lab);
      await engine.snapshots.remove({ lab, name });
    },
  };
}

function restoreSteps(
  { engine, images }: Pick<RunsDeps, 'engine' | 'images'>,
  { lab, name }: SnapshotId,
  record: SnapshotRecord,
  { found }: Inventory,
): readonly Step[] {
  const present = found.nodes.map(({ node }) => node);
  const moved = changedNetworks(record.networks, found.networks);
  const { nodes } = record;
  return [
    noteStep(engine, { lab, name }),
    ...(present.length === 0
      ? []
      : [
          {
            kind: 'remove-nodes',
            id: 'remove',
            title: 'Remove the current nodes',
            timeout: 120_000,
            nodes: present,
          } as const,
        ]),
    ...(moved.length === 0
      ? []
      : [
          {
            ...({ kind: 'remove-networks', id: 'remove-networks', title: 'Remove the current networks' } as const),
            timeout: 60_000,
            networks: moved,
          },
        ]),
    { kind: 'networks', id: 'networks', title: 'Create the networks', timeout: 60_000, networks: record.networks },
    {
      kind: 'nodes',
      id: 'nodes',
      title: nodes.length === 1 ? 'Start the saved node' : `Start the ${nodes.length} saved nodes`,
      timeout: nodesTimeout,
      nodes: nodes.map(({ spec, state }) => ({
        ...spec,
        snapshot: name,
        labels: { ...spec.labels, ...(state === 'stopped' ? { [label.idle]: 'yes' } : {}) },
      })),
    },
    ...linkSteps({ engine, images }, lab, record.links ?? []),
    ...faultSteps(engine, nodes),
    endStep(engine, { lab, name }),
  ];
}

function noteStep(engine: Engine, snapshot: SnapshotId): StepOf<'work'> {
  const line = engine.traits.lines.record('create', snapshotNote(snapshot.lab));
  return {
    kind: 'work',
    id: 'begin',
    title: 'Record the start of the restore',
    timeout: 30_000,
    lines: [{ on: 'engine', line }],
    run: () => engine.snapshots.note(snapshot, 'restore'),
  };
}

function endStep(engine: Engine, snapshot: SnapshotId): StepOf<'work'> {
  const line = engine.traits.lines.record('remove', snapshotNote(snapshot.lab));
  return {
    kind: 'work',
    id: 'end',
    title: 'Record the end of the restore',
    timeout: 30_000,
    lines: [{ on: 'engine', line }],
    run: () => engine.snapshots.note(snapshot, null),
  };
}

/**
 * Sets the faults of links that the lab had when the snapshot was taken. The current ones have ended with their nodes.
 */
function linkSteps(
  { engine, images }: Pick<RunsDeps, 'engine' | 'images'>,
  lab: string,
  links: readonly LabLink[],
): readonly Step[] {
  if (links.length === 0) return [];
  return [
    {
      kind: 'work',
      id: 'links',
      title: 'Set the faults of links as before',
      timeout: nodesTimeout,
      lines: [],
      run: async ({ signal, note }) => {
        await engine.links.change(lab, () => links, {
          signal,
          image: () => images.ensure(netImage, note, signal, engine),
        });
      },
    },
  ];
}

/** Disconnects and pauses the nodes that were disconnected or paused when the snapshot was taken. */
function faultSteps(engine: Engine, nodes: readonly SavedNode[]): readonly Step[] {
  const broken = nodes.filter(({ state, cut }) => state === 'paused' || cut.length > 0);
  if (broken.length === 0) return [];
  const lines = broken.flatMap(({ spec, state, cut }) => [
    ...nodeLines(
      engine.traits.lines.actions,
      'cut',
      spec.name,
      cut.map((network) => ({ network, address: '', connected: true })),
    ),
    ...(state === 'paused' ? nodeLines(engine.traits.lines.actions, 'pause', spec.name) : []),
  ]);
  return [
    {
      kind: 'work',
      id: 'faults',
      title: `Cut or pause ${broken.map(({ spec }) => spec.node).join(', ')} as before`,
      timeout: 60_000,
      lines: lines.map((line) => ({ on: 'engine', line })),
      run: async () => {
        const found = await engine.list(broken[0]?.spec.lab);
        const breaking = broken.map(async ({ spec, state, cut }) => {
          const id = found.nodes.find(({ node }) => node === spec.node)?.id ?? '';
          for (const network of cut) await engine.nodes.disconnect(id, network);
          if (state === 'paused') await engine.nodes.pause(id);
        });
        await allEnded(breaking);
      },
    },
  ];
}

/**
 * Names of existing networks with a different subnet than in the snapshot. This happens if the lab was destroyed and
 * deployed again.
 */
const changedNetworks = (saved: readonly NetworkSpec[], present: Inventory['found']['networks']): readonly string[] =>
  present
    .filter(({ name, subnet }) => saved.find((one) => one.name === name)?.subnet !== subnet)
    .map(({ name }) => name);

/**
 * Checks that the lab's original subnets are free. It needs them, because the databases store the addresses of their
 * servers.
 */
async function refuseTaken(engine: Engine, saved: readonly NetworkSpec[], { found }: Inventory): Promise<void> {
  const others = (await engine.networks.subnets()).filter(
    ({ name }) => !found.networks.some((network) => network.name === name),
  );
  for (const { subnet } of saved) {
    const user = others.find((other) => overlaps(subnet, [other.subnet]));
    if (user === undefined) continue;
    throw new LabError('engine/subnet-taken', `The network ${subnet} is used by ${user.name}. Nothing was changed.`, {
      fix: `The lab can only be restored with its original addresses. Remove ${user.name}, then restore again.`,
    });
  }
}
