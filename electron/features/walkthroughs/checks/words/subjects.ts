import type { LabFacts } from '../../../../../shared/public/index.ts';
import { hasVotes } from '../../../../../shared/model/database.ts';
import { namesOf, type Item, type Reached } from '../find-in-view.ts';

export type Database = LabFacts['databases'][number];

/** The database that a place belongs to. Only for fields below `databases`. */
export const databaseAt = ({ owners }: Reached): Database => owners[0] as unknown as Database;

/** `OVN NB`, `PostgreSQL`, or `the database` for one whose short name only makes sense on a card. */
export function databaseName({ title, short }: Database): string {
  // oxlint-disable-next-line quorate/own-words -- only chooses an article, also for the titles in recipes of users
  return title.endsWith(' database') ? 'the database' : title.endsWith(' cluster') ? `the ${title}` : short;
}

/** What a product calls the copy that takes the writes, and the others. */
export function roleWords(database: Database) {
  const { leader, leaders, follower } = database.traits.words;
  const other = hasVotes(database) ? 'stand-by' : follower;
  if (leaders !== undefined) return { first: leader, firsts: leaders, other };
  const first = `${database.promotedBy === undefined ? leader : 'promoted'} server`;
  return { first, firsts: `${first}s`, other };
}

/** The name of an item as the user knows it. */
export const nameOf = (item: Item | undefined): string =>
  item === undefined ? 'the lab' : String(item['name'] ?? item['node'] ?? item['label'] ?? namesOf(item)[0] ?? '');

/** One and several items of each list. */
export const nouns: Readonly<Record<string, readonly [one: string, many: string]>> = {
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
  'nodes.addresses': ['address', 'addresses'],
  networks: ['network', 'networks'],
  'logical.gateways': ['gateway', 'gateways'],
};

/** One and several items of a list. One without nouns of its own is called by its key. */
export function nounOf(list: string): readonly [one: string, many: string] {
  const key = list.split('.').at(-1) ?? '';
  return nouns[list] ?? [`entry in "${key}"`, `entries in "${key}"`];
}

/** The item that has a field, as the subject of a sentence, e.g. `the logical port vm1`. */
export function subjectOf(place: Reached): string {
  const { field, owners } = place;
  const [first, second] = owners;
  const [part, list] = field.split('.');
  if (first === undefined) return 'the lab';
  if (part === 'databases') {
    const name = databaseName(databaseAt(place));
    if (second === undefined || list !== 'replicas') return name;
    return name.startsWith('the ') ? `the server on ${nameOf(second)}` : `${name} on ${nameOf(second)}`;
  }
  if (part === 'tunnels' || part === 'links')
    return `the ${part.slice(0, -1)} from ${String(first['from'])} to ${String(first['to'])}`;
  if (part === 'logical') return `the ${nounOf(`logical.${list}`)[0]} ${nameOf(first)}`;
  if (part === 'networks') return `the network ${String(first['role'])}`;
  if (part === 'connections') return `the connection to ${String(first['title'])}`;
  if (part === 'entities') return `the ${String(first['kind'])} ${nameOf(first)}`;
  return part === 'warnings' ? `the warning ${String(first['code'])}` : nameOf(first);
}

/** Ends a sentence. Names such as `node-1` keep their small letter. */
export const sentence = (words: string): string =>
  `${words.replace(/^(?:the|there|no|none)(?= )/, (word) => `${word.charAt(0).toUpperCase()}${word.slice(1)}`)}.`;

/** E.g. `1 port`, `no ports`. */
export const counted = (number: unknown, one: string, many = `${one}s`): string =>
  `${number === 0 ? 'no' : String(number)} ${number === 1 ? one : many}`;
