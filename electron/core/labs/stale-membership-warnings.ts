import type { LabView } from '../../../shared/model/lab.ts';
import type { ActionInfo } from '../../../shared/model/recipe.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import { toReference, type Warning } from '../../../shared/model/warning.ts';
import { omitKeys } from '../../../shared/omit-keys.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { advise, quoteRemedy, type Advice } from '../../../shared/verdict/remedy.ts';
import {
  canFormSecondCluster,
  describeStaleServers,
  listStaleServers,
  listStaleServersStartedBy,
  type StaleServer,
} from '../../../shared/verdict/stale-membership.ts';
import { isServerDownWarning, isUnusableReplica } from '../../../shared/verdict/warning-kinds.ts';

/**
 * Adds a warning for each node whose servers no longer belong to the lab's cluster, and removes the advice to start
 * them from the other warnings.
 */
export function withStaleMembershipWarnings(view: LabView, actions: readonly ActionInfo[]): LabView {
  const staleServers = listStaleServers(view);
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
        ...chooseAdvice(view, first, ownServers),
      },
    ];
  });
  const warnings = view.warnings.map((warning): Warning => {
    const cause = added.find(({ node, database }) => node === warning.node && isAbout(warning, database));
    const startsStaleServer = (warning.remedies ?? []).some(
      (remedy) => listStaleServersStartedBy(staleServers, remedy, actions).length > 0,
    );
    const isSymptom = isServerDownWarning(warning) || warning.code.startsWith('daemon/');
    if (cause !== undefined && (isSymptom || startsStaleServer))
      return { ...omitKeys(warning, 'fix', 'remedies'), followsFrom: toReference(cause) };
    return startsStaleServer ? omitKeys(warning, 'fix', 'remedies') : warning;
  });
  return { ...view, warnings: [...added, ...warnings] };
}

const knowsMore = (warning: Warning): boolean => isUnusableReplica(warning) || warning.code === 'node/removed';

const isAbout = ({ database }: Warning, databaseId: string | undefined): boolean =>
  database === undefined || databaseId === undefined || database === databaseId;

/**
 * Only advises the node's removal if the running cluster is known to continue the one that the node was in. The member
 * lists alone cannot tell a recovered cluster from one that was bootstrapped empty.
 */
function chooseAdvice(view: LabView, server: StaleServer, ownServers: readonly StaleServer[]): Advice {
  const { node, otherQuorum, isOtherRunning, isLeftBehind } = server;
  const others = formatList(otherQuorum);
  const removal = { do: 'remove-member', node, force: true } as const;
  const isStaleInAll = view.databases
    .filter(hasElections)
    .every((one) => ownServers.some(({ database }) => database === one));
  const isStillListed = view.members.some((member) => (member.node ?? member.name) === node);
  if (isOtherRunning && isLeftBehind && isStaleInAll && isStillListed)
    return advise(view.name, 'Do not start it. The cluster has gone on without its vote, so remove it', removal);
  if (!canFormSecondCluster(server))
    return { fix: `A start does not make it a member. It has to join the cluster of ${others} anew.` };
  const doubt = 'It is not known which cluster has the data to keep.';
  if (!isOtherRunning)
    return { fix: `${doubt} Start only the nodes of that one, with \`--force\`, and let the others join anew.` };
  const removalHint = isLeftBehind ? `, or remove it: ${quoteRemedy(view.name, removal)}` : '.';
  return { fix: `${doubt} To keep the running cluster, let ${node} join it anew${removalHint}` };
}
