import { hasThousands } from '../../../../shared/amounts/read-amount.ts';
import { allFields } from './view-facts.ts';

/** What a check asks: a part of the lab's view, or whether a command succeeds. */
export type Condition = ViewCondition | { readonly kind: 'command'; readonly node: string; readonly command: string };

export interface ViewCondition {
  readonly kind: 'view';
  readonly path: readonly Segment[];
  /** Null: it only has to exist (or with `not`, must not exist). */
  readonly compare: { readonly operator: Operator; readonly value: string } | null;
  readonly not: boolean;
}

/** One part of a path: a key, or the name, id or node of an item in a list. `*` stands for all items. */
export interface Segment {
  readonly name: string;
  /** Only items with these values, e.g. `members[status=ONLINE]`. */
  readonly where: readonly { readonly key: string; readonly value: string }[];
}

export const operators = ['!=', '<=', '>=', '=', '<', '>'] as const;
export type Operator = (typeof operators)[number];

/**
 * Parses the condition of a check:
 * - `members.node-2.status = ONLINE`: a field of `quorate inspect --json`. Items of lists are found by their name, id
 *   or node.
 * - `members[status=ONLINE] >= 2`: the length of a list.
 * - `members.node-3`, `not members.node-3`: whether it exists.
 * - `node-1$ ovn-nbctl ls-list | grep -q web`: whether a command succeeds. Returns what is wrong with it as text.
 */
export function readCondition(text: string): Condition | string {
  const typed = /^([a-z][a-z0-9-]*|\$\w+)\$\s*(\S[\s\S]*)$/.exec(text.trim());
  if (typed !== null) return { kind: 'command', node: typed[1] ?? '', command: typed[2] ?? '' };
  const not = /^not\s+/i.exec(text.trim());
  const rest = text.trim().slice(not?.[0].length ?? 0);
  const { path, end } = readPath(rest);
  if (path.length === 0) return 'A condition begins with a field of `quorate inspect --json`, e.g. `members.node-2`.';
  const left = rest.slice(end).trim();
  if (left.startsWith('[')) return 'A filter is written as `[key=value]`, and knows no other operator.';
  if (/^node-\d+$/.test(path[0]?.name ?? '') && path.length === 1)
    return `A condition cannot begin with the name of a node alone. ${forms}`;
  if (left === '') return { kind: 'view', path, compare: null, not: not !== null };
  const written = /^[!=<>~≠≤≥]+/.exec(left)?.[0] ?? '';
  const operator = operators.find((one) => one === (written === '==' ? '=' : written));
  if (joined.test(` ${left}`) && written === '') return oneEach;
  if (written === '' && !Object.hasOwn(allFields, path[0]?.name ?? '')) return `"${rest}" is not a condition. ${forms}`;
  if (operator === undefined) return `"${written || left}" is not an operator. Available: ${operators.join(' ')}`;
  if (not !== null) return '`not` cannot be combined with a comparison. Use `!=`.';
  const given = left.slice(written.length).trim();
  const value = unquoted(given);
  if (given === '') return `A value is missing after \`${operator}\`.`;
  if (value === given && joined.test(given)) return oneEach;
  if (value === given && /^["'“”‘’]|[=<>]/.test(given) && !/^[\w.-]+=\S+$/.test(given))
    return `"${given}" is not one value. Put a value with quotes or operators in straight quotes.`;
  if (/^[<>]/.test(operator) && Number.isNaN(Number(value))) return `\`${operator}\` needs a number, not "${value}".`;
  if (/^[<>]/.test(operator) && hasThousands(value))
    return `"${value}" can be read in two ways. Write ${value.replace('.', '')} or ${Number(value)}.`;
  return { kind: 'view', path, compare: { operator, value }, not: false };
}

const forms = 'Write e.g. `nodes.node-1.state = stopped`, `not members.node-2`, or `node-1$ COMMAND`.';

/** A second condition or value after the first. A text such as `up and running` is one value. */
const joined = /\s(?:and|or)\s+(?:not\s+)?(?:\S+[.[]\S|\S+\s*[!=<>]|node-\d|\d)|&&|\|\||[,;]\s*[a-z]+[.[]\S/i;
const oneEach = 'A check has one condition, without `and` or `or`. Write a check for each, or use `*` for all items.';

const unquoted = (value: string) => /^"([^"]*)"$|^'([^']*)'$/.exec(value)?.slice(1).join('') ?? value;

/** Names can contain letters, digits, `_`, `-` and `/`. Others are quoted, e.g. `nodes."my.node"`. */
const segment = /(?:"([^"]*)"|(\*|\$?[\w/-]+))((?:\[[\w-]+\s*=[^\]]*\])*)(\.?)/y;
const filter = /\[([\w-]+)\s*==?\s*([^\]]*?)\s*\]/g;

function readPath(text: string): { readonly path: readonly Segment[]; readonly end: number } {
  const path: Segment[] = [];
  segment.lastIndex = 0;
  let end = 0;
  for (let match = segment.exec(text); match !== null; match = segment.exec(text)) {
    const [, quoted, plain, filters = '', dot = ''] = match;
    const where = [...filters.matchAll(filter)].map(([, key = '', value = '']) => ({ key, value: unquoted(value) }));
    path.push({ name: quoted ?? plain ?? '', where });
    end = segment.lastIndex - dot.length;
    if (dot === '') break;
  }
  return { path, end };
}
