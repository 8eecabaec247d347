import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import type { PathSegment } from '../conditions.ts';

const responsePhrases = ['responds', 'does not respond'] as const;

/** The phrases for the two values of each boolean field, by field path. */
const booleanPhrases: Readonly<Record<string, readonly [yes: string, no: string]>> = {
  'verdict.healthy': ['is healthy', 'is not healthy'],
  'nodes.cut': ['is disconnected from its networks', 'is connected to its networks'],
  'nodes.answers.answers': responsePhrases,
  'members.answers': responsePhrases,
  'databases.replicas.answers': responsePhrases,
  'databases.replicas.connected': ['is connected to a majority', 'is not connected to a majority'],
  'databases.replicas.leads': ['leads', 'does not lead'],
  'databases.replicas.votes': ['votes', 'does not vote'],
  'databases.replicas.sync.connected': ['is connected to its source', 'is not connected to its source'],
  'logical.ports.up': ['is up', 'is down'],
  'entities.pending': ['is pending', 'is not pending'],
};

/**
 * Returns the verb phrase that describes a boolean field, e.g. `still votes` or `are down`. Returns null if the field
 * has no phrases, or its value is not a boolean.
 * @param stillPrefix the text `still ` to say that the value has not changed yet, otherwise empty
 */
export function describeBooleanField(
  fieldPath: string,
  value: unknown,
  subjectCount: number,
  stillPrefix = '',
): string | null {
  const phrases = booleanPhrases[fieldPath];
  if (typeof value !== 'boolean' || phrases === undefined) return null;
  const singularForm = value ? phrases[0] : phrases[1];
  // Builds the plural by changing the first word, which is the verb: `is` to `are`, `does` to `do`, and e.g. `votes` to
  // `vote`.
  const pluralForm = singularForm.replace(/^\w+/, (verb) => ({ is: 'are', does: 'do' })[verb] ?? verb.slice(0, -1));
  // `still` goes after `is` or `are`, and before any other verb.
  return plural(subjectCount, singularForm, pluralForm).replace(
    /^(?:is |are )?/,
    (isOrAre) => `${isOrAre}${stillPrefix}`,
  );
}

/** The replica kinds that can follow "is a". */
const nounKinds = ['leader', 'voter', 'candidate', 'standby', 'spare'];

/**
 * Describes the filters that a walkthrough condition applies to a list, as a verb phrase, e.g. `are ONLINE and vote`.
 */
export function describeFilters(listPath: string, filters: PathSegment['filters'], subjectCount: number): string {
  return formatList(
    filters.map(({ key, value }) => {
      const isBoolean = value === 'true' || value === 'false';
      const booleanValue = isBoolean ? value === 'true' : null;
      const booleanPhrase = describeBooleanField(`${listPath}.${key}`, booleanValue, subjectCount);
      if (booleanPhrase !== null) return booleanPhrase;
      if (listPath === 'members' && key === 'role' && value === 'voter') return plural(subjectCount, 'votes', 'vote');
      if (key === 'state' || key === 'status') return `${plural(subjectCount, 'is', 'are')} ${value}`;
      if (listPath === 'databases.replicas' && key === 'kind' && nounKinds.includes(value))
        return plural(subjectCount, `is a ${value}`, `are ${value}s`);
      if (listPath === 'databases.replicas' && key === 'leader')
        return `${plural(subjectCount, 'follows', 'follow')} ${value}`;
      if (listPath === 'links' && (key === 'from' || key === 'to'))
        return `${plural(subjectCount, 'leads', 'lead')} ${key} ${value}`;
      if (key === 'node') return `${plural(subjectCount, 'is', 'are')} on ${value}`;
      return `${plural(subjectCount, 'has', 'have')} the ${key} ${value}`;
    }),
  );
}
