import { LabError } from '../../../../shared/errors.ts';
import { endChassisStep } from '../end-chassis.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import { nodesStep, placeOf, viewOf } from '../../../core/recipes/lab-objects.ts';
import { refuseQuorumLoss } from '../../../core/recipes/database-health.ts';
import { hasNoLeader, missingRemoval } from '../health.ts';
import type { LabNow } from '../../../core/recipes/lab.ts';
import type { OvnLab } from '../info.ts';
import { joinedPacketStep } from '../packet.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { kick, kickReplaced } from './commands.ts';
import {
  workloadStep,
  joinStep,
  membersOf,
  nodeKind,
  readSettings,
  readyStep,
  switchSteps,
  tokenStep,
} from './deploy.ts';
import { explain } from './explain.ts';
import { joinedStep } from './health.ts';
import { quorumBeyondCut } from '../../../core/recipes/across-cuts.ts';
import type { Leaving } from '../../../core/recipes/lab.ts';
import { isPutOut } from '../../../core/recipes/removal.ts';
import { portOf } from '../workloads/demo-ports.ts';
import { chassisOptionsStep } from '../chassis-options.ts';

/** Lets a new node join with MicroOVN's own commands. */
export function addSteps(lab: OvnLab & { readonly node: string }): readonly Step[] {
  const { request, subnets, image, node } = lab;
  const { demo } = readSettings(request);
  const place = placeOf(node, subnets);
  const peer = peerOf(lab, node);
  const member = membersOf(lab).has(node);
  const undo = [on(peer, 'microovn', 'cluster', 'remove', node, '--force')];
  return [
    nodesStep(request, [place], nodeKind(request, image)),
    readyStep([place]),
    ...(member ? [] : [tokenStep(peer, node, true), joinStep(node, undo)]),
    ...switchSteps(request, peer, [place]),
    workloadStep(request, [place]),
    chassisOptionsStep(lab, node, 'microovn.'),
    joinedStep(node, demo),
    joinedPacketStep(place, placeOf(peer, subnets)),
  ];
}

/**
 * Runs `microovn cluster remove`, and removes the container. MicroOVN can leave Raft servers and the chassis behind.
 * They are removed as in its documentation, with `cluster/kick` and `chassis-del`.
 * @throws LabError 'input/invalid' if a database would lose its quorum or its only copy
 */
export function removeSteps(lab: OvnLab & Leaving): readonly Step[] {
  const { request, node } = lab;
  const force = isPutOut(lab);
  const { demo } = readSettings(request);
  const view = viewOf(lab);
  const runs = lab.found.nodes.some((found) => found.node === node && found.state === 'running');
  const forced = force || !runs;
  refuseOnlyCentral(view, node, runs);
  refuseQuorumLoss(view, node, !forced && handsOver(view, node) ? ['nb', 'sb'] : ['cluster', 'nb', 'sb']);
  const peer = peerOf(lab, node);
  const member = view.members.find(({ name }) => name === node);
  const remove = on(peer, 'microovn', 'cluster', 'remove', node, ...(forced ? ['--force'] : []));
  // A daemon that responds removes its own servers from the databases, even with `--force`.
  const leaves = !forced || (runs && member?.status === 'ONLINE');
  const leave = [...kickReplaced(view), ...kick(view, node, leaves), ...(member === undefined ? [] : [remove])];
  const forget = [
    ...(forced ? [on(peer, 'microovn.ovn-sbctl', '--timeout=20', '--if-exists', 'chassis-del', node)] : []),
    ...(demo ? [on(peer, 'microovn.ovn-nbctl', '--timeout=20', '--if-exists', 'lsp-del', portOf(node))] : []),
  ];
  const step = (id: string, title: string, chain: readonly NodeCommand[]) =>
    chain.length === 0
      ? []
      : [commandsStep(`${id}:${node}`, title, [chain], { timeout: 90_000, busy: hasNoLeader, explain })];
  const others = lab.found.nodes.map((found) => found.node).filter((name) => name !== node);
  return [
    ...(runs && !leaves
      ? [
          ...step('leave', `Remove ${node} from the cluster`, leave),
          endChassisStep(node),
          ...step('forget', `Remove ${node} from OVN`, forget),
        ]
      : step('leave', `Remove ${node} from the cluster`, [...leave, ...forget])),
    {
      kind: 'remove-nodes',
      id: `remove:${node}`,
      title: `Remove the container of ${node}`,
      timeout: 60_000,
      nodes: [node],
    },
    removedStep(others, node),
  ];
}

/** MicroOVN itself would only log a warning, and continue without OVN's databases. */
function refuseOnlyCentral({ nodes }: LabView, node: string, runs: boolean): void {
  const [holder, second] = nodes.filter(({ services }) => services.includes('central')).map(({ name }) => name);
  const other = nodes.find(({ name }) => name !== node);
  if (holder !== node || second !== undefined || other === undefined) return;
  throw new LabError('input/invalid', `${node} has the only copy of OVN NB and OVN SB.`, {
    field: 'node',
    fix: `${runs ? 'First' : `Start ${node}, then`} run \`microovn enable central\` on another node, e.g. on ${other.name}.`,
  });
}

/**
 * Whether MicroOVN passes the vote of this member in the cluster database to another one before it removes the member.
 */
function handsOver(view: LabView, node: string): boolean {
  const cluster = view.databases.find(({ id }) => id === 'cluster');
  const isThere = view.members.some(({ name, status }) => name !== node && status === 'ONLINE');
  return isThere && cluster !== undefined && quorumOf(cluster).state === 'quorum';
}

function removedStep(others: readonly string[], node: string): Step {
  return {
    kind: 'wait',
    id: `without:${node}`,
    title: `Wait until no database lists ${node}`,
    timeout: 60_000,
    unmet: (view) => missingRemoval(view, node),
    script: others.map((name) => on(name, 'microovn', 'waitready', '--timeout', '60')),
  };
}

/**
 * The node on which commands run. The cluster only responds on a member that is ONLINE and not cut off. Among these, a
 * node with a copy of the cluster database and of OVN's databases is best, because some commands use local sockets.
 */
function peerOf({ found, view }: LabNow, node: string): string {
  const rank = (name: string) => {
    const seen = view?.nodes.find((one) => one.name === name);
    const member = view?.members.find((one) => one.name === name);
    const criteria = [
      quorumBeyondCut(view, name) === undefined,
      member?.status === 'ONLINE',
      seen?.cut !== true,
      member?.role === 'voter' || member?.role === 'stand-by',
      seen?.services.includes('central') === true,
    ];
    return criteria.reduce((sum, isMet) => sum * 2 + Number(isMet), 0);
  };
  const running = found.nodes.filter((one) => one.state === 'running' && one.node !== node).map((one) => one.node);
  const [peer] = running.toSorted((a, b) => rank(b) - rank(a));
  if (peer === undefined) throw new LabError('node/not-running', 'No other node is running.');
  return peer;
}
