import type { DatabaseView } from '../model/database.ts';
import type { NodeJoin } from '../model/forming.ts';
import { formatList } from '../text/sentences.ts';
import { getTally } from './quorum.ts';
import { isCellHealthy } from './strip-cell.ts';
import type { Verdict, VerdictInput } from './verdict-types.ts';

const listNodesIn = ({ forming }: VerdictInput, state: NodeJoin['state']): readonly string[] =>
  (forming?.nodes ?? []).filter((one) => one.state === state).map(({ node }) => node);

const isAnyNodeDown = ({ nodes }: VerdictInput): boolean =>
  nodes.some(({ state, cut, outside }) => (state !== 'running' || cut === true) && outside !== true);

/** Returns the headline of a lab in which the user has bootstrapped a second cluster. */
export function describeSeparateClusters(lab: VerdictInput, ofDatabases: Verdict): Verdict | null {
  const separate = listNodesIn(lab, 'own-cluster');
  if (lab.state === 'forming' || separate.length === 0 || isAnyNodeDown(lab)) return null;
  const detail = `${formatList(separate)} ${separate.length === 1 ? 'is' : 'are'} not in the cluster that the meters show`;
  return { ...ofDatabases, text: 'Two separate clusters', detail, mark: 'warn', background: 'warn' };
}

/**
 * Returns the headline of a lab that the user forms by hand: what the cluster is now, then what the next join adds.
 * Unfinished is grey, not amber. Null for any other lab, and for one with a real fault.
 */
export function describeUnformedCluster(lab: VerdictInput, verdict: Verdict): Verdict | null {
  if (lab.forming === undefined || lab.state === 'forming') return null;
  const { nodes, next, isAddition } = lab.forming;
  // A silent node may be a member.
  if (listNodesIn(lab, 'unknown').length > 0) return null;
  const members = listNodesIn(lab, 'member');
  const hasLinkFault = lab.networks?.some(({ links = [] }) => links.length > 0) === true;
  const hasLostOperation = lab.databases.some(
    (one) => one.leaderlessSince !== undefined || getTally(one).state === 'split',
  );
  if (isAnyNodeDown(lab) || hasLinkFault || hasLostOperation) return null;
  const databaseCells = verdict.databaseCells.map((cell) => ({ ...cell, severityColour: 'none' as const }));
  const unfinished = { ...verdict, mark: 'todo', background: 'none', databaseCells } as const;
  if (!isAddition && members.length === 0)
    return { ...unfinished, text: 'No cluster yet', detail: `Next: ${next.title}` };
  const canWrite = verdict.mark === 'ok' || verdict.mark === 'warn';
  if (!canWrite)
    return isAddition ? verdict : { ...unfinished, text: 'Clients cannot write yet', detail: `Next: ${next.title}` };
  const nextNode = nodes.find(({ state }) => state !== 'member');
  if (nextNode === undefined)
    return verdict.mark === 'ok' || isAddition ? verdict : { ...unfinished, detail: `Next: ${next.title}` };
  const memberCount =
    lab.nodes.filter(({ auxiliary }) => auxiliary === undefined).length - nodes.length + members.length;
  const detail = describeNextJoin(lab.databases, memberCount, nextNode);
  if (verdict.margin > 0) return verdict.databaseCells.every(isCellHealthy) ? { ...verdict, detail } : verdict;
  if (isAddition) return { ...verdict, detail };
  return { ...unfinished, text: members.length === 1 ? 'One member, no redundancy' : 'Cannot lose a node yet', detail };
}

/** Says what one more member adds. Beyond three, products differ in whether they give it a vote. */
function describeNextJoin(
  databases: readonly DatabaseView[],
  memberCount: number,
  { node, getsNoReplica }: NodeJoin,
): string {
  if (getsNoReplica === true) return `${node} will use the database, and adds no copy`;
  if (!databases.some((database) => getTally(database).votes)) return `${node} adds a copy when it joins`;
  if (memberCount === 1) return 'The next join adds a copy. To lose a node, it needs 3';
  return memberCount === 2 ? 'With a third member, it can lose any 1 node' : `${node} is not a member yet`;
}
