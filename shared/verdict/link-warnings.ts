import type { KnownLinks } from './known-links.ts';
import { getClientTraffic, getPeerTraffic } from './mark-links.ts';
import { isCutFrom, type DatabaseView } from '../model/database.ts';
import type { LabView } from '../model/lab.ts';
import type { Warning } from '../model/warning.ts';
import type { LabLink } from '../model/link.ts';
import type { WarningCode } from '../model/warning-codes.ts';
import { getTally } from './quorum.ts';
import { advise, quoteRemedy, type Advice } from './remedy.ts';
import { describeCuts, describeSlowLinks } from '../text/link-summary.ts';
import { formatList } from '../text/sentences.ts';

type WarnedLab = Pick<LabView, 'name' | 'networks' | 'databases' | 'warnings'>;

/** The description of one kind of link fault. `isTimed` is true if all faults of that kind expire by themselves. */
type LinkFaultText = Pick<Warning, 'code' | 'message'> & { readonly isTimed: boolean };

/** A cache: a lab has many views with the same links, and a large partition takes milliseconds to describe. */
const descriptionCache = new WeakMap<KnownLinks, readonly LinkFaultText[]>();

const heal = { do: 'heal' } as const;

/**
 * The codes of *symptoms*: warnings that servers cause about each other when a link is faulty. A warning with `peers`
 * (the nodes at the other end of the link) is a symptom too.
 */
const symptoms: readonly WarningCode[] = [
  'database/disagreement',
  'replica/behind',
  'replica/not-in-sync',
  'replica/offline',
  'replica/unreachable',
];

/** Whether a link fault can be the cause of a warning. */
export const isLinkSymptom = ({ code, peers }: Warning): boolean => symptoms.includes(code) || peers !== undefined;

/**
 * Rewrites the warnings of a lab whose links have faults. Warnings about the faults come first. A warning that only
 * describes the effect of a cut is dropped. A warning that a fault may have caused is changed to advise healing the
 * links.
 * @param lab its databases must have been marked by `markLinks`
 */
export function withLinkWarnings(lab: WarnedLab, links: KnownLinks): readonly Warning[] {
  if (links.all.length === 0) return lab.warnings;
  const faults = descriptionCache.get(links) ?? describeFaults(lab, links.all);
  descriptionCache.set(links, faults);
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
    ...faults.map(({ isTimed, ...fault }, index) => ({
      ...fault,
      ...healAdvice(lab, isTimed),
      ...(index === 0 && quote && { quote }),
    })),
    ...cutDatabases.flatMap((one) => buildNoQuorumWarning(lab, one)),
    ...otherWarnings,
  ];
}

/** Describes the link faults, grouped by port, and into cuts and other faults. */
function describeFaults(lab: WarnedLab, faultyLinks: readonly LabLink[]): readonly LinkFaultText[] {
  const linksByKind = new Map<string, LabLink[]>();
  for (const link of faultyLinks.toSorted((a, b) => b.loss - a.loss)) {
    const key = `${link.loss === 100} ${link.port}`;
    const sameKind = linksByKind.get(key);
    if (sameKind === undefined) linksByKind.set(key, [link]);
    else sameKind.push(link);
  }
  return [...linksByKind.values()].map((links) => {
    // The first link stands for its group, which is never empty.
    const [{ loss, port } = { loss: 0, port: undefined }] = links;
    const networkTitles = lab.networks
      .filter(({ role }) => links.some(({ network }) => network === role))
      .map(({ title }) => title);
    const where = [
      ...(port === undefined ? [] : [` on port ${port}`]),
      ...(networkTitles.length === lab.networks.length ? [] : [` in the ${formatList(networkTitles)} network`]),
    ];
    return {
      code: loss === 100 ? 'link/cut' : 'link/slow',
      message: `${loss === 100 ? describeCuts(links) : describeSlowLinks(links)}${where.join('')}.`,
      isTimed: links.every(({ until }) => until !== undefined),
    };
  });
}

/**
 * Advises healing the links. During a split brain under a failover manager, healing loses writes, so the advice then
 * has no remedy that the app could offer as a button.
 */
function healAdvice({ name, databases }: WarnedLab, isTimed: boolean): Advice {
  const manager = databases.find((one) => one.promotedBy !== undefined && getTally(one).state === 'split')?.promotedBy;
  if (manager !== undefined)
    return { fix: `After ${quoteRemedy(name, heal)}, ${manager} chooses which side loses its writes.` };
  return advise(name, isTimed ? 'This ends by itself. To end it now' : 'To end this fault', heal);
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
      ...advise(name, 'The cut links are the cause', heal),
      database: database.id,
    },
  ];
}

/**
 * Changes the advice for a split brain across a cut to heal the links first: one side can only follow the other once it
 * reaches it.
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
    fix: `First the sides must reach each other: ${quoteRemedy(name, heal)}. ${warning.fix ?? ''}`,
    remedies: [heal],
  };
}

/**
 * Whether a cut explains a warning, because the cut separates the warning's node from the relevant peers. These are:
 * - the warning's `peers`, if it names any;
 * - without `peers`, the leader or replication source in the warning's database;
 * - with empty `peers`, the leader or source in any database, whether the node connects as a peer or as a client.
 * A warning without a node is explained by any cut in its database.
 */
function isExplainedByCut(
  { node, database: id, peers }: Warning,
  databases: readonly DatabaseView[],
  links: KnownLinks,
): boolean {
  // Whether the warning can be about this database.
  const isConcerned = (one: DatabaseView) => peers?.length === 0 || id === undefined || one.id === id;
  return databases.some((database) => {
    const { replicas, traits } = database;
    const replica = replicas.find((one) => one.node === node);
    // A failover manager such as Pacemaker stops everything on a node that has left its group, whichever link is
    // missing.
    if (traits.needsAllLinks === true && replica?.cutFrom !== undefined) return true;
    if (!isConcerned(database)) return false;
    // A replica has `cutFrom` if a cut separates it from a peer, and `reachedBy` if a cut keeps some clients away.
    if (node === undefined) return replicas.some(({ cutFrom, reachedBy }) => (cutFrom ?? reachedBy) !== undefined);
    const isRelevantPeer = ({ node: other, leads }: (typeof replicas)[number]) =>
      peers !== undefined && peers.length > 0 ? peers.includes(other) : leads === true || other === replica?.sync?.node;
    const isCutOnAnyPort = (other: (typeof replicas)[number]) =>
      [getPeerTraffic(database, other), getClientTraffic(database, links)].some((traffic) =>
        links.isCut(node, other.node, traffic),
      );
    return replicas
      .filter(isRelevantPeer)
      .some((other) => isCutFrom(replica, other.node) || (peers?.length === 0 && isCutOnAnyPort(other)));
  });
}

/** Whether a link of the warning's node has a fault. True for a warning without a node. */
const hasFaultyLink = ({ node }: Warning, { all }: KnownLinks): boolean =>
  node === undefined || all.some(({ from, to }) => from === node || to === node);

/** Replaces a warning's advice with healing the links, which should come before any other repair. */
const blameLinks = ({ name }: WarnedLab, warning: Warning): Warning => ({
  ...warning,
  ...advise(name, 'The faults of the links may be the cause. End them first', heal),
});
