import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import { label } from '../../engines/labels.ts';
import type { NodeCommand, Step } from '../../core/steps/step.ts';
import { refuseQuorumLoss, missingVoteRemoval } from '../../core/recipes/database-health.ts';
import { nodesStep, placeOf, viewOf } from '../../core/recipes/lab-objects.ts';
import type { Lab, LabNow } from '../../core/recipes/lab.ts';
import { commandsStep } from '../../core/recipes/commands.ts';
import { retryOnLeaderLoss } from './retry.ts';
import { client, removePendingRow, removeServer, locked, removeMember } from './commands.ts';
import { resetStep, joinSteps, membersOf, peerAmong, readyStep } from './deploy.ts';
import type { Dialect } from './dialect.ts';
import { explainer } from './explain.ts';
import { templateForAdded } from './fill-preseed.ts';
import { joinedStep, onlineStep } from './health.ts';
import { byNode, memberOn, serving, withBlocked } from './members.ts';
import { lxdNode } from './nodes.ts';
import { waitingMembers, removeLastOutdated } from './remove-last-outdated.ts';
import { readSettings } from './settings.ts';
import { keepStored } from './stored.ts';
import type { Leaving } from '../../core/recipes/lab.ts';
import { isPutOut } from '../../core/recipes/removal.ts';
import { memberConfigStep } from './member-config.ts';

/** Creates a node, which joins with a token. If there is no cluster, it does not join. */
export function addSteps(dialect: Dialect, lab: Lab & { readonly node: string }): readonly Step[] {
  const { request, subnets, image, node } = lab;
  const settings = readSettings(dialect, request);
  const place = placeOf(node, subnets);
  const members = membersOf(lab);
  const kind = { ...lxdNode(request, image), labels: { [label.added]: 'yes' } };
  const nodes = nodesStep(request, [place], kind);
  if (!settings.form && members.size === 0) return [nodes, readyStep(dialect, [place])];
  const peer = needPeer(lab, members, node);
  const ran = lab.found.nodes.some((found) => found.node === node && found.state !== 'created');
  const join = templateForAdded(settings);
  // The row of a join that hung is not in the list of members, so `cluster remove` does not find it.
  const undo = [removeMember(dialect, peer, node, true), removePendingRow(dialect, peer, node)];
  // A listed member that does not respond hung during its join. It has no data yet, and its configuration may be
  // incomplete.
  const isMember = members.has(node) && serving(lab.view).includes(node);
  return [
    nodes,
    // A daemon that hangs would never be ready.
    ran && !isMember ? resetStep(dialect, [place], peer) : readyStep(dialect, [place]),
    ...(isMember ? [] : [onlineStep(dialect, peer)]),
    ...(isMember ? [] : joinSteps(dialect, placeOf(peer, subnets), place, { ...settings, join }, undo)),
    joinedStep(dialect, [...new Set([...members, node])].toSorted(), node),
    memberConfigStep(dialect, peer, node),
  ];
}

/**
 * Removes the member with `cluster remove`, by force if the node is not running, and then the container. For a node
 * that is not a member, only the row of an unfinished join is removed.
 * @throws LabError 'input/invalid' if the database would lose its quorum
 */
export function removeSteps(dialect: Dialect, lab: Lab & Leaving): readonly Step[] {
  const { request, subnets, node } = lab;
  const force = isPutOut(lab);
  const view = viewOf(lab);
  const remove: Step = {
    kind: 'remove-nodes',
    id: `remove:${node}`,
    title: `Remove the container of ${node}`,
    timeout: 60_000,
    nodes: [node],
  };
  const without = (peer: string): Step => ({
    kind: 'wait',
    id: `without:${node}`,
    title: `Wait until ${node} is removed from all lists`,
    // The members update their own lists of database servers with the next heartbeat, every ten seconds.
    timeout: 60_000,
    unmet: (now) => missingRemoval(now, node),
    script: [client(dialect, peer, 'cluster', 'list')],
  });
  const waiting = waitingMembers(view, node);
  const [first] = waiting;
  if (first !== undefined)
    return [
      ...keepStored(dialect, lab, 'unknown'),
      ...removeLastOutdated(dialect, view, { place: placeOf(node, subnets), waiting, force }),
      remove,
      without(first),
    ];
  const withVotes = { ...view, databases: view.databases.map(withBlocked) };
  // Without a quorum, no daemon lists the members.
  if (view.members.length === 0 && withVotes.databases.some((one) => quorumOf(one).members.length > 1))
    refuseQuorumLoss(withVotes, node, ['dqlite']);
  const members = membersOf(lab);
  if (!readSettings(dialect, request).form && members.size === 0)
    return [...keepStored(dialect, lab, 'unknown'), remove];
  const isMember = members.has(node);
  if (isMember || view.nodes.length <= 1) refuseQuorumLoss(withVotes, node, ['dqlite']);
  const runs = lab.found.nodes.some((found) => found.node === node && found.state === 'running');
  const peer = needPeer(lab, members, node);
  const leave: readonly NodeCommand[] = isMember
    ? [removeMember(dialect, peer, memberOn(view, node), force || !runs)]
    : [removePendingRow(dialect, peer, node), ...leftoverOf(view, node).map((one) => removeServer(dialect, peer, one))];
  return [
    ...keepStored(dialect, lab, isMember ? 'known' : 'unknown'),
    commandsStep(
      `leave:${node}`,
      isMember ? `Remove ${node} from the cluster` : `Remove the unfinished join of ${node}`,
      [leave],
      { timeout: 90_000, again: retryOnLeaderLoss(dialect, peer), busy: locked, explain: explainer(dialect) },
    ),
    remove,
    without(peer),
  ];
}

/** Raft address of a node that counts in the database but is not a member. Empty for any other node. */
function leftoverOf({ databases }: LabView, node: string): readonly string[] {
  const replicas = databases.flatMap((database) => database.replicas);
  return replicas.flatMap((one) => (one.node === node && one.role === 'leftover' ? (one.address ?? []) : []));
}

function missingRemoval(view: LabView, node: string): string | null {
  if (byNode(view).members.some(({ name }) => name === node)) return `${node} is still a member`;
  return missingVoteRemoval(view, node);
}

function needPeer(lab: LabNow, members: ReadonlySet<string>, node: string): string {
  const peer = peerAmong(lab, members, node);
  if (peer === null) throw new LabError('node/not-running', 'No other member is running.');
  return peer;
}
