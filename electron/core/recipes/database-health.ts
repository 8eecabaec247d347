import type { DatabaseView } from '../../../shared/model/database.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import type { Quorum } from '../../../shared/model/quorum.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { afterLeaving } from '../../../shared/verdict/resizing.ts';

/** Null if exactly one responding server leads. */
export function missingLeader(database: DatabaseView): string | null {
  const leading = database.replicas.filter((replica) => replica.answers && replica.leads === true);
  if (leading.length === 1) return null;
  return leading.length === 0
    ? `${database.short} has no leader yet`
    : `${database.short}: ${leading.map(({ node }) => node).join(' and ')} both claim to lead`;
}

/** Null if no database lists the node, and each has a leader. */
export function missingVoteRemoval(view: LabView, node: string): string | null {
  for (const database of view.databases) {
    if (quorumOf(database).members.includes(node)) return `${database.short} still lists ${node}`;
    const leader = missingLeader(database);
    if (leader !== null) return leader;
  }
  return null;
}

/** Null if the product lists exactly these nodes as members. */
export function missingMembership(view: LabView, nodes: readonly string[]): string | null {
  const names = new Set(view.members.map(({ name }) => name));
  const missing = nodes.filter((node) => !names.has(node));
  if (missing.length > 0) return `not a member yet: ${missing.join(', ')}`;
  const surplus = [...names].filter((name) => !nodes.includes(name));
  return surplus.length > 0 ? `still a member: ${surplus.join(', ')}` : null;
}

/**
 * Null if the product lists this node as a member with a role and this status, e.g. `ONLINE`. A join only waits for
 * this, because it can succeed while another member is down.
 */
export function missingJoin(view: LabView, node: string, word: string): string | null {
  const member = view.members.find(({ name }) => name === node);
  if (member === undefined) return `${node} is not a member yet`;
  if (member.role === 'PENDING') return `${node} has no role yet`;
  if (!member.answers || member.status === null) return `status of ${node} unknown`;
  return member.status === word ? null : `${node} is not ${word} yet${reason(view, node)}`;
}

/** Null if the product responds, and all members have this status, e.g. `ONLINE`. */
export function missingStatus(view: LabView, word: string): string | null {
  if (view.members.some(({ answers }) => !answers)) return 'status of the members unknown';
  const away = view.members.filter(({ status }) => status !== word);
  if (away.length === 0) return null;
  return `not ${word}: ${away.map(({ name, status }) => `${name} ${status ?? '(unknown)'}${reason(view, name)}`).join(', ')}`;
}

/** Why the product cannot reach a member, if the reason is the state of its container. */
function reason({ nodes }: LabView, name: string): string {
  const node = nodes.find((one) => one.name === name);
  if (node === undefined || (node.state === 'running' && !node.cut)) return '';
  return node.cut ? ' (disconnected from its networks)' : ` (${node.state})`;
}

/**
 * Ids of the Raft servers that a database lists for a node. Usually this is one. After a server was recreated, the old
 * one is still listed with the same address, so `cluster/kick` needs the id.
 * @param which `old`: without the server that is running there
 */
export function serversOn(database: DatabaseView, node: string, which: 'all' | 'old'): readonly string[] {
  const { leader } = quorumOf(database);
  const telling = database.replicas.filter(
    ({ answers, servers, foreign }) => answers && servers.length > 0 && foreign !== true,
  );
  const list = telling.find((replica) => replica.node === leader) ?? telling[0];
  const own = database.replicas.find((replica) => replica.node === node && replica.answers)?.serverId;
  return (list?.servers ?? [])
    .filter((server) => server.node === node && (which === 'all' || server.id !== own))
    .map(({ id }) => id);
}

/**
 * Refuses to remove a node if a database would lose its quorum, or has none to commit the removal. Only responding
 * servers count.
 * @throws LabError 'input/invalid' with field `node`
 */
export function refuseQuorumLoss(view: LabView, node: string, ids: readonly string[]): void {
  if (view.nodes.length <= 1) {
    throw new LabError('input/invalid', `${node} is the only node.`, {
      field: 'node',
      fix: `Destroy ${view.name} instead.`,
    });
  }
  for (const database of view.databases.filter(({ id }) => ids.includes(id))) {
    const quorum = quorumOf(database);
    refuseIfUnknown(database, quorum, node);
    if (!quorum.members.includes(node)) continue;
    if (quorum.state === 'no-leader') {
      throw new LabError('input/invalid', `${node} cannot be removed, because ${database.short} has no leader.`, {
        field: 'node',
        fix: 'Wait until one is elected.',
      });
    }
    if (quorum.state === 'lost') {
      const missing = quorum.needed - quorum.answering;
      throw new LabError(
        'input/invalid',
        `${node} cannot be removed, because ${database.short} has no quorum: ${quorum.answering} of ${quorum.voters} servers ${plural(quorum.answering, 'responds', 'respond')}, ${quorum.needed} are needed.`,
        {
          field: 'node',
          fix: `Start ${missing} more ${plural(missing, 'member', 'members')} first. If the others are gone for good, recover the quorum.`,
        },
      );
    }
    const { voters, left, needed, hasQuorum } = afterLeaving(quorum, node);
    if (voters === 0) {
      throw new LabError('input/invalid', `${database.short} would lose its quorum: ${node} is its only voter.`, {
        field: 'node',
        fix: 'Add a node first.',
      });
    }
    if (!hasQuorum) {
      throw new LabError(
        'input/invalid',
        `Without ${node}, ${database.short} would lose its quorum: ${left} of ${voters} servers would respond, ${needed} are needed.`,
        { field: 'node', fix: 'Start the members that do not respond, or remove them first.' },
      );
    }
  }
}

/** A voter that has not responded yet is no reason to say that there is no leader or no majority. */
function refuseIfUnknown({ short }: DatabaseView, { state, asking, members }: Quorum, node: string): void {
  if (!asking && (state !== 'unknown' || !members.includes(node))) return;
  throw new LabError('input/invalid', `No response yet from ${short}. Without it, ${node} cannot be removed.`, {
    field: 'node',
    fix: 'Try again in a few seconds. If it still does not respond, start its nodes.',
  });
}
