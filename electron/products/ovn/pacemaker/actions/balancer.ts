import { actionField, LabError } from '../../../../../shared/errors.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import type { NodeCommand, Step } from '../../../../core/steps/step.ts';
import { toOvnSubnets } from '../../info.ts';
import type { ActionRequest } from '../../../../core/recipes/lab.ts';
import type { RecipeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep, nodeCommand } from '../../../../core/recipes/commands.ts';
import {
  haproxyBackends,
  editHaproxyCheckStep,
  hasBalancer,
  excludeBalancer,
  connectCheckTitle,
  assertBalancerRunning,
  transactCheckTitle,
} from '../balancer.ts';
import { getVirtualIp, formatMasterRemotes } from '../commands.ts';
import { listPromotedNodes, describeMissingPromotion } from '../health.ts';
import type { ServerCheck } from '../haproxy-config.ts';
import { getObservedSettings } from '../observed-settings.ts';
import { waitForEffectStep, chooseControlNode } from './members.ts';

const onlyWithHaproxy = { setting: 'address', is: 'haproxy' } as const;

/**
 * Two actions that show why a load balancer must check for the promoted server (the primary). `plain-check` replaces
 * HAProxy's health check with one that only connects, and `transact-check` restores the one that tries a transaction.
 * Each reconfigures HAProxy, waits until the new check has taken effect, and then writes through HAProxy.
 */
export const balancerActions: readonly RecipeAction[] = [
  {
    info: {
      id: 'plain-check',
      title: connectCheckTitle,
      help: 'The documentation of OVN says that backups do not listen, so a check that only connects would be enough. But backups that were started before any server was promoted do listen: HAProxy considers all of them active, and writes to a backup are refused.',
      group: 'Load balancer',
      on: 'lab',
      parameters: [],
      where: onlyWithHaproxy,
      loses: `Writes that reach a backup are refused until "${transactCheckTitle}" runs.`,
    },
    check: assertHasBalancer,
    plan: (actionRequest) => [
      reconfigureHaproxyStep(actionRequest, 'Let HAProxy use every server that accepts connections', 'connect'),
      waitForConnectChecksStep(actionRequest),
      commandsStep('writes', 'Write six times', [buildSixWriteCommands(actionRequest)], {
        note: 'Each write has its own connection. HAProxy uses the servers in turn.',
      }),
    ],
  },
  {
    info: {
      id: 'transact-check',
      title: transactCheckTitle,
      help: `Reverts "${connectCheckTitle}". HAProxy sends each server a delete that matches nothing: the active one returns 0, a backup refuses.`,
      group: 'Load balancer',
      on: 'lab',
      parameters: [],
      where: onlyWithHaproxy,
    },
    check: assertHasBalancer,
    plan: (actionRequest) => [
      reconfigureHaproxyStep(actionRequest, 'Let HAProxy send every server a delete that matches nothing', 'transact'),
      waitForTransactCheckStep(actionRequest),
      commandsStep('writes', 'Write six times', [buildSixWriteCommands(actionRequest)]),
    ],
  },
];

/** Checks that the lab has a load balancer. @throws LabError 'input/invalid' if it has a virtual IP address instead */
function assertHasBalancer({ request }: Pick<ActionRequest, 'request'>): void {
  if (hasBalancer(request)) return;
  throw new LabError('input/invalid', `${request.name} has no load balancer, because IPaddr2 moves its address.`, {
    field: actionField,
    fix: 'Deploy a lab with address=haproxy.',
  });
}

/** The step that waits until every server has the result of a check that only connects, and reports which are UP. */
function waitForConnectChecksStep(actionRequest: ActionRequest): Step {
  const unmet = (view: LabView) => describePendingChecks(view, listMembers(actionRequest));
  const describeResult = (view: LabView) => describeChecks(view, listMembers(actionRequest));
  // The control node is a member on which commands for the whole cluster can run.
  const controlNode = chooseControlNode(actionRequest);
  return waitForEffectStep(controlNode, 'Wait until HAProxy has checked every server', unmet, describeResult);
}

/** The step that waits until a server is promoted, clients reach it through HAProxy, and it has passed its check. */
function waitForTransactCheckStep(actionRequest: ActionRequest): Step {
  const unmet = (view: LabView) => describeMissingPromotion(view) ?? describeFailedCheck(view);
  const describeResult = (view: LabView) => `${listPromotedNodes(view).join()} is promoted, and UP`;
  const title = 'Wait until HAProxy only sends clients to the promoted server';
  return waitForEffectStep(chooseControlNode(actionRequest), title, unmet, describeResult);
}

const listMembers = (actionRequest: ActionRequest): readonly string[] =>
  excludeBalancer(actionRequest.resources)
    .nodes.map(({ node }) => node)
    .toSorted();

function reconfigureHaproxyStep(actionRequest: ActionRequest, title: string, healthCheck: ServerCheck): Step {
  assertBalancerRunning(actionRequest.request, actionRequest.resources);
  const lab = { subnets: toOvnSubnets(actionRequest.subnets), resources: actionRequest.resources };
  return editHaproxyCheckStep(title, healthCheck, lab);
}

/** The name of HAProxy's backend (its pool of servers) for the Northbound. The actions only watch this one. */
const northboundBackendName = haproxyBackends[0]?.name;
const findNorthboundBackend = ({ entities }: LabView) =>
  entities?.entities.find(({ kind, name }) => kind === 'backend' && name === northboundBackendName);

/** Lists the nodes whose servers HAProxy considers UP. In the view, these are the nodes that the backend is `on`. */
function listServersUp(view: LabView): readonly string[] {
  const serversUp = findNorthboundBackend(view)?.on ?? [];
  return serversUp.map(({ node }) => node);
}

/**
 * Finds what HAProxy reports about one server. The fact's `value` is a text for the user. Its `parts` hold the server's
 * `status`, and the result of its last health `check`.
 */
const findServerFact = (view: LabView, node: string) =>
  findNorthboundBackend(view)?.facts.find(({ id, parts }) => id === 'server' && parts?.['node'] === node);

const describeServer = (view: LabView, node: string): string => findServerFact(view, node)?.value ?? 'not known';

/**
 * Returns the result of a server's last health check, e.g. `L4CON`. Before the first check, returns what else HAProxy
 * reports about the server.
 */
const getLastCheck = (view: LabView, node: string): string =>
  findServerFact(view, node)?.parts?.['check'] ?? describeServer(view, node);

/** Describes which servers HAProxy considers UP, with the result of each server's last health check. */
function describeChecks(view: LabView, nodes: readonly string[]): string {
  const upNodes = listServersUp(view);
  const promotedNodes = listPromotedNodes(view);
  const checks = nodes.map((node) => `${node} ${getLastCheck(view, node)}`).join(', ');
  if (upNodes.length <= 1) return `${upNodes.length === 0 ? 'none' : `only ${upNodes.join()}`} is UP: ${checks}`;
  return `${formatList(upNodes)} are UP, and ${promotedNodes.length === 0 ? 'none' : formatList(promotedNodes)} ${promotedNodes.length > 1 ? 'are' : 'is'} promoted: ${checks}`;
}

/**
 * Describes the servers on which the check that only connects has not taken effect yet. Returns null if there are none.
 */
function describePendingChecks(view: LabView, nodes: readonly string[]): string | null {
  // A check that only connects has a result such as `L4OK`, `L4CON` or `L4TOUT`.
  const hasConnectResult = (node: string) => getLastCheck(view, node).startsWith('L4');
  // A status such as `UP 1/2` means that one more failed check takes the server down.
  const isGoingDown = (node: string) => findServerFact(view, node)?.parts?.['status']?.startsWith('UP 1/') === true;
  const pendingNodes = nodes.filter((node) => !hasConnectResult(node) || isGoingDown(node));
  return pendingNodes.length === 0
    ? null
    : pendingNodes.map((node) => `${node}: ${describeServer(view, node)}`).join('; ');
}

/** Returns null if the promoted server passed its last health check (`L7OK`), and otherwise its state in HAProxy. */
function describeFailedCheck(view: LabView): string | null {
  const [node = ''] = listPromotedNodes(view);
  return getLastCheck(view, node) === 'L7OK' ? null : `${node}: ${describeServer(view, node)}`;
}

/**
 * Builds the commands that write a value to the Northbound six times through the balancer, then remove it on the
 * promoted server.
 */
function buildSixWriteCommands(actionRequest: ActionRequest): readonly NodeCommand[] {
  const settings = getObservedSettings(actionRequest);
  // In a lab with HAProxy, the address that would otherwise be the virtual IP address belongs to the balancer.
  const balancerIp = getVirtualIp(toOvnSubnets(actionRequest.subnets), settings);
  // E.g. `tcp:172.28.31.100:6641`. The script gets it as `$1`.
  const northboundRemote = formatMasterRemotes(balancerIp, settings).nb;
  const writeLoopScript =
    'for i in 1 2 3 4 5 6; do ovn-nbctl --db="$1" --timeout=5 set NB_Global . external_ids:check=$i && echo "$i written" || echo "$i refused"; done';
  const controlNode = chooseControlNode(actionRequest);
  const [promotedNode] = actionRequest.view === null ? [] : listPromotedNodes(actionRequest.view);
  const cleanupArgs = '--db=unix:/var/run/ovn/ovnnb_db.sock --timeout=5 remove NB_Global . external_ids check';
  return [
    nodeCommand(controlNode, 'sh', '-c', writeLoopScript, 'sh', northboundRemote),
    nodeCommand(promotedNode ?? controlNode, 'ovn-nbctl', ...cleanupArgs.split(' ')),
  ];
}
