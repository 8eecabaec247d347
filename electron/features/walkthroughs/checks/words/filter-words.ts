import { listed, plural } from '../../../../../shared/text/sentences.ts';
import type { Segment } from '../conditions.ts';

const responds = ['responds', 'does not respond'] as const;

/** What the two values of a yes-or-no field mean. */
const meanings: Readonly<Record<string, readonly [yes: string, no: string]>> = {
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
 * E.g. `still votes`, `are down`. Null if this field has no such words, or its value is not known.
 * @param count of the subjects
 */
export function flagWords(field: string, value: unknown, count: number, still = ''): string | null {
  const one = typeof value === 'boolean' ? meanings[field]?.[value ? 0 : 1] : undefined;
  if (one === undefined) return null;
  const many = one.replace(/^\w+/, (verb) => ({ is: 'are', does: 'do' })[verb] ?? verb.slice(0, -1));
  return plural(count, one, many).replace(/^(?:is |are )?/, (be) => `${be}${still}`);
}

/** Kinds of replicas that are nouns. */
const copies = ['leader', 'voter', 'candidate', 'standby', 'spare'];

/** What the items of a list do that pass its filters, e.g. `are ONLINE and vote`. @param count of these items */
export function filterWords(list: string, where: Segment['where'], count: number): string {
  return listed(
    where.map(({ key, value }) => {
      const flag = flagWords(`${list}.${key}`, value === 'true' ? true : value === 'false' ? false : null, count);
      if (flag !== null) return flag;
      if (list === 'members' && key === 'role' && value === 'voter') return plural(count, 'votes', 'vote');
      if (key === 'state' || key === 'status') return `${plural(count, 'is', 'are')} ${value}`;
      if (list === 'databases.replicas' && key === 'kind' && copies.includes(value))
        return plural(count, `is a ${value}`, `are ${value}s`);
      if (list === 'databases.replicas' && key === 'leader') return `${plural(count, 'follows', 'follow')} ${value}`;
      if (list === 'links' && (key === 'from' || key === 'to'))
        return `${plural(count, 'leads', 'lead')} ${key} ${value}`;
      if (key === 'node') return `${plural(count, 'is', 'are')} on ${value}`;
      return `${plural(count, 'has', 'have')} the ${key} ${value}`;
    }),
  );
}
