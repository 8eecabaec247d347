import { LabError } from '../../../../shared/errors.ts';
import { fillNodeCommandTemplates } from '../../../../shared/node-command-templates.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import { restoreWaitStepId } from '../../../../shared/model/run.ts';
import { formatRestoreSnapshotTitle } from '../../../../shared/model/snapshot.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { FoundNode, SnapshotId } from '../../../engines/found-resources.ts';
import type { NetworkSpec } from '../../../engines/specs.ts';
import { createRestoredLabId, isOfEarlierLab, isSameNetwork, readLabId } from '../../../engines/lab-id.ts';
import { labelKeys } from '../../../engines/labels.ts';
import { getSnapshotMarkerName } from '../../../engines/snapshot-names.ts';
import { sidecarImageName } from '../../../engines/images/images.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';
import type { Step, StepOf } from '../../steps/step.ts';
import { overlapsAnySubnet } from '../../../engines/subnets.ts';
import type { RunsDeps } from '../deps.ts';
import { takeInventory, type LabInventory } from '../lab-inventory.ts';
import { getNodeChangeTime } from '../recovery/open-changes.ts';
import type { RunPlan } from '../run-plan.ts';
import { cleanUpInterruptedSnapshots, findSnapshot } from './snapshot-store.ts';
import { isProofSnapshot } from './proof-snapshots.ts';
import { readSavedLabId, requireSnapshotRecord, type SnapshotNodeRecord, type SnapshotRecord } from './record.ts';
import { describeUnsettledState } from './settled.ts';
import { buildRestoreDiskSteps } from './replaced-disks.ts';

type RestoreDeps = Pick<RunsDeps, 'engine' | 'images' | 'openChanges'>;

/** How long creating and starting the nodes may take, including copying back the data of LXD's nodes. */
const nodesTimeoutMs = 900_000;
/**
 * How long to wait until everything works again. MicroOVN's databases elect a leader after 16 s, and Pacemaker takes
 * even longer to promote one.
 */
const settleTimeoutMs = 300_000;

/**
 * Plans the run that replaces the current nodes and networks of a lab with those of a snapshot. The run recreates the
 * saved nodes, reapplies the faults that the lab had, and waits until everything works that worked when the snapshot
 * was taken.
 * @param restoredNodes the containers of an interrupted restore that have already run. They stay, with their writes
 * @throws LabError 'input/unknown' | 'input/invalid' | 'engine/subnet-taken', before anything is changed
 */
export async function planRestore(
  deps: RunsDeps,
  lab: string,
  name: string,
  restoredNodes: readonly FoundNode[] = [],
): Promise<RunPlan> {
  const planSteps = () => planWholeRestore(deps, { lab, name }, restoredNodes);
  return {
    kind: 'restore-snapshot',
    lab,
    title: formatRestoreSnapshotTitle(lab, name),
    snapshot: name,
    steps: await planSteps(),
    replan: planSteps,
    // This returns the number of terminals that it closes. A restore closes none: each gets a shell in the new node.
    closeTerminals: () => 0,
  };
}

/** Builds all steps of a restore, including the clean-up and the final wait. */
async function planWholeRestore(
  deps: RunsDeps,
  { lab, name }: SnapshotId,
  restoredNodes: readonly FoundNode[],
): Promise<readonly Step[]> {
  const { engine } = deps;
  // This comes first even if its steps are not used, because its checks apply to every snapshot.
  const stepsUntilNodesRun = await planRestoreUntilNodesRun(deps, { lab, name }, restoredNodes);
  const record = requireSnapshotRecord(lab, name, (await findSnapshot(engine, lab, name)).record);
  // A snapshot that `member replace` has made holds only the disk of the replaced node, and has steps of its own.
  const holdsOnlyOneDisk = record.replaced !== undefined;
  if (holdsOnlyOneDisk) return buildRestoreDiskSteps(deps, { lab, name }, record);
  // Remove the snapshots of unfinished proofs, or a later `quorate finish` would roll the lab back to one of them.
  const proofSnapshots = (await engine.snapshots.list(lab)).filter(isProofSnapshot);
  return [
    ...stepsUntilNodesRun,
    ...proofSnapshots.map((snapshot) => buildRemoveProofSnapshotStep(engine, snapshot)),
    {
      kind: 'wait',
      id: restoreWaitStepId,
      title: 'Wait until everything works as before',
      timeout: settleTimeoutMs,
      // `settled` records what worked when the snapshot was taken.
      unmet: (view) => describeUnsettledState(record.settled, view),
      exportedCommands: [],
    },
  ];
}

/**
 * Checks that a snapshot can be restored, and builds the steps of the restore up to the point where its nodes run.
 * @throws LabError as {@link planRestore}
 */
export async function planRestoreUntilNodesRun(
  deps: RestoreDeps,
  { lab, name }: SnapshotId,
  restoredNodes: readonly FoundNode[] = [],
): Promise<readonly Step[]> {
  const { engine } = deps;
  const snapshot = await findSnapshot(engine, lab, name);
  const record = requireSnapshotRecord(lab, name, snapshot.record);
  const missingNodes = record.nodes
    .map(({ spec }) => spec.node)
    .filter((node) => !snapshot.savedNodes.some((one) => one.node === node));
  if (missingNodes.length > 0)
    throw new LabError(
      'input/invalid',
      `The snapshot ${name} of ${lab} is incomplete: ${missingNodes.join(', ')} ${missingNodes.length === 1 ? 'is' : 'are'} missing.`,
      {
        field: 'name',
        fix: `Remove it: \`quorate snapshot remove ${lab} ${name}\``,
      },
    );
  const inventory = await takeInventory(engine, lab);
  await refuseTakenSubnets(engine, record.networks, inventory);
  return buildReplacementSteps(deps, snapshot, record, { ...inventory.nodesAndNetworks, restoredNodes });
}

/** Builds the step that removes the snapshot of a proof, even if taking it was interrupted. */
export function buildRemoveProofSnapshotStep(engine: Engine, { lab, name }: SnapshotId): StepOf<'work'> {
  return {
    kind: 'work',
    id: `remove-snapshot:${name}`,
    title: 'Remove the snapshot of the proof',
    timeout: 120_000,
    commandLines: [],
    run: async () => {
      await cleanUpInterruptedSnapshots(engine, lab);
      await engine.snapshots.remove({ lab, name });
    },
  };
}

/**
 * Builds the steps that replace the nodes and networks, and reapply the saved faults. A marker records that they are in
 * progress.
 */
function buildReplacementSteps(
  deps: RestoreDeps,
  { lab, name }: SnapshotId,
  record: SnapshotRecord,
  current: LabInventory['nodesAndNetworks'] & { readonly restoredNodes: readonly FoundNode[] },
): readonly Step[] {
  const { engine, images } = deps;
  // All containers are created before the first is started, so they are complete if one of them has run.
  const isResumed = current.restoredNodes.length > 0;
  const currentNodes = isResumed ? [] : current.nodes.map(({ node }) => node);
  const networksToRemove = listChangedNetworks(record.networks, current.networks);
  const idLabel = { [labelKeys.labId]: readSavedLabId(record) ?? createRestoredLabId() };
  const networks = record.networks.map((network) => ({ ...network, labels: { ...network.labels, ...idLabel } }));
  const { nodes } = record;
  const nodesToStart = nodes.filter(
    ({ spec }) => !current.restoredNodes.some(({ node, state }) => node === spec.node && state === 'paused'),
  );
  const removeNodesStep: Step = {
    kind: 'remove-nodes',
    id: 'remove',
    title: 'Remove the current nodes',
    timeout: 120_000,
    nodes: currentNodes,
  };
  const removeNetworksStep: Step = {
    kind: 'remove-networks',
    id: 'remove-networks',
    title: 'Remove the current networks',
    timeout: 60_000,
    networks: networksToRemove,
  };
  return [
    ...(isResumed ? [] : [buildSetMarkerStep(deps, { lab, name }, current.nodes)]),
    ...(currentNodes.length === 0 ? [] : [removeNodesStep]),
    ...(networksToRemove.length === 0 ? [] : [removeNetworksStep]),
    { kind: 'networks', id: 'networks', title: 'Create the networks', timeout: 60_000, networks },
    {
      kind: 'nodes',
      id: 'nodes',
      title: nodes.length === 1 ? 'Start the saved node' : `Start the ${nodes.length} saved nodes`,
      timeout: nodesTimeoutMs,
      nodes: nodesToStart.map(({ spec, state }) => ({
        ...spec,
        snapshot: name,
        // A node with the label `staysStopped` is created, but not started.
        labels: { ...spec.labels, ...(state === 'stopped' ? { [labelKeys.staysStopped]: 'yes' } : {}) },
      })),
    },
    ...buildLinkFaultSteps({ engine, images }, lab, record.links ?? []),
    ...buildCutAndPauseSteps(engine, nodes),
    buildClearMarkerStep(deps, { lab, name }),
  ];
}

/** Builds the step that sets the lab's restore marker, by which `quorate finish` recognises an interrupted restore. */
function buildSetMarkerStep(
  { engine, openChanges }: RestoreDeps,
  snapshot: SnapshotId,
  replacedNodes: readonly FoundNode[],
): StepOf<'work'> {
  const line = engine.traits.commandLines.changeSnapshotRecord('create', getSnapshotMarkerName(snapshot.lab));
  return {
    kind: 'work',
    id: 'begin',
    title: 'Record the start of the restore',
    timeout: 30_000,
    commandLines: [{ on: 'engine', line }],
    run: async () => {
      await openChanges?.store(snapshot.lab, {
        title: formatRestoreSnapshotTitle(snapshot.lab, snapshot.name),
        containers: [],
        retained: replacedNodes.map((node) => ({ id: node.id, since: getNodeChangeTime(node) })),
        rest: { do: 'restore-snapshot' },
      });
      await engine.snapshots.markOperation(snapshot, 'restore');
    },
  };
}

/** Builds the step after which `quorate finish` no longer continues a restore. */
export function buildClearMarkerStep({ engine, openChanges }: RestoreDeps, snapshot: SnapshotId): StepOf<'work'> {
  const line = engine.traits.commandLines.changeSnapshotRecord('remove', getSnapshotMarkerName(snapshot.lab));
  return {
    kind: 'work',
    id: 'end',
    title: 'Record the end of the restore',
    timeout: 30_000,
    commandLines: [{ on: 'engine', line }],
    run: async () => {
      await engine.snapshots.markOperation(snapshot, null);
      await openChanges?.remove(snapshot.lab);
    },
  };
}

/**
 * Builds the step that reapplies the link faults which the lab had when the snapshot was taken. The current faults
 * disappear with the removed nodes.
 */
function buildLinkFaultSteps(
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
      timeout: nodesTimeoutMs,
      commandLines: [],
      run: async ({ signal, note }) => {
        await engine.links.change(lab, () => links, {
          signal,
          ensureImage: () => images.ensure(sidecarImageName, note, signal, engine),
        });
      },
    },
  ];
}

/**
 * Builds the step that disconnects and pauses the nodes that were disconnected or paused when the snapshot was taken.
 */
function buildCutAndPauseSteps(engine: Engine, nodes: readonly SnapshotNodeRecord[]): readonly Step[] {
  const faultedNodes = nodes.filter(({ state, cut: cutNetworks }) => state === 'paused' || cutNetworks.length > 0);
  if (faultedNodes.length === 0) return [];
  // The equivalent commands, for the command history. A disconnect command is only generated for a connected network,
  // so each network is passed as connected.
  const lines = faultedNodes.flatMap(({ spec, state, cut: cutNetworks }) => [
    ...fillNodeCommandTemplates(
      engine.traits.commandLines.nodeActionTemplates,
      'cut',
      spec.name,
      cutNetworks.map((network) => ({ network, address: '', connected: true })),
    ),
    ...(state === 'paused'
      ? fillNodeCommandTemplates(engine.traits.commandLines.nodeActionTemplates, 'pause', spec.name)
      : []),
  ]);
  return [
    {
      kind: 'work',
      id: 'faults',
      title: `Cut or pause ${faultedNodes.map(({ spec }) => spec.node).join(', ')} as before`,
      timeout: 60_000,
      commandLines: lines.map((line) => ({ on: 'engine', line })),
      run: async () => {
        const lab = faultedNodes[0]?.spec.lab;
        const resources = await engine.list(lab);
        const faultInjections = faultedNodes.map(async ({ spec, state, cut: cutNetworks }) => {
          const found = resources.nodes.find(({ node }) => node === spec.node);
          const id = found?.id ?? '';
          // An interrupted restore may have done a part of this.
          for (const network of cutNetworks)
            if (found?.attachedNetworks.some((one) => one.network === network) !== false)
              await engine.nodes.disconnect(id, network);
          if (state === 'paused' && found?.state !== 'paused') await engine.nodes.pause(id);
        });
        await waitForAll(faultInjections);
      },
    },
  ];
}

/**
 * Lists the names of the existing networks that are not those of the snapshot, because the lab was replaced, or
 * destroyed and deployed again. Even with the same subnet, they describe another lab, and may be open.
 */
const listChangedNetworks = (
  savedNetworks: readonly NetworkSpec[],
  existing: LabInventory['nodesAndNetworks']['networks'],
): readonly string[] =>
  existing
    .filter(
      ({ name, subnet, internal }) =>
        isOfEarlierLab(readSavedLabId({ networks: savedNetworks }), readLabId({ networks: existing })) ||
        !savedNetworks.some(
          (one) => one.name === name && one.subnet === subnet && (internal ?? one.internal) === one.internal,
        ),
    )
    .map(({ name }) => name);

/**
 * Checks that the lab's original subnets are free. The restore needs them, because the databases store the addresses of
 * their servers.
 */
async function refuseTakenSubnets(
  engine: Engine,
  savedNetworks: readonly NetworkSpec[],
  { nodesAndNetworks }: LabInventory,
): Promise<void> {
  const leftovers = (await engine.networks.listLeftovers?.(savedNetworks[0]?.lab ?? '')) ?? [];
  // The engine gives a lab its own leftovers back.
  const ownNetworks = [
    ...nodesAndNetworks.networks,
    ...leftovers.filter((one) => savedNetworks.some((saved) => isSameNetwork(one, saved))),
  ];
  const foreignSubnets = (await engine.networks.listSubnets()).filter(
    ({ name }) => !ownNetworks.some((network) => network.name === name),
  );
  for (const { subnet } of savedNetworks) {
    const conflicting = foreignSubnets.find((other) => overlapsAnySubnet(subnet, [other.subnet]));
    if (conflicting === undefined) continue;
    const remedy = leftovers.some(({ name }) => name === conflicting.name)
      ? 'Restart Docker'
      : `Remove ${conflicting.name}`;
    throw new LabError(
      'engine/subnet-taken',
      `The network ${subnet} is used by ${conflicting.name}. Nothing was changed.`,
      {
        fix: `The lab can only be restored with its original addresses. ${remedy}, then restore again.`,
      },
    );
  }
}
