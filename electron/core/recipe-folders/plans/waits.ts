import { LabError } from '../../../../shared/errors.ts';
import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import type { WarningCode } from '../../../../shared/model/warning-codes.ts';
import { followingOf } from '../../../../shared/verdict/activity.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { workingNodes } from '../../../../shared/verdict/working.ts';
import { on } from '../../recipes/commands.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { StepOf } from '../../steps/step.ts';
import type { FileDatabase } from '../format/recipe-file.ts';
import { works } from './members.ts';

/** Milliseconds for a cluster to form. Some copy all data to a new member first. */
export const formTimeout = 180_000;

/** Milliseconds for which a status line may be invalid, e.g. while its server starts. */
const invalidTimeout = 15_000;

/** Milliseconds for which a server may keep crashing, e.g. because another one has not started yet. */
const crashTimeout = 10_000;

/** Milliseconds for which a member that was set up earlier may run beside a primary without replicating. */
const reconnectTimeout = 30_000;

/**
 * What is missing until a database takes writes, each of these nodes leads or follows in it, and their lists of members
 * agree. Null if nothing is.
 * @param gone nodes that none of them may list
 */
export function missingIn(
  database: DatabaseView,
  nodes: readonly string[],
  gone: readonly string[] = [],
): string | null {
  const { short, traits } = database;
  for (const node of nodes) {
    const why = whyNotWorking(database, node);
    if (why !== null) return `${short} on ${node}: ${why}`;
  }
  const { state, leaders, disagreement } = tallyOf(database);
  if (state === 'split') return `${short} is split: ${listed(leaders)} take writes`;
  if (state !== 'quorum') return `${short} has no ${state === 'lost' ? 'quorum' : traits.words.leader} yet`;
  if (!hasVotes(database)) return null;
  for (const node of nodes) {
    const servers = replicaOn(database, node)?.servers ?? [];
    const lacking = nodes.filter((one) => !servers.some((server) => server.node === one && server.role === 'voter'));
    if (servers.length > 0 && lacking.length > 0)
      return `${short} on ${node} does not list ${listed(lacking)} as a voter`;
    const left = gone.filter((one) => servers.some((server) => server.node === one));
    if (left.length > 0) return `${short} on ${node} still lists ${listed(left)}`;
  }
  return disagreement;
}

function whyNotWorking(database: DatabaseView, node: string): string | null {
  const replica = replicaOn(database, node);
  if (replica?.answers !== true) return replica?.status ?? 'no response yet';
  if (replica.kind === 'none') return 'not set up';
  const following = followingOf(replica, database);
  if (following === null) return works(replica) ? null : (replica.role ?? replica.kind);
  if (replica.connected === null) return 'its status does not say whether it is `connected`';
  return following.state === 'follows' ? null : following.why;
}

/**
 * Waits until a node has the role that an action was to give it. Otherwise the next change would be planned with the
 * old one.
 */
export function roleStep(database: FileDatabase, node: string, role: 'leader' | 'follower'): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'role',
    title: `Wait until ${node} is ${role === 'leader' ? 'the' : 'a working'} ${database.words[role]}`,
    node,
    timeout: formTimeout,
    unmet: ({ databases }) => {
      const seen = databases.find(({ id }) => id === database.id);
      const replica = replicaOn(seen, node);
      if (seen === undefined || replica?.answers !== true) return replica?.status ?? 'no response yet';
      if (replica.leads !== (role === 'leader')) return `${node} is still ${replica.role ?? replica.kind}`;
      return role === 'leader' ? null : whyNotWorking(seen, node);
    },
    script: [],
  };
}

/**
 * The members that a change waits for: those that worked before it, and already met the condition of {@link missingIn}.
 * A member that was broken or held back on purpose might never meet it.
 */
export function awaitedMembers(before: Pick<LabView, 'databases'> | null, databaseId: string): readonly string[] {
  const database = before?.databases.find(({ id }) => id === databaseId);
  return database === undefined ? [] : workingNodes(database).filter((node) => whyNotWorking(database, node) === null);
}

/**
 * Ends a wait early if something lasts that waiting does not mend.
 * @returns a function for each view, with what is wrong in it or null. It throws LabError 'command/failed' once that
 *   has lasted `limit` milliseconds
 */
function failsAfter(
  limit: number,
): (at: Millis, wrong: { readonly message: string; readonly fix?: string } | null) => void {
  let since: Millis | null = null;
  return (at, wrong) => {
    since = wrong === null ? null : (since ?? at);
    if (wrong === null || at - (since ?? at) < limit) return;
    since = null;
    throw new LabError('command/failed', wrong.message, wrong.fix === undefined ? {} : { fix: wrong.fix });
  };
}

/**
 * For each view of a wait: ends it with the cause if the server on one of these nodes keeps crashing.
 * @param alike other warnings that waiting does not end
 */
export function crashWatch(nodes: readonly string[], alike: readonly WarningCode[] = []): (view: LabView) => void {
  const codes = ['replica/crashing', ...alike];
  const refuse = failsAfter(crashTimeout);
  return ({ at, warnings }) => {
    const found = warnings.find(({ code, node = '' }) => codes.includes(code) && nodes.includes(node));
    const logged = found?.quote === undefined ? '' : ` Its log: ${found.quote.text}`;
    const advice = found?.fix === undefined || found.isCauseUnknown === true ? {} : { fix: found.fix };
    refuse(at, found === undefined ? null : { message: `${found.message}${logged}`, ...advice });
  };
}

/** A status script that keeps printing an invalid line has a mistake, and no slow start. */
function invalidStatus({ databases }: LabView, nodes: readonly string[]) {
  const invalid = databases
    .flatMap(({ replicas }) => replicas)
    .find(({ node, hasInvalidStatus }) => nodes.includes(node) && hasInvalidStatus === true);
  return invalid === undefined ? null : { message: `On ${invalid.node}, ${invalid.status}` };
}

/** A follower that runs beside a primary without replicating. */
function notReplicating({ databases }: LabView, nodes: readonly string[]) {
  const [broken] = databases
    .filter((database) => tallyOf(database).leader !== null)
    .flatMap((database) =>
      database.replicas.flatMap((replica) => {
        const following = nodes.includes(replica.node) && replica.answers ? followingOf(replica, database) : null;
        if (following?.state !== 'outOfSync') return [];
        return {
          message: `${database.short} on ${replica.node} does not replicate: ${following.why}.`,
          fix: `${replica.node} is set up, so it was left as it is. Repair its replication, or remove it.`,
        };
      }),
    );
  return broken ?? null;
}

/**
 * Waits until these nodes work in every database.
 * @param before the members that work in it are waited for, too
 * @param size of the cluster, for an exported script
 * @param old those of the nodes that the plan has not set up. They have their data, and only need to connect
 */
export function joinedStep(
  id: string,
  nodes: readonly string[],
  {
    before,
    size,
    old = [],
  }: { readonly before: LabView | null; readonly size: number; readonly old?: readonly string[] },
): StepOf<'wait'> {
  const [one, other] = nodes;
  const [refuseInvalid, refuseBroken] = [failsAfter(invalidTimeout), failsAfter(reconnectTimeout)];
  const refuseCrashing = crashWatch(nodes);
  return {
    kind: 'wait',
    id,
    title: other === undefined ? `Wait until ${one} is a working member` : 'Wait until all members work',
    timeout: formTimeout,
    unmet: (view) => {
      if (view.databases.length === 0) return 'no response yet';
      refuseInvalid(view.at, invalidStatus(view, nodes));
      refuseCrashing(view);
      refuseBroken(view.at, notReplicating(view, old));
      for (const database of view.databases) {
        const missing = missingIn(database, [...new Set([...nodes, ...awaitedMembers(before, database.id)])]);
        if (missing !== null) return missing;
      }
      const unmarked = view.nodes.find(({ name, unfinished }) => nodes.includes(name) && unfinished === true);
      return unmarked === undefined ? null : `${unmarked.name} is not marked as a member yet`;
    },
    script: nodes.map((node) => on(node, 'timeout', String(formTimeout / 1000), 'node-status', '--wait', String(size))),
  };
}
