import { LabError } from '../../../../shared/errors.ts';
import { fillNodeCommandTemplates } from '../../../../shared/node-command-templates.ts';
import { formatTakeSnapshotTitle } from '../../../../shared/model/snapshot.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import type { NetworkSpec, NodeSpec } from '../../../engines/specs.ts';
import type { EngineCommandLines } from '../../../engines/traits.ts';
import { readLabId } from '../../../engines/lab-id.ts';
import { labelKeys } from '../../../engines/labels.ts';
import { assertEngineSupports } from '../../../engines/unsupported-features.ts';
import { getRecordVolumeName, getSavedVolumeName } from '../../../engines/snapshot-names.ts';
import { runGuard, fallbackComparer } from '../../recipes/guard/guard.ts';
import { createUnrecordedOperator } from '../../steps/unrecorded-operator.ts';
import type { StepOf } from '../../steps/step.ts';
import { listLinkFaultsOfResources } from '../../../engines/links.ts';
import { getLabelledAddresses } from '../../../engines/nodes/addresses.ts';
import type { RunsDeps } from '../deps.ts';
import { readLab, type LabWithRecipe } from '../read-lab.ts';
import type { RunPlan } from '../run-plan.ts';
import type { SnapshotNodeRecord, SnapshotRecord } from './record.ts';
import { saveNodes } from './save-nodes.ts';
import { captureSettledState } from './settled.ts';
import { thisProcess } from '../../../lib/process-liveness.ts';

/** How long saving all nodes may take. The data of LXD's nodes can contain instances and images. */
export const saveTimeoutMs = 900_000;

/**
 * Plans the run that takes a snapshot. It pauses all nodes of the lab, so that they are saved at the same moment.
 * @throws LabError 'input/invalid' if the lab is only partly deployed | 'engine/refused' if the nodes cannot be paused
 */
export async function planTakeSnapshot(
  deps: RunsDeps,
  labName: string,
  name: string,
  force: boolean,
): Promise<RunPlan> {
  const planSteps = async () => {
    // Observe the lab briefly first, since the state of an OVN chassis is known only a moment after observation starts.
    await deps.labs.inspect(labName, { timeoutMs: 1500, waitsForWarnings: true });
    const labState = await readLab(deps, labName);
    const step = buildTakeSnapshotStep(deps, labState, name);
    if (!force)
      await refuseUnpersistedWrites(deps, labState, `\`quorate snapshot take ${labName} ${name} --force\` in a shell`);
    return [step];
  };
  return {
    kind: 'take-snapshot',
    lab: labName,
    title: formatTakeSnapshotTitle(labName, name),
    snapshot: name,
    steps: await planSteps(),
    replan: planSteps,
    // The terminals stay open, so the number of closed ones is 0.
    closeTerminals: () => 0,
  };
}

/**
 * Refuses a snapshot that would lose writes held only in memory, since a restore starts every server from its files.
 * @throws LabError 'input/invalid' if a primary's files do not contain its writes
 */
export async function refuseUnpersistedWrites(
  { engine }: RunsDeps,
  lab: LabWithRecipe,
  howToForce: string,
): Promise<void> {
  // A restore starts every node, so the guard is asked as if each node were being started. It only gets the recipe's
  // check `explainEmptyStart`, which says why a server would start without its data. The recipe's other checks would
  // write to the lab that is about to be saved, so `fallbackComparer`, which runs nothing, stands in for them.
  const explainEmptyStart = lab.recipe.createComparer?.(lab).explainEmptyStart;
  if (explainEmptyStart === undefined) return;
  await runGuard(createUnrecordedOperator(engine, lab.resources), {
    changes: (lab.view?.databases ?? []).flatMap((database) =>
      database.replicas.map(({ node }) => ({ kind: 'start', database, node }) as const),
    ),
    comparer: { ...fallbackComparer, explainEmptyStart },
    consent: { force: false, howToForce },
    advice: 'A snapshot only holds files, so store the writes on disk first.',
  });
}

/**
 * Checks that a snapshot of the lab can be taken.
 * @throws LabError 'input/invalid' if the lab is only partly deployed | 'engine/refused' if its nodes cannot be paused
 */
export function assertCanTakeSnapshot(
  engine: Pick<Engine, 'traits'>,
  labName: string,
  nodes: readonly FoundNode[],
): void {
  const unstartedNames = nodes.filter(({ state }) => state === 'created').map(({ node }) => node);
  if (nodes.length === 0 || unstartedNames.length > 0) {
    const why = nodes.length === 0 ? 'it has no nodes' : `${unstartedNames.join(', ')} never started`;
    throw new LabError('input/invalid', `${labName} is only partly deployed: ${why}.`, {
      field: 'lab',
      fix: `Finish it first: \`quorate finish ${labName}\``,
    });
  }
  if (nodes.some(({ state }) => state === 'running')) assertEngineSupports(engine, ['pause']);
}

/**
 * Builds the step that takes a snapshot: it stores the snapshot's record, and saves all nodes. Meanwhile, a marker
 * shows that the snapshot is unfinished.
 * @param proof set if a proof takes the snapshot; identifies the proof's process
 * @throws LabError as {@link assertCanTakeSnapshot}
 */
export function buildTakeSnapshotStep(
  { engine }: RunsDeps,
  lab: LabWithRecipe,
  name: string,
  proof?: SnapshotRecord['proof'],
): StepOf<'work'> {
  const { nodes } = lab.resources;
  assertCanTakeSnapshot(engine, lab.request.name, nodes);
  const snapshot = { lab: lab.request.name, name };
  const hasRunningNodes = nodes.some(({ state }) => state === 'running');
  return {
    kind: 'work',
    id: 'save',
    title: nodes.length === 1 ? 'Save the node' : `Pause and save ${nodes.length} nodes`,
    timeout: saveTimeoutMs,
    commandLines: listSnapshotCommands(lab, name, engine.traits.commandLines).map((line) => ({ on: 'engine', line })),
    run: async ({ signal, note }) => {
      await engine.snapshots.begin(
        snapshot,
        JSON.stringify({ ...buildSnapshotRecord(lab, Date.now()), taker: thisProcess(), proof }),
      );
      await engine.snapshots.markOperation(snapshot, 'take');
      const { pausedMs, stagingFailures } = await saveNodes(engine, nodes, snapshot, signal);
      // Remove the marker, since the snapshot is complete.
      await engine.snapshots.markOperation(snapshot, null);
      const pauseText = `paused for ${(pausedMs / 1000).toFixed(1)} s`;
      const [failure] = stagingFailures;
      if (hasRunningNodes) note(failure === undefined ? pauseText : `${pauseText} for a full save, because ${failure}`);
    },
    undo: async () => {
      await engine.snapshots.markOperation(snapshot, null);
      await engine.snapshots.remove(snapshot);
    },
  };
}

/** Lists the commands that a user would type to take the same snapshot. */
export function listSnapshotCommands(
  { resources, request, image }: LabWithRecipe,
  name: string,
  commandLines: EngineCommandLines,
): readonly string[] {
  const snapshot = { lab: request.name, name };
  const { nodes } = resources;
  const runningNames = nodes.filter(({ state }) => state === 'running').map((node) => node.name);
  const listCommandsForRunningNodes = (verb: 'pause' | 'resume') =>
    runningNames.length === 0
      ? []
      : fillNodeCommandTemplates(commandLines.nodeActionTemplates, verb, runningNames.join(' '));
  return [
    commandLines.changeSnapshotRecord('create', getRecordVolumeName(snapshot)),
    ...listCommandsForRunningNodes('pause'),
    ...nodes.flatMap((node) => [
      ...listVolumes(node).map((volume) =>
        commandLines.copyVolume(volume, getSavedVolumeName(volume, snapshot), image),
      ),
      commandLines.saveDisk(node, snapshot),
    ]),
    ...listCommandsForRunningNodes('resume'),
  ];
}

/** Lists the names of a node's volumes, which one of its labels holds as a JSON array. */
const listVolumes = ({ labels }: FoundNode): readonly string[] =>
  JSON.parse(labels[labelKeys.volumes] ?? '[]') as string[];

/**
 * Builds the record that is stored with a snapshot of all nodes. The record has everything that a restore needs apart
 * from the disks: the specifications of the nodes and networks, the faults, and what was working.
 */
export function buildSnapshotRecord(lab: LabWithRecipe, takenAt: number): SnapshotRecord {
  const { request, resources, view } = lab;
  const { specsByNode, networks } = deriveSpecs(lab);
  const nodes = resources.nodes.map((node) => {
    const spec = specsByNode.get(node.node);
    if (spec === undefined) throw new LabError('internal', `The plan of ${request.name} does not know ${node.node}.`);
    return buildNodeRecord(node, spec);
  });
  // Without a view, nothing is known to work: no database with a leader, no responding server and no member.
  const workingParts = view === null ? { leading: [], answering: {}, members: {} } : captureSettledState(view);
  const permanentLinkFaults = listLinkFaultsOfResources(resources).filter(({ until }) => until === undefined);
  return {
    version: 1,
    takenAt,
    request,
    networks,
    nodes,
    settled: workingParts,
    ...(permanentLinkFaults.length === 0 ? {} : { links: permanentLinkFaults }),
  };
}

/**
 * Returns the specifications from which a restore creates the nodes and networks. They are taken from a deploy plan
 * that is never run. To make that plan create every node, it is told that none was ever started.
 */
function deriveSpecs({ recipe, ...lab }: LabWithRecipe): {
  readonly specsByNode: ReadonlyMap<string, NodeSpec>;
  readonly networks: readonly NetworkSpec[];
} {
  const { resources } = lab;
  const unstartedNodes = resources.nodes.map((node) => ({ ...node, state: 'created' as const }));
  const plan = recipe.planDeploy({ ...lab, image: '', resources: { ...resources, nodes: unstartedNodes }, view: null });
  // The networks keep the labels that say which user owns the lab, because that user need not approve the lab's recipe
  // folder, even after the lab was destroyed.
  const ownerKeys: readonly string[] = [labelKeys.owner, labelKeys.ownerId];
  const ownerLabels = Object.fromEntries(
    resources.networks.flatMap(({ labels }) => Object.entries(labels)).filter(([key]) => ownerKeys.includes(key)),
  );
  const labId = readLabId(resources);
  const labLabels = { ...ownerLabels, ...(labId !== null && { [labelKeys.labId]: labId }) };
  const withLabLabels = (network: NetworkSpec) => ({ ...network, labels: { ...network.labels, ...labLabels } });
  const specsByNode = new Map<string, NodeSpec>();
  const networks: NetworkSpec[] = [];
  for (const step of plan) {
    if (step.kind === 'nodes') for (const spec of step.nodes) specsByNode.set(spec.node, spec);
    if (step.kind === 'networks') networks.push(...step.networks.map(withLabLabels));
  }
  return { specsByNode, networks };
}

/** Builds the record of one node: its specification with its current labels, its state, and its cut networks. */
function buildNodeRecord(node: FoundNode, spec: NodeSpec): SnapshotNodeRecord {
  // Drop `staysStopped`, which marks a node that an earlier restore did not start. The next restore decides that by
  // `state`.
  const labels = Object.fromEntries(Object.entries(node.labels).filter(([key]) => key !== labelKeys.staysStopped));
  return {
    spec: { ...spec, labels },
    state: node.state === 'running' || node.state === 'paused' ? node.state : 'stopped',
    // The networks that the node's labels list, but to which it is not attached now.
    cut: [...getLabelledAddresses(node).keys()].filter(
      (network) => !node.attachedNetworks.some((attached) => attached.network === network),
    ),
  };
}
