import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import type { PathSegment } from '../conditions.ts';

const responds = ['responds', 'does not respond'] as const;

/** The phrases for the two values of each boolean field, by field path. */
const booleanPhrases: Readonly<Record<string, readonly [yes: string, no: string]>> = {
  'verdict.healthy': ['is healthy', 'is not healthy'],
  'nodes.cut': ['is disconnected from its networks', 'is connected to its networks'],
  'nodes.answers.answers': responds,
  'members.answers': responds,
  'databases.replicas.answers': responds,
  'databases.replicas.connected': ['is connected to a majority', 'is not connected to a majority'],
  'databases.replicas.leads': ['leads', 'does not lead'],
  'databases.replicas.votes': ['votes', 'does not vote'],
  'databases.replicas.sync.connected': ['is connected to its source', 'is not connected to its source'],
  'logical.ports.up': ['is up', 'is down'],
  'entities.pending': ['is pending', 'is not pending'],
};

/**
 * Returns the predicate that describes a boolean field, e.g. `still votes` or `are down`. Returns null if the field has
 * no phrases, or its value is not a boolean.
 * @param count the number of subjects, for singular or plural
 * @param still `still ` to say that the value has not changed yet, otherwise empty
 */
export function describeBooleanField(field: string, value: unknown, count: number, still = ''): string | null {
  const phrases = booleanPhrases[field];
  if (typeof value !== 'boolean' || phrases === undefined) return null;
  const singular = value ? phrases[0] : phrases[1];
  // Builds the plural by changing the first word, which is the verb: `is` to `are`, `does` to `do`, and e.g. `votes` to
  // `vote`.
  const pluralForm = singular.replace(/^\w+/, (verb) => ({ is: 'are', does: 'do' })[verb] ?? verb.slice(0, -1));
  // `still` goes after `is` or `are`, and before any other verb.
  return plural(count, singular, pluralForm).replace(/^(?:is |are )?/, (be) => `${be}${still}`);
}

/** The kinds of replicas that read as nouns. */
const nounKinds = ['leader', 'voter', 'candidate', 'standby', 'spare'];

/**
 * Describes the filters of a walkthrough condition as a predicate, e.g. `are ONLINE and vote`.
 * @param list the list's field path
 * @param count the number of matching items
 */
export function describeFilters(list: string, where: PathSegment['where'], count: number): string {
  return formatList(
    where.map(({ key, value }) => {
      const isBoolean = value === 'true' || value === 'false';
      const booleanValue = isBoolean ? value === 'true' : null;
      const booleanPhrase = describeBooleanField(`${list}.${key}`, booleanValue, count);
      if (booleanPhrase !== null) return booleanPhrase;
      if (list === 'members' && key === 'role' && value === 'voter') return plural(count, 'votes', 'vote');
      if (key === 'state' || key === 'status') return `${plural(count, 'is', 'are')} ${value}`;
      if (list === 'databases.replicas' && key === 'kind' && nounKinds.includes(value))
        return plural(count, `is a ${value}`, `are ${value}s`);
      if (list === 'databases.replicas' && key === 'leader') return `${plural(count, 'follows', 'follow')} ${value}`;
      if (list === 'links' && (key === 'from' || key === 'to'))
        return `${plural(count, 'leads', 'lead')} ${key} ${value}`;
      if (key === 'node') return `${plural(count, 'is', 'are')} on ${value}`;
      return `${plural(count, 'has', 'have')} the ${key} ${value}`;
    }),
  );
}
