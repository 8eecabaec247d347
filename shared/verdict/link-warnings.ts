import type { KnownLinks } from './known-links.ts';
import { getClientTraffic, getPeerTraffic } from './mark-links.ts';
import { isCutFrom, type DatabaseView, type Replica } from '../model/database.ts';
import type { LabView } from '../model/lab.ts';
import type { Warning } from '../model/warning.ts';
import type { LabLink } from '../model/link.ts';
import type { WarningCode } from '../model/warning-codes.ts';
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

/** The codes of warnings that one server reports about another when the link between them is faulty. */
const symptomCodes: readonly WarningCode[] = [
  'database/disagreement',
  'replica/behind',
  'replica/not-in-sync',
  'replica/offline',
  'replica/unreachable',
];

/**
 * Whether a link fault can be the cause of a warning. That includes every warning that has `peers`, the nodes at the
 * other end of a link.
 */
export const isLinkSymptom = ({ code, peers }: Warning): boolean => symptomCodes.includes(code) || peers !== undefined;

/**
 * Rewrites the warnings of a lab whose links have faults:
 * - Warnings about the faults come first.
 * - A warning that a cut explains is dropped.
 * - A warning that a fault may have caused is changed to advise healing the links.
 * - Lost quorum and split brain get their own advice if the database's links are cut.
 * @param lab its databases must have been marked by `withLinkFaultEffects`
 */
export function withLinkWarnings(lab: WarnedLab, links: KnownLinks): readonly Warning[] {
  if (links.faults.length === 0) return lab.warnings;
  const faultTexts = descriptionCache.get(links) ?? describeFaults(lab, links.faults);
  descriptionCache.set(links, faultTexts);
  const cutDatabases = lab.databases.filter(({ replicas }) => replicas.some(({ cutFrom }) => cutFrom !== undefined));
  const explainedWarnings = lab.warnings.filter(
    (warning) => isLinkSymptom(warning) && isExplainedByCut(warning, lab.databases, links),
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
    return mayBeCausedByLinks ? [blameLinks(lab, warning)] : [warning];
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
 * has no remedy that the app could offer as a button.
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
  const unresponsiveMembers = database.replicas.filter(({ node, answers }) => !answers && members.includes(node));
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

/** Whether a cut explains a warning, because it separates the warning's node from a server that the node depends on. */
function isExplainedByCut(
  { node, database: databaseId, peers }: Warning,
  databases: readonly DatabaseView[],
  links: KnownLinks,
): boolean {
  const namedPeers = peers ?? [];
  // An empty `peers` list, unlike a missing one, says that the node needs the leader or source of every database.
  const dependsOnAllDatabases = peers?.length === 0;
  const isConcerned = (one: DatabaseView) => dependsOnAllDatabases || databaseId === undefined || one.id === databaseId;
  return databases.some((database) => {
    const { replicas, traits } = database;
    const replica = replicas.find((one) => one.node === node);
    // A failover manager such as Pacemaker stops everything on a node that misses any link, so this explains every
    // warning about that node.
    if (traits.needsAllLinks === true && replica?.cutFrom !== undefined) return true;
    if (!isConcerned(database)) return false;
    // A warning without a node is explained by any cut: between two replicas (`cutFrom`), or between a replica and its
    // clients (`reachedBy`).
    if (node === undefined) return replicas.some(({ cutFrom, reachedBy }) => (cutFrom ?? reachedBy) !== undefined);
    const isLeaderOrSource = (other: Replica) => other.leads === true || other.node === replica?.sync?.node;
    const isRelevantPeer = (other: Replica) =>
      namedPeers.length > 0 ? namedPeers.includes(other.node) : isLeaderOrSource(other);
    const isCutOnAnyPort = (other: Replica) =>
      [getPeerTraffic(database, other), getClientTraffic(database, links)].some((traffic) =>
        links.isCut(node, other.node, traffic),
      );
    return replicas
      .filter(isRelevantPeer)
      .some((other) => isCutFrom(replica, other.node) || (dependsOnAllDatabases && isCutOnAnyPort(other)));
  });
}

/** Whether a link of the warning's node has a fault. True for a warning without a node. */
const hasFaultyLink = ({ node }: Warning, { faults }: KnownLinks): boolean =>
  node === undefined || faults.some(({ from, to }) => from === node || to === node);

/** Replaces a warning's advice with healing the links, which should come before any other repair. */
const blameLinks = ({ name }: WarnedLab, warning: Warning): Warning => ({
  ...warning,
  ...advise(name, 'The faults of the links may be the cause. End them first', healRemedy),
});
