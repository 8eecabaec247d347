import { followers, inSync } from './activity.ts';
import { canWrite } from './can-write.ts';
import { copyWords } from './copy-words.ts';
import { KnownLinks } from './known-links.ts';
import { mayRegroup, reachWords } from './link-needs.ts';
import { viewWithLinks, withLinks, withPartition } from '../links/change.ts';
import { labLinks } from '../links/reach.ts';
import { clientTraffic, markLinks, peerTraffic } from './mark-links.ts';
import { hasVotes, type DatabaseView, type Replica } from '../model/database.ts';
import type { LabView } from '../model/lab.ts';
import type { LabLink, LinkInput } from '../model/link.ts';
import { tallyOf } from './quorum.ts';
import { someNodes } from '../text/link-summary.ts';
import { listed } from '../text/sentences.ts';
import { verdictOf } from './verdict.ts';
import { without } from '../without.ts';

/** Stands for the names of the databases, so that a sentence is said once for all that it applies to. */
const subject = '{databases}';

/**
 * What happens if these links are set, in sentences without a full stop: who goes on writing, which side has the
 * majority, whether a split can follow, and what the lab can lose then. Never empty. It changes nothing.
 * @param wanted a link without a network applies to all
 * @param how a `partition` replaces the earlier cuts
 */
export function linkForecast(
  view: LabView,
  wanted: readonly LinkInput[],
  how: 'link' | 'partition' = 'link',
): readonly string[] {
  if (view.databases.every((one) => tallyOf(one).state === 'unknown'))
    return ['The state of the databases is not known, so there is no forecast'];
  const added = wanted.flatMap((link) =>
    view.networks
      .filter(({ role }) => (link.network ?? role) === role)
      .map(({ role }) => ({ ...link, network: role }) as LabLink),
  );
  const linked = viewWithLinks(view, (how === 'link' ? withLinks : withPartition)(labLinks(view), added));
  const links = new KnownLinks(linked);
  const after = { ...linked, databases: view.databases.map((one) => markLinks(unmarked(one), links)) };
  const said = new Map<string, string[]>();
  for (const database of after.databases)
    for (const sentence of outcomeOf(database, after, links))
      said.set(sentence, [...(said.get(sentence) ?? []), database.short]);
  const sentences = [...said].map(([sentence, shorts]) => sentence.replace(subject, listed(shorts)));
  const margin = canWrite(after, []).can ? verdictOf({ ...after, warnings: [] }, 0).clause : undefined;
  return [
    ...(sentences.length === 0 ? ['The databases are not affected'] : sentences),
    ...(margin === undefined ? [] : [`Afterwards, the lab ${margin}`]),
  ];
}

/** Without the marks of the present links, and without what its servers report because of them. */
function unmarked(database: DatabaseView): DatabaseView {
  const replicas = database.replicas.map((marked): Replica => {
    const replica = without(marked, 'cutFrom', 'farFrom', 'reachedBy');
    if (marked.cutFrom === undefined) return replica;
    const { role, sync } = replica;
    return {
      ...without(replica, 'peers', 'impaired'),
      role: role === 'candidate' ? null : role,
      index: null,
      ...(sync === undefined ? {} : { sync: { ...sync, connected: true } }),
    };
  });
  const hasCuts = database.replicas.some(({ cutFrom, reachedBy }) => (cutFrom ?? reachedBy) !== undefined);
  return { ...(hasCuts ? without(database, 'outage', 'predictions') : database), replicas };
}

function outcomeOf(database: DatabaseView, lab: LabView, links: KnownLinks): readonly string[] {
  const { state, leader } = tallyOf(database);
  if (state === 'unknown') return [];
  const hasCuts = database.replicas.some(({ cutFrom }) => cutFrom !== undefined);
  const cuts = !hasCuts ? [] : hasVotes(database) ? voteOutcome(database) : copyOutcome(database, lab);
  const own = database.replicas.find(({ node }) => node === leader);
  // The sentence about a cut already names its sides.
  const isHidden = own?.reachedBy !== undefined && own.cutFrom === undefined && database.traits.forwardsWrites !== true;
  const clients = isHidden ? [`${reachWords(database, own)}, so other clients cannot write to ${subject}`] : [];
  return [...cuts, ...clients, ...slowOutcome(database, links)];
}

function voteOutcome(database: DatabaseView): readonly string[] {
  const { state, voting, voters, needed, leader, members } = tallyOf(database);
  const { manager } = database.traits;
  if (state === 'lost') {
    const effect = database.withoutQuorum === undefined ? ', so writes stop' : '';
    return [`No side has the ${needed} of ${voters} votes for ${subject}${effect}`];
  }
  const out = database.replicas.filter(
    ({ node, answers }) => answers && members.includes(node) && !voting.includes(node),
  );
  if (mayRegroup(database, tallyOf(database)))
    return [`${subject} needs all links within its group, and chooses ${voting.length} of ${voters} members for it`];
  const side = `${someNodes(voting)} keep the quorum of ${subject} (${voting.length} of ${voters})`;
  if (manager !== undefined) return [side];
  const rest = out.length === 0 ? [] : [`Writes fail on ${someNodes(out.map(({ node }) => node))}`];
  return [`${side}, and ${leader === null ? 'elect a new leader' : 'writes go on without an election'}`, ...rest];
}

function copyOutcome(database: DatabaseView, lab: LabView): readonly string[] {
  const { state, leader } = tallyOf(database);
  const own = database.replicas.find(({ node }) => node === leader);
  if (state !== 'quorum' || own === undefined) return [];
  const words = copyWords(database);
  const far = database.replicas.filter(
    (one) => one.kind === 'standby' && one.answers && !inSync(database).includes(one),
  );
  const names = far.map(({ node }) => node);
  const managed = managerOutcome(database, lab, own.node);
  if (managed !== null) return managed;
  // With an entry, the clients on its own node go through that, too.
  if (own.reachedBy?.length === 0 && lab.nodes.some(({ entry }) => entry === true))
    return [`Clients no longer reach ${words.theActive}, ${own.node}, so writes to ${subject} stop`];
  if (far.length === 0) return [`Replication of ${subject} goes on`];
  const { count = 0, among = followers(database) } = database.needsFollowers ?? {};
  const waits = among.filter((node) => !names.includes(node) && own.cutFrom?.includes(node) !== true).length < count;
  const clients = own.reachedBy?.length === 0 ? ', but only from its own clients' : '';
  return [
    waits
      ? `Commits to ${subject} on ${own.node} wait, because too few ${words.backup}s confirm them`
      : `${own.node} goes on taking writes to ${subject}${clients}`,
    `${someNodes(names)} ${names.length === 1 ? 'gets' : 'get'} no more writes`,
    ...(database.promotedBy === undefined
      ? [
          `Promoting ${someNodes(names, 'or')} can cause split brain${waits ? '' : `, and loses what ${own.node} acknowledges meanwhile`}`,
        ]
      : []),
  ];
}

/** What a manager does with the active copy. Null if it leaves it where it is. */
function managerOutcome(database: DatabaseView, lab: LabView, active: string): readonly string[] | null {
  const { promotedBy, predictions = [] } = database;
  const group = lab.databases.find(({ traits }) => traits.manager !== undefined);
  if (promotedBy === undefined || group === undefined) return null;
  const { state, voting } = tallyOf(group);
  const cutFrom = group.replicas.find(({ node }) => node === active)?.cutFrom;
  if (cutFrom === undefined || state === 'unknown') return null;
  const { withoutQuorum } = group;
  const split = `${active} stays active, and ${promotedBy} promotes another copy of ${subject} beyond the cut: split brain`;
  if (withoutQuorum === 'continues') return [split];
  if (state === 'lost') return withoutQuorum === undefined ? [`${promotedBy} stops ${subject} on all nodes`] : null;
  if (mayRegroup(group, tallyOf(group)))
    return [`If ${active} is left out, ${promotedBy} promotes another copy of ${subject}`];
  if (voting.includes(active)) return null;
  const fails = predictions.find((one) => one.without.join() === active)?.fails;
  if (fails !== undefined) return [`${active} is left out. ${fails}`];
  if (withoutQuorum === 'freezes') return [split];
  return [
    `${promotedBy} stops ${subject} on ${active}, and promotes ${someNodes(voting, 'or')}`,
    `What ${active} acknowledges until then is lost`,
  ];
}

function slowOutcome(database: DatabaseView, links: KnownLinks): readonly string[] {
  const copies = database.replicas.filter(({ kind }) => kind !== 'none');
  const ways = copies.flatMap((server) =>
    copies.flatMap(({ node }) =>
      [peerTraffic(database, server), clientTraffic(database, links)].map((traffic) => ({ node, server, traffic })),
    ),
  );
  const isSlow = ways.some(({ node, server, traffic }) => links.isSlow(node, server.node, traffic));
  if (!isSlow) return [];
  const isUnsafe = database.traits.manager !== undefined || copies.some(({ farFrom }) => farFrom !== undefined);
  return [
    isUnsafe
      ? `The voters of ${subject} may lose each other over these links`
      : `Requests to ${subject} can take longer, and so can replication`,
  ];
}
