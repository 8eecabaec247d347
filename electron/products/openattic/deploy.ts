import type { LabView } from '../../../shared/model/lab.ts';
import { listed } from '../../../shared/text/sentences.ts';
import type { Step, StepOf } from '../../core/steps/step.ts';
import { commandsStep, on } from '../../core/recipes/commands.ts';
import { imageAndNetworkSteps, nodesStep, requestedNodes } from '../../core/recipes/lab-objects.ts';
import type { Lab } from '../../core/recipes/lab.ts';
import { forms, steps } from '../postgres/deploy.ts';
import { databaseOf, hostOf, placeAt, primaryOf } from '../postgres/server-state.ts';
import {
  allowHosts,
  install,
  listenOn,
  readPassword,
  restartPostgres,
  useDatabaseOn,
  writeDatabaseIni,
} from './commands.ts';
import { hostNameOf, nodeKind, registered } from './hosts.ts';

/**
 * Plans the deployment of an openATTIC lab in the four steps of its guide "Installing a multi-node system". For an
 * incomplete lab, it only plans the steps that are still needed.
 */
export function deploySteps(lab: Lab): readonly Step[] {
  const { request, subnets, image, found, view } = lab;
  const nodes = requestedNodes(request, found);
  const [first = ''] = nodes;
  const kind = nodeKind(image);
  const infrastructureSteps = [
    ...imageAndNetworkSteps(request, subnets, 'openattic', kind),
    nodesStep(
      request,
      nodes.map((node) => placeAt(lab, node)),
      kind,
      first,
    ),
  ];
  if (!forms(request)) return infrastructureSteps;
  const registeredHosts = registered(view);
  const isNew = registeredHosts.length === 0;
  const unregistered = nodes.filter((node) => !registeredHosts.includes(node));
  const primary = isNew ? first : primaryOf(databaseOf(lab));
  return [
    ...infrastructureSteps,
    ...steps(
      commandsStep('first', `Step 1: set up ${hostNameOf(primary)}`, isNew ? [[install(primary)]] : [], {
        asNodesStart: true,
        timeout: 120_000,
      }),
    ),
    ...joinSteps(
      lab,
      primary,
      unregistered.filter((node) => node !== primary),
    ),
    healthStep(nodes),
  ];
}

/** Returns steps 2 to 4 of the guide, which connect further hosts to the database on `primary`. */
export function joinSteps(lab: Lab, primary: string, joiningNodes: readonly string[]): readonly Step[] {
  if (joiningNodes.length === 0) return [];
  const names = listed(joiningNodes.map(hostNameOf));
  const addresses = joiningNodes.map((node) => hostOf(lab, node));
  return [
    commandsStep('password', `Step 2: read the password on ${hostNameOf(primary)}`, [[readPassword(primary)]]),
    commandsStep(
      'remote',
      `Step 2: configure the database on ${names}`,
      joiningNodes.map((node) => [writeDatabaseIni(node, hostNameOf(primary))]),
    ),
    commandsStep('database', `Step 3: let ${names} use the database on ${hostNameOf(primary)}`, [
      [...listenOn(primary, hostOf(lab, primary)), ...allowHosts(primary, addresses), restartPostgres(primary)],
    ]),
    commandsStep(
      'others',
      `Step 4: set up ${names}`,
      joiningNodes.map((node) => [install(node)]),
    ),
  ];
}

/** Returns the step that waits until all these hosts are registered and use the database. */
export function healthStep(nodes: readonly string[]): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'health',
    title: 'Wait until every host uses the database',
    timeout: 60_000,
    unmet: (view) => missingHosts(view, nodes),
    script: nodes.map((node) => on(node, 'oaconfig', 'status')),
  };
}

function missingHosts({ members }: LabView, nodes: readonly string[]): string | null {
  for (const node of nodes) {
    const member = members.find(({ name }) => name === node);
    if (member === undefined) return `${node} is not registered yet`;
    if (!member.answers || member.status !== 'online') return `${node}: ${member.status ?? 'no response'}`;
  }
  return null;
}

/** Returns the step that points these hosts to the database on the node `primary`. */
export const pointStep = (nodes: readonly string[], primary: string): Step =>
  commandsStep(
    'point',
    `Let every host use the database on ${hostNameOf(primary)}`,
    nodes.map((node) => [useDatabaseOn(node, primary)]),
  );
