import type { KnownLinks } from './known-links.ts';
import { clientTraffic, peerTraffic } from './mark-links.ts';
import { isCutFrom, type DatabaseView } from '../model/database.ts';
import type { LabView } from '../model/lab.ts';
import type { Warning } from '../model/warning.ts';
import type { LabLink } from '../model/link.ts';
import type { WarningCode } from '../model/warning-codes.ts';
import { tallyOf } from './quorum.ts';
import { advise, quoted, type Advice } from './remedy.ts';
import { cutSummary, slowSummary } from '../text/link-summary.ts';
import { listed } from '../text/sentences.ts';

type Warned = Pick<LabView, 'name' | 'networks' | 'databases' | 'warnings'>;

/** Faults of one kind in words. `ends`: all of them end by themselves. */
type Fault = Pick<Warning, 'code' | 'message'> & { readonly ends: boolean };

/** A lab has many views with the same links, and a large partition takes milliseconds to describe. */
const described = new WeakMap<KnownLinks, readonly Fault[]>();

const heal = { do: 'heal' } as const;

/** What servers report about each other when a link is bad. Products mark further warnings with `peers`. */
const symptoms: readonly WarningCode[] = [
  'database/disagreement',
  'replica/behind',
  'replica/not-in-sync',
  'replica/offline',
  'replica/unreachable',
];

/** Whether a bad link can be the cause of a warning. */
export const isSymptom = ({ code, peers }: Warning): boolean => symptoms.includes(code) || peers !== undefined;

/**
 * The warnings of a lab whose links have faults: these first, and then the others, without those that only describe the
 * effect of a cut.
 * @param lab its databases are marked by `markLinks`
 */
export function withLinkWarnings(lab: Warned, links: KnownLinks): readonly Warning[] {
  if (links.all.length === 0) return lab.warnings;
  const faults = described.get(links) ?? describe(lab, links.all);
  described.set(links, faults);
  const cut = lab.databases.filter(({ replicas }) => replicas.some(({ cutFrom }) => cutFrom !== undefined));
  const explained = lab.warnings.filter((warning) => isSymptom(warning) && isExplained(warning, lab.databases, links));
  // What a server says about the cut is kept.
  const quote = explained.find((one) => one.quote !== undefined)?.quote;
  const others = lab.warnings.flatMap((warning): readonly Warning[] => {
    const { code } = warning;
    const isOfCut = cut.some(({ id }) => id === warning.database);
    if (code === 'database/no-quorum' && isOfCut) return [];
    if (code === 'database/split' && isOfCut) return [afterHealing(lab, warning)];
    if (explained.includes(warning)) return [];
    return (isSymptom(warning) || code === 'client/unreachable') && isTouched(warning, links)
      ? [suspectLinks(lab, warning)]
      : [warning];
  });
  return [
    ...faults.map(({ ends, ...fault }, index) => ({
      ...fault,
      ...healAdvice(lab, ends),
      ...(index === 0 && quote && { quote }),
    })),
    ...cut.flatMap((one) => noQuorum(lab, one)),
    ...others,
  ];
}

/** One for the cuts and one for the other faults, of each port. */
function describe(lab: Warned, all: readonly LabLink[]): readonly Fault[] {
  const kinds = new Map<string, LabLink[]>();
  for (const link of all.toSorted((a, b) => b.loss - a.loss)) {
    const key = `${link.loss === 100} ${link.port}`;
    if (kinds.get(key)?.push(link) === undefined) kinds.set(key, [link]);
  }
  return [...kinds.values()].map((links) => {
    const [{ loss, port } = { loss: 0, port: undefined }] = links;
    const titles = lab.networks
      .filter(({ role }) => links.some(({ network }) => network === role))
      .map(({ title }) => title);
    const where = [
      ...(port === undefined ? [] : [` on port ${port}`]),
      ...(titles.length === lab.networks.length ? [] : [` in the ${listed(titles)} network`]),
    ];
    return {
      code: loss === 100 ? 'link/cut' : 'link/slow',
      message: `${loss === 100 ? cutSummary(links) : slowSummary(links)}${where.join('')}.`,
      ends: links.every(({ until }) => until !== undefined),
    };
  });
}

function healAdvice({ name, databases }: Warned, ends: boolean): Advice {
  const manager = databases.find((one) => one.promotedBy !== undefined && tallyOf(one).state === 'split')?.promotedBy;
  if (manager !== undefined)
    return { fix: `After ${quoted(name, heal)}, ${manager} chooses which side loses its writes.` };
  return advise(name, ends ? 'This ends by itself. To end it now' : 'To end this fault', heal);
}

/** Servers count their votes late, and the advice of a product is for voters that are down. */
function noQuorum({ name }: Warned, database: DatabaseView): readonly Warning[] {
  const { state, needed, voters, members } = tallyOf(database);
  if (state !== 'lost') return [];
  const down = database.replicas.filter(({ node, answers }) => !answers && members.includes(node));
  const silent = down.length === 0 ? '' : ` No response from ${listed(down.map(({ node }) => node))}.`;
  const message = `${database.short} has no quorum: over these links, no leader gets ${needed} of ${voters} votes.${silent}`;
  return [
    {
      code: 'database/no-quorum',
      message,
      ...advise(name, 'The cut links are the cause', heal),
      database: database.id,
    },
  ];
}

/** One side can only follow the other once it reaches it. */
function afterHealing({ name, databases }: Warned, warning: Warning): Warning {
  const database = databases.find(({ id }) => id === warning.database);
  const { leaders = [] } = database === undefined ? {} : tallyOf(database);
  const isApart = database?.replicas.some(
    (one) => leaders.includes(one.node) && leaders.some((node) => isCutFrom(one, node)),
  );
  if (isApart !== true || database?.promotedBy !== undefined) return warning;
  return {
    ...warning,
    fix: `First the sides must reach each other: ${quoted(name, heal)}. ${warning.fix ?? ''}`,
    remedies: [heal],
  };
}

/** Whether a cut keeps the node of a warning from those that it is about. */
function isExplained({ node, database: id, peers }: Warning, all: readonly DatabaseView[], links: KnownLinks): boolean {
  const isOwn = (one: DatabaseView) => peers?.length === 0 || id === undefined || one.id === id;
  return all.some((database) => {
    const { replicas, traits } = database;
    const own = replicas.find((one) => one.node === node);
    // A manager gives up everything on a node that has left its group, whichever link is missing.
    if (traits.needsAllLinks === true && own?.cutFrom !== undefined) return true;
    if (!isOwn(database)) return false;
    if (node === undefined) return replicas.some(({ cutFrom, reachedBy }) => (cutFrom ?? reachedBy) !== undefined);
    const isWanted = ({ node: other, leads }: (typeof replicas)[number]) =>
      peers !== undefined && peers.length > 0 ? peers.includes(other) : leads === true || other === own?.sync?.node;
    return replicas
      .filter(isWanted)
      .some(
        (other) =>
          isCutFrom(own, other.node) ||
          (peers?.length === 0 &&
            [peerTraffic(database, other), clientTraffic(database, links)].some((traffic) =>
              links.isCut(node, other.node, traffic),
            )),
      );
  });
}

const isTouched = ({ node }: Warning, { all }: KnownLinks): boolean =>
  node === undefined || all.some(({ from, to }) => from === node || to === node);

/** Nothing else should be tried on a node while its links are bad. */
const suspectLinks = ({ name }: Warned, warning: Warning): Warning => ({
  ...warning,
  ...advise(name, 'The faults of the links may be the cause. End them first', heal),
});
