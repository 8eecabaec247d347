import { listed, plural } from '../../../../shared/text/sentences.ts';
import { allFields, type Field } from '../../parsing/check-fields.ts';
import type { Segment } from '../conditions.ts';

/** E.g. `still votes`, `are down`. Null if this is no yes-or-no field, or its value is not known. @param count of the subjects */
export function flagWords(field: string, value: unknown, count: number, still = ''): string | null {
  const meanings = field.split('.').reduce<Field | undefined>(inside, { fields: allFields });
  if (!Array.isArray(meanings) || typeof value !== 'boolean') return null;
  const one = String(meanings[value ? 0 : 1]);
  const many = one.replace(/^\w+/, (verb) => ({ is: 'are', does: 'do' })[verb] ?? verb.slice(0, -1));
  return plural(count, one, many).replace(/^(?:is |are )?/, (be) => `${be}${still}`);
}

function inside(field: Field | undefined, key: string): Field | undefined {
  if (typeof field !== 'object') return undefined;
  return 'items' in field ? field.items[key] : 'fields' in field ? field.fields[key] : undefined;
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
