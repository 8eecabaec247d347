import type { LabView } from '../../../shared/model/lab.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import type { Step, StepOf } from '../../core/steps/step.ts';
import { commandsStep, nodeCommand } from '../../core/recipes/commands.ts';
import { imageAndNetworkSteps, nodesStep, listNodesToDeploy } from '../../core/recipes/lab-objects.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import { withoutEmptySteps } from '../postgres/deploy.ts';
import {
  requirePostgresDatabase,
  getNodeHostAddress,
  getPostgresNodeAddresses,
  requirePrimaryNode,
  locateServer,
} from '../postgres/server-state.ts';
import {
  allowHostsCommands,
  copyDatabaseIniCommands,
  installOpenatticCommand,
  setListenAddressCommands,
  readOpenatticPasswordCommand,
  restartPostgresCommand,
  pointHostToDatabaseCommand,
  writeDatabaseIniCommand,
  databaseIniFile,
} from './commands.ts';
import { getOpenatticHostName, openatticNodeKind, listRegisteredHosts } from './hosts.ts';
import { type PostgresServer, postgresConfigFolder } from '../postgres/commands.ts';
import { shouldFormCluster, hasJoined, shellProbe } from '../../core/recipes/by-hand.ts';
import { bootstrapOf, guided, joinOf } from '../../core/steps/guide.ts';

/**
 * Plans the deployment of an openATTIC lab, whose nodes share one PostgreSQL database. openATTIC calls a node a host.
 * For an incomplete lab, only the missing steps are planned. After the nodes are created, the plan follows openATTIC's
 * guide "Installing a multi-node system":
 * 1. Install the first host, which gets the database.
 * 2. Give the other hosts the settings of that database.
 * 3. Let the database accept the other hosts.
 * 4. Install the other hosts, which registers them in the database.
 */
export function planOpenatticDeployment(lab: LabContext): readonly Step[] {
  const { request, subnets, image, view } = lab;
  const nodes = listNodesToDeploy(lab);
  const [firstNode = ''] = nodes;
  const nodeKind = openatticNodeKind(image);
  const infrastructureSteps = [
    ...imageAndNetworkSteps(request, subnets, 'openattic', nodeKind),
    nodesStep(
      request,
      nodes.map((node) => getPostgresNodeAddresses(lab, node)),
      nodeKind,
      firstNode,
    ),
  ];
  if (!shouldFormCluster(request)) return infrastructureSteps;
  const registeredNodes = listRegisteredHosts(view);
  const isNewLab = registeredNodes.length === 0;
  const unregisteredNodes = nodes.filter((node) => !registeredNodes.includes(node));
  const primary = isNewLab ? firstNode : requirePrimaryNode(requirePostgresDatabase(lab));
  const joiningNodes = unregisteredNodes.filter((node) => node !== primary);
  const guide = {
    ...bootstrapOf(primary, 'install'),
    title: `Install the first host`,
    explanation: `Creates the database on ${primary}, and registers the host in it.`,
  };
  const firstHostChains = isNewLab ? [guided(guide, [installOpenatticCommand(primary)])] : [];
  return [
    ...infrastructureSteps,
    ...withoutEmptySteps(
      commandsStep('first', `Step 1: set up ${getOpenatticHostName(primary)}`, firstHostChains, {
        runsAsEachNodeStarts: true,
        timeout: 120_000,
      }),
    ),
    ...joinHostsSteps(lab, primary, joiningNodes),
    openatticHealthStep(nodes),
  ];
}

/** Returns steps 2 to 4 of the guide, which connect further hosts to the database on `primary`. */
export function joinHostsSteps(lab: LabContext, primary: string, joiningNodes: readonly string[]): readonly Step[] {
  if (joiningNodes.length === 0) return [];
  const joiningHostNames = formatList(joiningNodes.map(getOpenatticHostName));
  const joiningAddresses = joiningNodes.map((node) => getNodeHostAddress(lab, node));
  const primaryAddress = getNodeHostAddress(lab, primary);
  const pointGuide = (node: string) => ({
    ...joinOf(node, 'point'),
    result: 'Point the other hosts to the database',
    title: `Point ${node} to the database`,
    explanation: `Gives ${node} the host and the password of the database on ${primary}.`,
    probe: nodeCommand(
      node,
      'grep',
      '-qE',
      `^host *= *(${getOpenatticHostName(primary)}|${primary}|${primaryAddress})`,
      databaseIniFile,
    ),
  });
  const allowGuide = {
    id: 'allow',
    result: 'Open the database',
    subject: joiningNodes[0] ?? primary,
    title: 'Let the other hosts connect',
    explanation: `PostgreSQL listens on the address of ${primary} after its restart, and pg_hba.conf admits the other hosts.`,
    probe: shellProbe(
      primary,
      [
        `pg_isready -h ${primaryAddress}`,
        ...joiningAddresses.map(
          (address) => `grep -qE '^host.*(${address}/|samenet|\\.0/(24|16))' ${postgresConfigFolder}/pg_hba.conf`,
        ),
      ].join(' && '),
    ),
    isDone: (view: LabView) => joiningNodes.every((node) => hasJoined(view, node)),
  };
  const installGuide = (node: string) => ({
    ...joinOf(node, 'install'),
    title: `Install ${node}`,
    explanation: `${node} finds the shared database, and registers itself there.`,
  });
  return [
    ...(lab.view === null
      ? [
          commandsStep('password', `Step 2: read the password on ${getOpenatticHostName(primary)}`, [
            [readOpenatticPasswordCommand(primary)],
          ]),
          commandsStep(
            'remote',
            `Step 2: configure the database on ${joiningHostNames}`,
            joiningNodes.map((node) =>
              guided(pointGuide(node), [writeDatabaseIniCommand(node, locateServer(lab, primary))]),
            ),
          ),
        ]
      : [
          commandsStep('remote', `Step 2: configure the database on ${joiningHostNames}`, [
            copyDatabaseIniCommands(joiningNodes, locateServer(lab, primary)).flatMap((command) =>
              command.node === primary ? [command] : guided(pointGuide(command.node), [command]),
            ),
          ]),
        ]),
    commandsStep('database', `Step 3: let ${joiningHostNames} use the database on ${getOpenatticHostName(primary)}`, [
      guided(allowGuide, [
        ...setListenAddressCommands(primary, primaryAddress),
        ...allowHostsCommands(primary, joiningAddresses),
        restartPostgresCommand(primary),
      ]),
    ]),
    commandsStep(
      'others',
      `Step 4: set up ${joiningHostNames}`,
      joiningNodes.map((node) => guided(installGuide(node), [installOpenatticCommand(node)])),
    ),
  ];
}

/** Returns the step that waits until all these hosts are registered and use the database. */
export function openatticHealthStep(nodes: readonly string[]): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'health',
    title: 'Wait until every host uses the database',
    timeout: 60_000,
    unmet: (view) => describeMissingHost(view, nodes),
    exportedCommands: nodes.map((node) => nodeCommand(node, 'oaconfig', 'status')),
  };
}

/** Describes the first of these hosts that is not registered or not online, or returns null if all are. */
function describeMissingHost({ members }: LabView, nodes: readonly string[]): string | null {
  for (const node of nodes) {
    const member = members.find(({ name }) => name === node);
    if (member === undefined) return `${node} is not registered yet`;
    if (!member.answers || member.status !== 'online') return `${node}: ${member.status ?? 'no response'}`;
  }
  return null;
}

/** Returns the step that points these hosts to the database on the node `primary`. */
export const pointHostsStep = (nodes: readonly string[], primary: PostgresServer): Step =>
  commandsStep(
    'point',
    `Let every host use the database on ${getOpenatticHostName(primary.node)}`,
    nodes.map((node) => [pointHostToDatabaseCommand(node, primary)]),
  );
