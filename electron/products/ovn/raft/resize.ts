import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import { nodesStep, placeOf, viewOf } from '../../../core/recipes/lab-objects.ts';
import { ovnNode, type OvnPlace, type OvnSubnets, type OvnLab } from '../info.ts';
import { refuseQuorumLoss, serversOn } from '../../../core/recipes/database-health.ts';
import { endChassisStep } from '../end-chassis.ts';
import { hasNoLeader, missingRemoval } from '../health.ts';
import type { LabNow } from '../../../core/recipes/lab.ts';
import { joinedPacketStep } from '../packet.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import {
  clientSocket,
  controlSocket,
  databases,
  raftAddress,
  remoteSettings,
  services,
  type OvnDatabase,
  type Transport,
} from './commands.ts';
import { logicalPorts, portOf } from '../workloads/demo-ports.ts';
import { formChain, healthStep, readSettings } from './deploy.ts';
import { hasServers, serversAmong } from './servers.ts';
import { authority, certificateSteps } from './tls.ts';
import type { Leaving } from '../../../core/recipes/lab.ts';
import { isPutOut } from '../../../core/recipes/removal.ts';
import { chassisOptionsStep } from '../chassis-options.ts';
import { majorityOf } from '../../../../shared/verdict/votes.ts';

/** Plans the addition of a node to an `ovn-raft` lab: it joins both databases, and all other nodes get its address. */
export function addSteps(lab: OvnLab & { readonly node: string }): readonly Step[] {
  const { request, subnets, image, node } = lab;
  const { transport, demo } = readSettings(request);
  const view = viewOf(lab);
  const labNode = placeOf(node, subnets);
  const others = listRunningNodes(lab, subnets).filter((other) => other.node !== node);
  const existingServers = listServerNodes(lab, subnets).filter((other) => other.node !== node);
  const isServer = hasServers(request, node);
  const allServers = isServer ? [...existingServers, labNode] : existingServers;
  // The other nodes only need the new node's address if it has servers.
  const toUpdate = isServer ? others : [];
  const peer = (others.find((other) => other.node === findLeader(view, 'nb')) ?? requireFirst(others)).node;
  const hasRunBefore = lab.found.nodes.some((found) => found.node === node && found.state !== 'created');
  // A rollback stops the new servers so that they cannot join late, unless the others could not commit their removal
  // without their votes.
  const needsItsVote = view.databases.map(quorumOf).some(({ voting, members }) => {
    const count = (nodes: readonly string[]) => nodes.filter((one) => one !== node).length;
    return count(voting) < majorityOf(count(members) + 1);
  });
  return [
    nodesStep(request, [labNode], ovnNode(request, image)),
    ...(transport === 'ssl' ? certificateSteps([labNode], false) : []),
    commandsStep(
      `join:${node}`,
      `Join ${node}`,
      [
        formChain(request, labNode, allServers, view, hasRunBefore),
        ...toUpdate.map((other) => updateAddresses(other, allServers, transport)),
      ],
      {
        timeout: 30_000,
        undo: [
          on(node, 'sv', 'down', ...services.clients, ...(needsItsVote ? [] : services.servers)),
          ...(isServer ? databases : []).flatMap((database) =>
            kick(peer, database, [raftAddress(database, labNode, transport)]),
          ),
          ...toUpdate.map((other) => setRemotes(other, existingServers, transport)),
          ...forget(peer, node, demo),
        ],
      },
    ),
    ...(demo
      ? [
          commandsStep(
            `demo:${node}`,
            `Connect the workload port of ${node}`,
            [[on(peer, 'ovn-nbctl', '--timeout=20', ...logicalPorts([labNode]))]],
            { timeout: 30_000, busy: hasNoLeader },
          ),
        ]
      : []),
    chassisOptionsStep(lab, node),
    healthStep(request, [labNode]),
    joinedPacketStep(labNode, placeOf(peer, subnets)),
  ];
}

/**
 * Plans the removal of a node. A running node leaves with `cluster/leave`. If it does not run, or with `force`, another
 * node removes it with `cluster/kick`.
 * @throws LabError 'input/invalid' if a database would lose its quorum
 */
export function removeSteps(lab: OvnLab & Leaving): readonly Step[] {
  const { request, subnets, node } = lab;
  const force = isPutOut(lab);
  const { transport, demo } = readSettings(request);
  const view = viewOf(lab);
  refuseQuorumLoss(view, node, ['nb', 'sb']);
  if (transport === 'ssl' && node === authority) {
    throw new LabError('input/invalid', `${node} has the certificate authority of this lab.`, {
      field: 'node',
      fix: 'Remove another node.',
    });
  }
  const labNodes = listRunningNodes(lab, subnets);
  const others = labNodes.filter((other) => other.node !== node);
  const remainingServers = listServerNodes(lab, subnets).filter((other) => other.node !== node);
  const graceful = !force && labNodes.some((other) => other.node === node);
  const peer = others.find((other) => other.node === findLeader(view, 'nb'))?.node ?? requireFirst(others).node;
  const removeStep: Step = {
    kind: 'remove-nodes',
    id: `remove:${node}`,
    title: `Remove ${node}`,
    timeout: 60_000,
    nodes: [node],
  };
  if (!hasServers(request, node)) {
    // ovn-controller is stopped first, because it would create the chassis again.
    const stop = labNodes.some((other) => other.node === node) ? [on(node, 'sv', 'stop', 'ovn-controller')] : [];
    return [
      commandsStep(`forget:${node}`, `Delete the chassis of ${node}`, [[...stop, ...forget(peer, node, demo)]], {
        busy: hasNoLeader,
      }),
      removeStep,
      removedStep(serversAmong(request, others), node),
    ];
  }
  return [
    graceful ? leaveStep(peer, node, view) : kickStep(peer, node, view),
    ...(force && labNodes.some((other) => other.node === node) ? [endChassisStep(node)] : []),
    commandsStep(
      `forget:${node}`,
      `Remove ${node} from the settings of the others`,
      [
        ...others
          .filter((other) => other.node !== peer)
          .map((other) => updateAddresses(other, remainingServers, transport)),
        [...updateAddresses(placeOf(peer, subnets), remainingServers, transport), ...forget(peer, node, demo)],
      ],
      { timeout: 30_000, busy: hasNoLeader },
    ),
    removeStep,
    removedStep(serversAmong(request, others), node),
  ];
}

/**
 * A step in which a node leaves both databases. If it has replaced an earlier server, that one may still be listed, and
 * is kicked.
 */
function leaveStep(peer: string, node: string, view: LabView): Step {
  const joinedDatabases = databases.filter((database) => {
    const [listedServers, replacedServers] = [
      listServerIds(view, database, node, 'all'),
      listServerIds(view, database, node, 'old'),
    ];
    return listedServers.length > replacedServers.length;
  });
  return commandsStep(
    `leave:${node}`,
    `${node} leaves both databases`,
    [
      [
        on(node, 'sv', 'down', ...services.clients),
        ...databases.flatMap((database) => kick(peer, database, listServerIds(view, database, node, 'old'))),
        ...joinedDatabases.map((database) =>
          on(node, 'ovs-appctl', '-t', controlSocket(database), 'cluster/leave', database.name),
        ),
        ...joinedDatabases.map((database) =>
          on(node, 'ovsdb-client', '--timeout=20', 'wait', clientSocket(database), database.name, 'removed'),
        ),
      ],
    ],
    { timeout: 30_000 },
  );
}

function kickStep(peer: string, node: string, view: LabView): Step {
  return commandsStep(
    `kick:${node}`,
    `Remove ${node} from both databases`,
    [databases.flatMap((database) => kick(peer, database, listServerIds(view, database, node, 'all')))],
    { timeout: 30_000 },
  );
}

function listServerIds(view: LabView, { id }: OvnDatabase, node: string, selection: 'all' | 'old'): readonly string[] {
  const database = view.databases.find((one) => one.id === id);
  return database === undefined ? [] : serversOn(database, node, selection);
}

/**
 * Builds the commands that kick servers from a database. They work on any member: a follower forwards the request to
 * the leader.
 * @param servers server ids, or addresses if each belongs to only one server
 */
function kick(peer: string, database: OvnDatabase, servers: readonly string[]): readonly NodeCommand[] {
  return servers.map((server) =>
    on(peer, 'ovs-appctl', '-t', controlSocket(database), 'cluster/kick', database.name, server),
  );
}

/**
 * Builds the commands that set the addresses of all servers on a node, and restart its ovn-northd, which only reads
 * them when it starts.
 */
function updateAddresses(
  labNode: OvnPlace,
  servers: readonly OvnPlace[],
  transport: Transport,
): readonly NodeCommand[] {
  return [setRemotes(labNode, servers, transport), on(labNode.node, 'sv', 'term', 'ovn-northd')];
}

export function setRemotes(labNode: OvnPlace, servers: readonly OvnPlace[], transport: Transport): NodeCommand {
  return on(labNode.node, 'ovs-vsctl', 'set', 'open_vswitch', '.', ...remoteSettings(servers, transport));
}

/** Builds the commands that delete a node's chassis and, with `demo`, its workload port. They run on `peer`. */
export function forget(peer: string, node: string, demo: boolean): readonly NodeCommand[] {
  return [
    on(peer, 'ovn-sbctl', '--timeout=20', '--if-exists', 'chassis-del', node),
    ...(demo ? [on(peer, 'ovn-nbctl', '--timeout=20', '--if-exists', 'lsp-del', portOf(node))] : []),
  ];
}

function removedStep(others: readonly OvnPlace[], node: string): Step {
  const names = others.map((other) => other.node);
  return {
    kind: 'wait',
    id: `without:${node}`,
    title: `Wait until no database lists ${node}`,
    timeout: 30_000,
    unmet: (view) => missingRemoval(view, node),
    script: names.flatMap((name) =>
      databases.map((database) =>
        on(name, 'ovsdb-client', '--timeout=30', 'wait', clientSocket(database), database.name, 'connected'),
      ),
    ),
  };
}

function listRunningNodes(lab: LabNow, subnets: OvnSubnets): readonly OvnPlace[] {
  return lab.found.nodes.filter(({ state }) => state === 'running').map(({ node }) => placeOf(node, subnets));
}

/** Lists the nodes that may have a server, including stopped ones, which return with the same address. */
function listServerNodes(lab: OvnLab, subnets: OvnSubnets): readonly OvnPlace[] {
  return lab.found.nodes
    .filter(({ node, state }) => state !== 'created' && hasServers(lab.request, node))
    .map(({ node }) => placeOf(node, subnets));
}

function findLeader(view: LabView, id: string): string | null {
  const database = view.databases.find((one) => one.id === id);
  return database === undefined ? null : quorumOf(database).leader;
}

function requireFirst(labNodes: readonly OvnPlace[]): OvnPlace {
  const [first] = labNodes;
  if (first === undefined) throw new LabError('node/not-running', 'No other node is running.');
  return first;
}
