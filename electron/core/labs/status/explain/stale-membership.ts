import type { LabView } from '../../../../../shared/model/lab.ts';
import { recoverQuorumId, type ActionInfo } from '../../../../../shared/model/recipe.ts';
import { hasElections } from '../../../../../shared/model/replication.ts';
import { hasTrait, toReference, type Warning } from '../../../../../shared/model/warning.ts';
import { omitKeys } from '../../../../../shared/omit-keys.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import {
  actionRemedy,
  advise,
  mentionsRemedy,
  isNodeRemoval,
  quoteRemedy,
  type Advice,
} from '../../../../../shared/verdict/remedy.ts';
import {
  canFormSecondCluster,
  describeStaleServers,
  listStaleServers,
  listStaleServersStartedBy,
  type StaleServer,
} from '../../../../../shared/verdict/stale-membership.ts';
import type { HasPersisted } from '../../../observers/problem-debouncer.ts';

/** A server that has just started replays its log, and passes through each member list that it ever had. */
const replay = { withinMs: 15_000, lastsMs: 3000 };

/**
 * Adds a warning for each node whose servers no longer belong to the lab's cluster, and removes the advice to start
 * or erase them from the other warnings.
 */
export function withStaleMembershipWarnings(
  view: LabView,
  actions: readonly ActionInfo[],
  hasPersisted: HasPersisted,
): LabView {
  const hasJustStarted = (node: string) =>
    view.nodes.some(
      ({ name, state, since }) =>
        name === node && state === 'running' && view.at - (since ?? -Infinity) < replay.withinMs,
    );
  const staleServers = listStaleServers(view).filter(
    ({ node, otherQuorum, database }) =>
      ![node, ...otherQuorum].some(hasJustStarted) || hasPersisted(`stale ${database.id} ${node}`, replay.lastsMs),
  );
  if (staleServers.length === 0) return view;
  const added = view.nodes.flatMap(({ name, outside }): readonly Warning[] => {
    const ownServers = staleServers.filter(({ node }) => node === name);
    const dangerous = ownServers.filter(canFormSecondCluster);
    const [first, ...others] = dangerous.length > 0 ? dangerous : ownServers;
    // The product's own warning about a removed member knows the way back.
    const isKnownToProduct = outside === true || view.warnings.some((one) => one.node === name && knowsMore(one));
    if (first === undefined || (isKnownToProduct && dangerous.length === 0)) return [];
    return [
      {
        code: 'replica/stale-membership',
        message: `${describeStaleServers([first, ...others])}.`,
        node: name,
        ...(ownServers.length === 1 && first.formerPrimary === undefined ? { database: first.database.id } : {}),
        ...chooseAdvice(view, first, ownServers, actions),
      },
    ];
  });
  const warnings = view.warnings.map((warning): Warning => {
    const cause = added.find(({ node, database }) => node === warning.node && isAbout(warning, database));
    const startsStaleServer =
      (warning.remedies ?? []).some((remedy) => listStaleServersStartedBy(staleServers, remedy, actions).length > 0) ||
      staleServers.some(({ node }) => mentionsRemedy(warning.fix ?? '', view.name, { do: 'start', nodes: [node] }));
    const isSymptom = hasTrait(warning, 'server-down') || warning.code.startsWith('daemon/');
    // A node that the running cluster does not list looks removed, but may have the only copy of the older cluster.
    const erasesOwnCluster = (warning.remedies ?? []).some(
      (remedy) =>
        isNodeRemoval(remedy) && staleServers.some((one) => one.node === remedy.node && canFormSecondCluster(one)),
    );
    if (cause !== undefined && (isSymptom || startsStaleServer || erasesOwnCluster))
      return { ...omitKeys(warning, 'fix', 'remedies'), followsFrom: toReference(cause) };
    return startsStaleServer ? omitKeys(warning, 'fix', 'remedies') : warning;
  });
  return { ...view, warnings: [...added, ...warnings] };
}

const knowsMore = (warning: Warning): boolean =>
  hasTrait(warning, 'unusable') || warning.code === 'node/removed' || isKnownNotToStart(warning);

/** Whether the cause of a server's failure is known, and only allows its node's removal, as after a wipe. */
const isKnownNotToStart = (warning: Warning): boolean =>
  hasTrait(warning, 'server-down') && warning.remedies?.length === 1 && warning.remedies.every(isNodeRemoval);

const isAbout = ({ database }: Warning, databaseId: string | undefined): boolean =>
  database === undefined || databaseId === undefined || database === databaseId;

/**
 * Only advises the node's removal if the running cluster is known to continue the one that the node was in. The member
 * lists alone cannot tell a recovered cluster from one that was bootstrapped empty.
 */
function chooseAdvice(
  view: LabView,
  server: StaleServer,
  ownServers: readonly StaleServer[],
  actions: readonly ActionInfo[],
): Advice {
  const { node, otherQuorum, isOtherRunning, isLeftBehind } = server;
  const others = formatList(otherQuorum);
  const removal = { do: 'remove-member', node, force: true } as const;
  const isStaleInAll = view.databases
    .filter(hasElections)
    .every((one) => ownServers.some(({ database }) => database === one));
  const isStillListed = view.members.some((member) => (member.node ?? member.name) === node);
  if (isOtherRunning && isLeftBehind && isStaleInAll && isStillListed)
    return advise(view.name, 'Do not start it. The cluster has gone on without its vote, so remove it', removal);
  const replacement = { do: 'replace-member', node } as const;
  if (!canFormSecondCluster(server))
    return {
      fix: `A start does not make it a member. Let it join the cluster of ${others} anew, or replace it: ${quoteRemedy(view.name, replacement)}`,
    };
  const doubt = 'It is not known which cluster has the data to keep.';
  if (!isOtherRunning)
    return { fix: `${doubt} Start only the nodes of that one, with \`--force\`, and then replace the others.` };
  // A replacement needs a quorum, which monitors only get back by a recovery.
  const canRecover = server.formerPrimary !== undefined && actions.some(({ id }) => id === recoverQuorumId);
  const step = canRecover
    ? `recover the quorum: ${quoteRemedy(view.name, actionRemedy(recoverQuorumId, otherQuorum[0]))}`
    : `let ${node} join it anew, or replace it: ${quoteRemedy(view.name, { ...replacement, force: true })}`;
  return {
    fix: isLeftBehind
      ? `${doubt} To keep the running one, ${step}`
      : `${doubt} Compare them before you replace a node.`,
  };
}
