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

/** The four steps of openATTIC's "Installing a multi-node system", or those that an incomplete lab still needs. */
export function deploySteps(lab: Lab): readonly Step[] {
  const { request, subnets, image, found, view } = lab;
  const nodes = requestedNodes(request, found);
  const [first = ''] = nodes;
  const kind = nodeKind(image);
  const before = [
    ...imageAndNetworkSteps(request, subnets, 'openattic', kind),
    nodesStep(
      request,
      nodes.map((node) => placeAt(lab, node)),
      kind,
      first,
    ),
  ];
  if (!forms(request)) return before;
  const known = registered(view);
  const isNew = known.length === 0;
  const missing = nodes.filter((node) => !known.includes(node));
  const primary = isNew ? first : primaryOf(databaseOf(lab));
  return [
    ...before,
    ...steps(
      commandsStep('first', `Step 1: set up ${hostNameOf(primary)}`, isNew ? [[install(primary)]] : [], {
        asNodesStart: true,
        timeout: 120_000,
      }),
    ),
    ...joinSteps(
      lab,
      primary,
      missing.filter((node) => node !== primary),
    ),
    healthStep(nodes),
  ];
}

/** Steps 2 to 4 for other hosts. */
export function joinSteps(lab: Lab, primary: string, others: readonly string[]): readonly Step[] {
  if (others.length === 0) return [];
  const names = listed(others.map(hostNameOf));
  const addresses = others.map((node) => hostOf(lab, node));
  return [
    commandsStep('password', `Step 2: read the password on ${hostNameOf(primary)}`, [[readPassword(primary)]]),
    commandsStep(
      'remote',
      `Step 2: configure the database on ${names}`,
      others.map((node) => [writeDatabaseIni(node, hostNameOf(primary))]),
    ),
    commandsStep('database', `Step 3: let ${names} use the database on ${hostNameOf(primary)}`, [
      [...listenOn(primary, hostOf(lab, primary)), ...allowHosts(primary, addresses), restartPostgres(primary)],
    ]),
    commandsStep(
      'others',
      `Step 4: set up ${names}`,
      others.map((node) => [install(node)]),
    ),
  ];
}

/** Waits until all these hosts are registered, and use the database. */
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

/** Lets all hosts use the database on this node. */
export const pointStep = (nodes: readonly string[], primary: string): Step =>
  commandsStep(
    'point',
    `Let every host use the database on ${hostNameOf(primary)}`,
    nodes.map((node) => [useDatabaseOn(node, primary)]),
  );
