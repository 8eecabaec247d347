import { hasThousandsSeparator } from '../../../../shared/amounts/parse-amount.ts';
import { conditionFields } from './view-facts.ts';

/** The condition of a walkthrough check: a test on the lab's view, or a command that must succeed on a node. */
export type CheckCondition =
  | ViewCondition
  | { readonly kind: 'command'; readonly node: string; readonly command: string };

/** A condition on a field of the lab's view, e.g. `members.node-2.status = ONLINE`. */
export interface ViewCondition {
  readonly kind: 'view';
  readonly path: readonly PathSegment[];
  /** Null if the condition only tests whether the field exists. */
  readonly comparison: { readonly operator: ComparisonOperator; readonly value: string } | null;
  /** Whether the field must not exist. */
  readonly isNegated: boolean;
}

/** One segment of a path: a key, or the name, ID or node of an item in a list. `*` stands for all items. */
export interface PathSegment {
  readonly name: string;
  /** Filters that keep only the items with these values, e.g. `members[status=ONLINE]`. */
  readonly filters: readonly { readonly key: string; readonly value: string }[];
}

export const comparisonOperators = ['!=', '<=', '>=', '=', '<', '>'] as const;
export type ComparisonOperator = (typeof comparisonOperators)[number];

/**
 * Parses the condition of a check:
 * - `members.node-2.status = ONLINE`: a field of `quorate inspect --json`. Items of lists are found by their name, ID
 *   or node.
 * - `members[status=ONLINE] >= 2`: the length of a list.
 * - `members.node-3`, `not members.node-3`: whether it exists.
 * - `node-1$ ovn-nbctl ls-list | grep -q web`: whether a command succeeds.
 * @returns the condition, or an error message if the text is invalid
 */
export function parseCheckCondition(text: string): CheckCondition | string {
  // A node or a variable, a `$` as the prompt, and a command, e.g. `node-1$ true` or `$leader$ true`.
  const commandMatch = /^([a-z][a-z0-9-]*|\$\w+)\$\s*(\S[\s\S]*)$/.exec(text.trim());
  if (commandMatch !== null) return { kind: 'command', node: commandMatch[1] ?? '', command: commandMatch[2] ?? '' };
  return parseViewCondition(text.trim());
}

/** Parses the form `[not] PATH [OPERATOR VALUE]`, from left to right. Returns an error message if it is invalid. */
function parseViewCondition(text: string): ViewCondition | string {
  const notPrefix = /^not\s+/i.exec(text);
  const expression = text.slice(notPrefix?.[0].length ?? 0);
  const { path, end } = parsePath(expression);
  const afterPath = expression.slice(end).trim();
  const pathError = findPathError(path, afterPath);
  if (pathError !== null) return pathError;
  if (afterPath === '') return { kind: 'view', path, comparison: null, isNegated: notPrefix !== null };

  // Also read operators that do not exist, such as `~` or `≠`, so that the error can name them.
  const operatorText = /^[!=<>~≠≤≥]+/.exec(afterPath)?.[0] ?? '';
  if (operatorText === '') return explainMissingOperator(expression, path, afterPath);
  const normalisedOperator = operatorText === '==' ? '=' : operatorText;
  const operator = comparisonOperators.find((one) => one === normalisedOperator);
  if (operator === undefined) return describeUnknownOperator(operatorText);
  if (notPrefix !== null) return '`not` cannot be combined with a comparison. Use `!=`.';

  const valueText = afterPath.slice(operatorText.length).trim();
  const valueError = findValueError(valueText, operator);
  if (valueError !== null) return valueError;
  return { kind: 'view', path, comparison: { operator, value: unquote(valueText) }, isNegated: false };
}

/** Returns the error message for a path that is missing or malformed, or null. */
function findPathError(path: readonly PathSegment[], afterPath: string): string | null {
  if (path.length === 0) return 'A condition begins with a field of `quorate inspect --json`, e.g. `members.node-2`.';
  // The path includes all valid filters, so a bracket after it begins an invalid one, e.g. `[term>2]`.
  if (afterPath.startsWith('[')) return 'A filter is written as `[key=value]`, and knows no other operator.';
  const isBareNodeName = /^node-\d+$/.test(path[0]?.name ?? '') && path.length === 1;
  return isBareNodeName ? `A condition cannot begin with the name of a node alone. ${syntaxHint}` : null;
}

/**
 * Returns the error message for a path that is followed by something other than an operator. That is a second condition
 * (`members.node-2 and members.node-3`), prose (`the lab works`), or a word in place of an operator (`warnings is 0`).
 */
function explainMissingOperator(expression: string, path: readonly PathSegment[], afterPath: string): string {
  // The pattern needs the space before `and` or `or`, which was trimmed.
  if (multipleConditionsPattern.test(` ${afterPath}`)) return oneConditionMessage;
  const beginsWithKnownField = Object.hasOwn(conditionFields, path[0]?.name ?? '');
  return beginsWithKnownField
    ? describeUnknownOperator(afterPath)
    : `"${expression}" is not a condition. ${syntaxHint}`;
}

const describeUnknownOperator = (text: string): string =>
  `"${text}" is not an operator. Available: ${comparisonOperators.join(' ')}`;

/** Returns the error message for the text after an operator, or null if it is one value that suits the operator. */
function findValueError(valueText: string, operator: ComparisonOperator): string | null {
  const value = unquote(valueText);
  if (valueText === '') return `A value is missing after \`${operator}\`.`;
  const isUnquoted = value === valueText;
  if (isUnquoted && multipleConditionsPattern.test(valueText)) return oneConditionMessage;
  const hasStrayQuoteOrOperator = /^["'“”‘’]|[=<>]/.test(valueText);
  // A value such as `mtu=1400` needs no quotes, despite its `=`.
  const isKeyValuePair = /^[\w.-]+=\S+$/.test(valueText);
  if (isUnquoted && hasStrayQuoteOrOperator && !isKeyValuePair)
    return `"${valueText}" is not one value. Put a value with quotes or operators in straight quotes.`;
  const needsNumber = /^[<>]/.test(operator);
  if (needsNumber && Number.isNaN(Number(value))) return `\`${operator}\` needs a number, not "${value}".`;
  // For example, `1.000` can mean one or a thousand.
  if (needsNumber && hasThousandsSeparator(value))
    return `"${value}" can be read in two ways. Write ${value.replace('.', '')} or ${Number(value)}.`;
  return null;
}

const syntaxHint = 'Write e.g. `nodes.node-1.state = stopped`, `not members.node-2`, or `node-1$ COMMAND`.';

/**
 * Matches a second condition or value after the first, e.g. `and members.node-3`, `or node-2`, `&&` or
 * `, nodes.node-1`. A text such as `up and running` is one value.
 */
const multipleConditionsPattern =
  /\s(?:and|or)\s+(?:not\s+)?(?:\S+[.[]\S|\S+\s*[!=<>]|node-\d|\d)|&&|\|\||[,;]\s*[a-z]+[.[]\S/i;
const oneConditionMessage =
  'A check has one condition, without `and` or `or`. Write a check for each, or use `*` for all items.';

/** Removes the double or single quotes around a value, if it has any. */
function unquote(value: string): string {
  const [, doubleQuoted, singleQuoted] = /^"([^"]*)"$|^'([^']*)'$/.exec(value) ?? [];
  return doubleQuoted ?? singleQuoted ?? value;
}

/**
 * Matches one path segment, e.g. `members[status=ONLINE].`. Its groups are a quoted name, an unquoted name or `*`, the
 * filters, and the dot before the next segment. A name is quoted if it has other characters than letters, digits, `_`,
 * `-` and `/`, e.g. `nodes."my.node"`.
 */
const segmentPattern = /(?:"([^"]*)"|(\*|\$?[\w/-]+))((?:\[[\w-]+\s*=[^\]]*\])*)(\.?)/y;
/** Matches one filter, e.g. `[status=ONLINE]`, and captures its key and value. */
const filterPattern = /\[([\w-]+)\s*==?\s*([^\]]*?)\s*\]/g;

/** Parses the path at the start of the text, and returns it with the offset at which it ends. */
function parsePath(text: string): { readonly path: readonly PathSegment[]; readonly end: number } {
  const path: PathSegment[] = [];
  segmentPattern.lastIndex = 0;
  let endOffset = 0;
  for (let match = segmentPattern.exec(text); match !== null; match = segmentPattern.exec(text)) {
    const [, quoted, unquoted, filtersText = '', dot = ''] = match;
    const filters = [...filtersText.matchAll(filterPattern)].map(([, key = '', value = '']) => ({
      key,
      value: unquote(value),
    }));
    path.push({ name: quoted ?? unquoted ?? '', filters });
    endOffset = segmentPattern.lastIndex - dot.length;
    if (dot === '') break;
  }
  return { path, end: endOffset };
}
