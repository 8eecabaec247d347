import type { KnownLinks } from './known-links.ts';
import { getClientTraffic, getPeerTraffic } from './mark-links.ts';
import { isCutFrom, type Replica } from '../model/replica.ts';
import type { DatabaseView } from '../model/database.ts';
import type { LabView } from '../model/lab.ts';
import { hasFailed } from '../model/observed.ts';
import { hasTrait, type Warning } from '../model/warning.ts';
import type { LabLink } from '../model/link.ts';
import { getTally } from './quorum.ts';
import { advise, quoteRemedy, type Advice } from './remedy.ts';
import { describeCuts, describeSlowLinks } from '../text/link-summary.ts';
import { formatList } from '../text/sentences.ts';

type WarnedLab = Pick<LabView, 'name' | 'networks' | 'databases' | 'warnings'>;

/** The description of one group of link faults. */
type LinkFaultText = Pick<Warning, 'code' | 'message'> & { readonly endsByItself: boolean };

/** A cache: a lab has many views with the same links, and a large partition takes milliseconds to describe. */
const descriptionCache = new WeakMap<KnownLinks, readonly LinkFaultText[]>();

const healRemedy = { do: 'heal' } as const;

/**
 * Whether a link fault can be the cause of a warning. That includes every warning that has `peers`, the nodes at the
 * other end of a link.
 */
export const isLinkSymptom = (warning: Warning): boolean =>
  hasTrait(warning, 'link-symptom') || warning.peers !== undefined;

/**
 * Rewrites the warnings of a lab whose links have faults:
 * - Warnings about the faults come first.
 * - A warning that a cut explains is dropped.
 * - A warning that a fault may have caused is changed to advise healing the links.
 * - Lost quorum and split brain get their own advice if the database's links are cut.
 * @param lab its replicas must have been marked by `withLinkFaultEffects`. That sets `cutFrom` on a replica with cut
 *   links to other replicas, and `reachedBy` on a replica that only some clients still reach
 */
export function withLinkWarnings(lab: WarnedLab, links: KnownLinks): readonly Warning[] {
  if (links.faults.length === 0) return lab.warnings;
  const faultTexts = descriptionCache.get(links) ?? describeFaults(lab, links.faults);
  descriptionCache.set(links, faultTexts);
  const cutDatabases = lab.databases.filter(({ replicas }) => replicas.some(({ cutFrom }) => cutFrom !== undefined));
  const explainedWarnings = lab.warnings.filter(
    (warning) => isLinkSymptom(warning) && lab.databases.some((database) => isExplainedByCut(warning, database, links)),
  );
  // The explained warnings are dropped. If one of them quotes a server's own error, that quote moves to the first
  // warning about the faults.
  const quote = explainedWarnings.find((one) => one.quote !== undefined)?.quote;
  const otherWarnings = lab.warnings.flatMap((warning): readonly Warning[] => {
    const { code } = warning;
    const isAboutCutDatabase = cutDatabases.some(({ id }) => id === warning.database);
    // `buildNoQuorumWarning` replaces this warning.
    if (code === 'database/no-quorum' && isAboutCutDatabase) return [];
    if (code === 'database/split' && isAboutCutDatabase) return [adviseHealingFirst(lab, warning)];
    if (explainedWarnings.includes(warning)) return [];
    const mayBeCausedByLinks =
      (isLinkSymptom(warning) || code === 'client/unreachable') && hasFaultyLink(warning, links);
    return mayBeCausedByLinks ? [blameLinks(lab, warning, links)] : [warning];
  });
  return [
    ...faultTexts.map(({ endsByItself, ...fault }, index) => ({
      ...fault,
      ...healAdvice(lab, endsByItself),
      ...(index === 0 && quote && { quote }),
    })),
    ...cutDatabases.flatMap((one) => buildNoQuorumWarning(lab, one)),
    ...otherWarnings,
  ];
}

/** Describes the link faults in groups: for each port, one group of cuts and one of all other faults. */
function describeFaults(lab: WarnedLab, faultyLinks: readonly LabLink[]): readonly LinkFaultText[] {
  const linksByGroup = new Map<string, LabLink[]>();
  for (const link of faultyLinks.toSorted((a, b) => b.loss - a.loss)) {
    const isCut = link.loss === 100;
    const key = `${isCut} ${link.port}`;
    const group = linksByGroup.get(key);
    if (group === undefined) linksByGroup.set(key, [link]);
    else group.push(link);
  }
  return [...linksByGroup.values()].map((links) => {
    // The first link stands for its group, which is never empty.
    const [{ loss, port } = { loss: 0, port: undefined }] = links;
    const networkTitles = lab.networks
      .filter(({ role }) => links.some(({ network }) => network === role))
      .map(({ title }) => title);
    const locationPhrases = [
      ...(port === undefined ? [] : [` on port ${port}`]),
      ...(networkTitles.length === lab.networks.length ? [] : [` in the ${formatList(networkTitles)} network`]),
    ];
    const areCuts = loss === 100;
    return {
      code: areCuts ? 'link/cut' : 'link/slow',
      message: `${areCuts ? describeCuts(links) : describeSlowLinks(links)}${locationPhrases.join('')}.`,
      endsByItself: links.every(({ until }) => until !== undefined),
    };
  });
}

/**
 * Advises healing the links. During a split brain under a failover manager, healing loses writes, so the advice then
 * has no remedy, and `listRepairs` offers one with a caution.
 */
function healAdvice({ name, databases }: WarnedLab, endsByItself: boolean): Advice {
  const failoverManager = databases.find(
    (one) => one.promotedBy !== undefined && getTally(one).state === 'split',
  )?.promotedBy;
  if (failoverManager !== undefined)
    return { fix: `After ${quoteRemedy(name, healRemedy)}, ${failoverManager} chooses which side loses its writes.` };
  return advise(name, endsByItself ? 'This ends by itself. To end it now' : 'To end this fault', healRemedy);
}

/**
 * Returns the warning for a quorum that is lost to cut links. It replaces the recipe's warning, because servers notice
 * the loss late, and the recipe's advice assumes that voters are down.
 */
function buildNoQuorumWarning({ name }: WarnedLab, database: DatabaseView): readonly Warning[] {
  const { state, needed, voters, members } = getTally(database);
  if (state !== 'lost') return [];
  const unresponsiveMembers = database.replicas.filter((one) => hasFailed(one) && members.includes(one.node));
  const unresponsiveNote =
    unresponsiveMembers.length === 0
      ? ''
      : ` No response from ${formatList(unresponsiveMembers.map(({ node }) => node))}.`;
  const message = `${database.short} has no quorum: over these links, no leader gets ${needed} of ${voters} votes.${unresponsiveNote}`;
  return [
    {
      code: 'database/no-quorum',
      message,
      ...advise(name, 'The cut links are the cause', healRemedy),
      database: database.id,
    },
  ];
}

/**
 * For a split brain across a cut, advises healing the links first: one side can only follow the other once it reaches
 * it. The advice is unchanged if a failover manager resolves the split.
 */
function adviseHealingFirst({ name, databases }: WarnedLab, warning: Warning): Warning {
  const database = databases.find(({ id }) => id === warning.database);
  const { leaders = [] } = database === undefined ? {} : getTally(database);
  const areLeadersCut = database?.replicas.some(
    (one) => leaders.includes(one.node) && leaders.some((node) => isCutFrom(one, node)),
  );
  if (areLeadersCut !== true || database?.promotedBy !== undefined) return warning;
  return {
    ...warning,
    fix: `First the sides must reach each other: ${quoteRemedy(name, healRemedy)}. ${warning.fix ?? ''}`,
    remedies: [healRemedy],
  };
}

/**
 * Whether a cut explains a warning, because it separates the warning's node from a server that the node depends on. The
 * warning's `peers` say which servers those are:
 * - If it lists nodes, their servers.
 * - If it is missing, the node's *upstream* servers: the leader, and the server that the node replicates from.
 * - If it is empty, the upstream servers of every database. The node may then be a mere client, without a replica.
 */
function isExplainedByCut(
  { node, database: databaseId, peers }: Warning,
  database: DatabaseView,
  links: KnownLinks,
): boolean {
  const { replicas, traits } = database;
  const ownReplica = replicas.find((one) => one.node === node);
  // A failover manager such as Pacemaker stops everything on a node that misses any link, so this explains every
  // warning about that node.
  if (traits.needsAllLinks === true && ownReplica?.cutFrom !== undefined) return true;
  const dependsOnAllDatabases = peers?.length === 0;
  const isAboutOtherDatabase = databaseId !== undefined && databaseId !== database.id;
  if (isAboutOtherDatabase && !dependsOnAllDatabases) return false;
  // A warning that names no node is explained by any cut.
  if (node === undefined) return replicas.some(isCutFromReplicaOrClient);

  const isCutFromOwnReplica = (other: Replica) => isCutFrom(ownReplica, other.node);
  if (peers !== undefined && peers.length > 0)
    return replicas.filter((other) => peers.includes(other.node)).some(isCutFromOwnReplica);
  const replicationSource = ownReplica?.sync?.node;
  const upstreamReplicas = replicas.filter((other) => other.leads === true || other.node === replicationSource);
  if (!dependsOnAllDatabases) return upstreamReplicas.some(isCutFromOwnReplica);
  // Only replicas have `cutFrom`. For a mere client, look at the links to the server's peer port and client port.
  const isPortCut = (other: Replica) =>
    [getPeerTraffic(database, other), getClientTraffic(database, links)].some((traffic) =>
      links.isCut(node, other.node, traffic),
    );
  return upstreamReplicas.some((other) => isCutFromOwnReplica(other) || isPortCut(other));
}

const isCutFromReplicaOrClient = ({ cutFrom, reachedBy }: Replica): boolean => (cutFrom ?? reachedBy) !== undefined;

/** Whether a link of the warning's node has a fault. True for a warning without a node. */
const hasFaultyLink = ({ node }: Warning, { faults }: Pick<KnownLinks, 'faults'>): boolean =>
  node === undefined || faults.some(({ from, to }) => from === node || to === node);

/** Replaces a warning's advice with healing the links, which should come before any other repair. */
function blameLinks({ name }: WarnedLab, warning: Warning, links: KnownLinks): Warning {
  const isCut = hasFaultyLink(warning, { faults: links.faults.filter(({ loss }) => loss === 100) });
  return {
    ...warning,
    ...advise(name, 'The faults of the links may be the cause. End them first', healRemedy),
    followsFrom: { code: isCut ? 'link/cut' : 'link/slow' },
  };
}
