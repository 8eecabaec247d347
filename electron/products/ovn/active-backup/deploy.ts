import { LabError } from '../../../../shared/errors.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import { imageAndNetworkSteps, nodesStep, requestedNodes, type NodeKind } from '../../../core/recipes/lab-objects.ts';
import type { Lab, LabNow } from '../../../core/recipes/lab.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { replicaOn } from '../../../core/recipes/promote-by-hand.ts';
import {
  databases,
  keepFile,
  saveOptions,
  logicalSwitch,
  networks,
  northdOptions,
  serverOptions,
  startNorthd,
  startServers,
  type OvnDatabase,
  type Server,
  type Sources,
} from './commands.ts';
import { healthStep } from './health-step.ts';
import { activeNodes, databaseIn, places as placesOf } from './server-state.ts';

/** Declares the container of an active-backup node, which needs no privileges. */
export const nodeKind = (image: string): NodeKind => ({ image, networks, needs: [], pids: 256 });

/** The active node of each database. */
export type Active = Readonly<Record<'nb' | 'sb', Server>>;

/**
 * Plans the deploy of an active-backup lab, or the completion of an interrupted one. Nodes whose servers respond are
 * not changed.
 */
export function deploySteps(lab: Lab): readonly Step[] {
  const { request, subnets, image } = lab;
  const labNodes = placesOf(requestedNodes(request, lab.found), subnets);
  const active = chooseActiveNodes(labNodes, lab);
  const unstartedNodes = labNodes.filter((labNode) => needsServerStart(labNode, lab));
  const hasNorthd = isNorthdRunning(lab, active.nb);
  const chains = unstartedNodes.map((labNode) => [
    ...backUpStoppedServers(labNode, active, lab),
    ...formChain(labNode, active),
    ...(labNode === active.nb ? northdChain(active, labNodes, request.settings['demo'] === true) : []),
    ...(isSource(labNode, active) ? [keep(labNode, active)] : []),
  ]);
  const northdOnlyChains =
    unstartedNodes.includes(active.nb) || hasNorthd ? [] : [northdChain(active, labNodes, false)];
  return [
    ...imageAndNetworkSteps(request, subnets, 'ovn-active-backup', nodeKind(image)),
    nodesStep(request, labNodes, nodeKind(image), active.nb.node),
    commandsStep(
      'form',
      `Start the servers with ${active.nb.node} as the active one`,
      [...chains, ...northdOnlyChains],
      {
        asNodesStart: true,
      },
    ),
    healthStep(labNodes),
  ];
}

/**
 * Returns the commands that start one node's servers in their roles and save these roles for the node's next start. A
 * backup first waits for its source. For a node that is active for both databases, the caller saves the options later,
 * once northd runs.
 */
export function formChain(labNode: Server, active: Active): readonly NodeCommand[] {
  const sources = getSources(labNode, active);
  const waits = databases.flatMap(({ id, port }) => {
    const source = sources[id];
    return source === null ? [] : [on(labNode.node, 'await-server', source.address.mgmt, String(port))];
  });
  const start = startServers(labNode.node, sources);
  // A backup saves its options and then waits for its source. If it connected too early, it would only retry a second
  // later.
  return waits.length === 0 ? [start] : [keep(labNode, active), ...waits.slice(-1), start];
}

/**
 * Returns the commands that back up the files of a node's stopped servers. Such a server may have been active, and
 * discards its rows when it starts as a backup.
 */
function backUpStoppedServers(labNode: Server, active: Active, { view }: LabNow): readonly NodeCommand[] {
  return databases
    .filter(
      (database) =>
        active[database.id] !== labNode && replicaOn(databaseIn(view, database), labNode.node)?.kind === 'stopped',
    )
    .map((database) => keepFile(labNode.node, database));
}

/** Whether both servers of the node are active. */
const isSource = (labNode: Server, active: Active) =>
  Object.values(getSources(labNode, active)).every((one) => one === null);

/** Returns the node from which each server of this node replicates. */
function getSources(labNode: Server, active: Active): Sources {
  const source = ({ id }: OvnDatabase) => (active[id].node === labNode.node ? null : active[id]);
  const [nb, sb] = databases.map(source);
  return { nb: nb ?? null, sb: sb ?? null };
}

/**
 * Builds the command that saves a node's `ovn-ctl` options for its next start. They include northd's on the node with
 * the active Northbound.
 */
export function keep(labNode: Server, active: Active): NodeCommand {
  const northd = labNode.node === active.nb.node ? northdOptions(active.nb, active.sb) : [];
  return saveOptions(labNode.node, [...serverOptions(getSources(labNode, active)), ...northd]);
}

function northdChain(active: Active, labNodes: readonly Server[], demo: boolean): readonly NodeCommand[] {
  const { node } = active.nb;
  return [startNorthd(node, active.nb, active.sb), ...(demo ? [logicalSwitch(node, labNodes)] : [])];
}

/**
 * Chooses the active node of each database: the one that is active, else the only stopped server that has the rows,
 * else the first node.
 * @throws LabError 'input/invalid' if the user must first decide which rows to keep: in a split brain, or if several
 *   servers are stopped
 */
function chooseActiveNodes(labNodes: readonly Server[], { view }: LabNow): Active {
  const [first] = labNodes;
  if (first === undefined) throw new LabError('internal', 'The lab has no nodes.');
  const chooseActiveNode = (database: OvnDatabase) => {
    const [node, other] = activeNodes(view, database);
    if (other !== undefined) {
      throw new LabError('input/invalid', `${database.short} is split.`, {
        field: 'lab',
        fix: 'Repair the split first.',
      });
    }
    const replicas = labNodes.flatMap((labNode) => replicaOn(databaseIn(view, database), labNode.node) ?? []);
    const withRows = replicas.filter(({ kind }) => kind === 'stopped' || kind === 'standby');
    const stopped = withRows.filter(({ kind }) => kind === 'stopped').map((one) => one.node);
    const [stoppedNode, secondStoppedNode] = stopped;
    // Without an active server, the choice is only safe if one server is stopped and all backups replicate from it. Any
    // other choice would empty the server that has the rows, by making it a backup.
    const isUnambiguous =
      secondStoppedNode === undefined &&
      withRows.every((one) => (one.kind === 'stopped' ? one.node : one.sync?.node) === stoppedNode);
    if (node === undefined && withRows.length > 0 && !(stoppedNode !== undefined && isUnambiguous)) {
      const where = stopped.length === 0 ? '' : `: stopped on ${listed(stopped)}`;
      throw new LabError('input/invalid', `${database.short} has no active copy${where}.`, {
        field: 'lab',
        fix: 'Start or promote the servers of the node whose rows you want to keep, then finish the lab.',
      });
    }
    return labNodes.find((labNode) => labNode.node === (node ?? stoppedNode)) ?? first;
  };
  const [nb = first, sb = first] = databases.map(chooseActiveNode);
  return { nb, sb };
}

/**
 * Whether the servers of a node must still be started.
 * @throws LabError 'source/silent' if a server may be running but does not respond, because it must not be set up again
 */
function needsServerStart({ node }: Server, { found, view }: LabNow): boolean {
  const ran = found.nodes.some((one) => one.node === node && one.state !== 'created');
  if (!ran || view === null) return true;
  return databases.some((database) => {
    const replica = replicaOn(databaseIn(view, database), node);
    if (replica?.kind === 'none' || replica?.kind === 'stopped') return true;
    if (replica?.answers === true) return false;
    throw new LabError('source/silent', `It is unknown whether the servers of ${node} run.`, {
      fix: `Restart ${node}, then finish the lab.`,
    });
  });
}

function isNorthdRunning({ view }: LabNow, { node }: Server): boolean {
  return view?.nodes.some(({ name, services }) => name === node && services.includes('northd')) === true;
}
