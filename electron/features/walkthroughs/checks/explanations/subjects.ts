import type { LabFacts } from '../../../../../shared/public/index.ts';
import { hasElections } from '../../../../../shared/model/replication.ts';
import { listItemNames, type ViewItem, type ViewLocation } from '../find-in-view.ts';

/** A database as the conditions of walkthrough checks see it. */
export type DatabaseInFacts = LabFacts['databases'][number];

/**
 * Returns the database that a field below `databases` belongs to. A field's location has its path without the names of
 * items, e.g. `databases.replicas.leads`, and the list items along that path (`itemsOnPath`): here a database, then one
 * of its replicas.
 */
export const getOwningDatabase = ({ itemsOnPath }: ViewLocation): DatabaseInFacts =>
  itemsOnPath[0] as unknown as DatabaseInFacts;

/**
 * Returns the name of a database for use in a sentence, e.g. `OVN NB` or `PostgreSQL`. A title that ends in "database"
 * gives `the database`, and one that ends in "cluster" gets an article.
 */
export function describeDatabaseName({ title, short }: DatabaseInFacts): string {
  // oxlint-disable-next-line quorate/own-words -- only chooses an article, also for the titles in recipes of users
  const [isGenericDatabase, isCluster] = [title.endsWith(' database'), title.endsWith(' cluster')];
  if (isGenericDatabase) return 'the database';
  return isCluster ? `the ${title}` : short;
}

/**
 * Returns the nouns for the replica that accepts writes, and for one that only replicates. They come from the product's
 * own words, e.g. `primary` and `standby`.
 */
export function getRoleNouns(database: DatabaseInFacts) {
  const { leader, leaders, follower } = database.traits.words;
  // In a database with elections, a replica that only replicates has no vote, and is called a stand-by.
  const followerNoun = hasElections(database) ? 'stand-by' : follower;
  const isLeaderNoun = leaders !== undefined;
  // The product's word for the leader is a noun (`primary`) if it has a plural. Otherwise it is an adjective
  // (`active`), and needs `server`. Under a failover manager such as Pacemaker, that adjective is `promoted`.
  if (isLeaderNoun) return { leaderNoun: leader, leaderNounPlural: leaders, followerNoun };
  const hasFailoverManager = database.promotedBy !== undefined;
  const leaderNoun = `${hasFailoverManager ? 'promoted' : leader} server`;
  return { leaderNoun, leaderNounPlural: `${leaderNoun}s`, followerNoun };
}

/** Returns the name of a list item as the user knows it. */
export const getItemDisplayName = (item: ViewItem | undefined): string =>
  item === undefined
    ? 'the lab'
    : String(item['name'] ?? item['node'] ?? item['label'] ?? listItemNames(item)[0] ?? '');

/** The singular and plural nouns for the items of each list, by field path. */
export const listNouns: Readonly<Record<string, readonly [singular: string, plural: string]>> = {
  nodes: ['node', 'nodes'],
  'nodes.services': ['service', 'services'],
  tunnels: ['tunnel', 'tunnels'],
  links: ['bad link', 'bad links'],
  members: ['member', 'members'],
  'members.facts': ['detail', 'details'],
  databases: ['database', 'databases'],
  'databases.replicas': ['server', 'servers'],
  'logical.switches': ['logical switch', 'logical switches'],
  'logical.routers': ['logical router', 'logical routers'],
  'logical.ports': ['logical port', 'logical ports'],
  'logical.chassis': ['chassis', 'chassis'],
  entities: ['object', 'objects'],
  'entities.on': ['node', 'nodes'],
  'entities.facts': ['detail', 'details'],
  warnings: ['warning', 'warnings'],
  'verdict.expendable': ['expendable node', 'expendable nodes'],
  'verdict.expendableZones': ['expendable zone', 'expendable zones'],
  'nodes.addresses': ['address', 'addresses'],
  networks: ['network', 'networks'],
  'logical.gateways': ['gateway', 'gateways'],
  'workloads.instances': ['instance', 'instances'],
  'workloads.uplink.gateways': ['gateway', 'gateways'],
  'workloads.traffic': ['tested path', 'tested paths'],
};

/** Returns the singular and plural nouns for the items of a list. A list without its own nouns is called by its key. */
export function getListNouns(listPath: string): readonly [singular: string, plural: string] {
  const key = listPath.split('.').at(-1) ?? '';
  return listNouns[listPath] ?? [`entry in "${key}"`, `entries in "${key}"`];
}

/**
 * Describes the item that owns a field, as the subject of a sentence in a check's message, e.g. `the logical port vm1`.
 * A field has two owners if its path passes through two lists, e.g. a database and then one of its replicas.
 */
export function describeFieldOwner(location: ViewLocation): string {
  const { fieldPath, itemsOnPath } = location;
  const [outerItem, innerItem] = itemsOnPath;
  const [rootField, list] = fieldPath.split('.');
  if (outerItem === undefined) return 'the lab';
  if (rootField === 'databases') {
    const name = describeDatabaseName(getOwningDatabase(location));
    if (innerItem === undefined || list !== 'replicas') return name;
    // `OVN NB on node-1` names a server well, but `the database on node-1` would not.
    const isGenericName = name.startsWith('the ');
    return isGenericName
      ? `the server on ${getItemDisplayName(innerItem)}`
      : `${name} on ${getItemDisplayName(innerItem)}`;
  }
  if (rootField === 'tunnels' || rootField === 'links') {
    const noun = rootField === 'tunnels' ? 'tunnel' : 'link';
    return `the ${noun} from ${String(outerItem['from'])} to ${String(outerItem['to'])}`;
  }
  if (rootField === 'logical') return `the ${getListNouns(`logical.${list}`)[0]} ${getItemDisplayName(outerItem)}`;
  if (rootField === 'networks') return `the network ${String(outerItem['role'])}`;
  if (rootField === 'connections') return `the connection to ${String(outerItem['title'])}`;
  if (rootField === 'entities') return `the ${String(outerItem['kind'])} ${getItemDisplayName(outerItem)}`;
  return rootField === 'warnings' ? `the warning ${String(outerItem['code'])}` : getItemDisplayName(outerItem);
}

/**
 * Turns a phrase into a sentence with a full stop. It only capitalises common first words, so that names such as
 * `node-1` stay in lower case.
 */
export const toCheckSentence = (phrase: string): string =>
  `${phrase.replace(/^(?:the|there|no|none)(?= )/, (word) => `${word.charAt(0).toUpperCase()}${word.slice(1)}`)}.`;

/** Formats a count with its noun, e.g. `1 port` or `no ports`. */
export const formatCountOrNone = (count: unknown, singular: string, pluralNoun = `${singular}s`): string =>
  `${count === 0 ? 'no' : String(count)} ${count === 1 ? singular : pluralNoun}`;
