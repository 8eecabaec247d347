import type { LabState, Mark, NodeState, Quorum, ReplicaKind, Tunnel } from '../../../../shared/public/index.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import { describeUnknownName, listAllWarningCodes, type ExpectedLab } from './check-fields.ts';
import { conditionFields, type ConditionField, type ConditionFields } from '../checks/view-facts.ts';
import type { ComparisonOperator, ViewCondition } from '../checks/conditions.ts';
import { isAuxiliaryName, validateNodeName } from './node-names.ts';
import type { ProblemText } from './problems.ts';
import { listShellVariables } from '../variables.ts';

/** Builds the list of all values of a union type. The compiler checks that none is missing. */
const allValues =
  <T extends string>() =>
  <const L extends readonly T[]>(...values: L & ([T] extends [L[number]] ? unknown : never)): readonly string[] =>
    values;

/**
 * The possible values of fields: a fixed list, or any node or database of the lab. Other fields can contain any text.
 * The key is `PARENT.FIELD`, the last two field names of a condition's path, so `nodes.node-1.state` has the key
 * `nodes.state`. A top-level field has an empty parent.
 */
const possibleValues: Readonly<Record<string, readonly string[] | 'node' | 'database' | undefined>> = {
  '.state': allValues<LabState>()('forming', 'complete', 'incomplete', 'unknown'),
  'nodes.state': allValues<NodeState>()('created', 'running', 'paused', 'stopped', 'gone', 'unreachable'),
  'verdict.mark': allValues<Mark>()('ok', 'warn', 'danger', 'run', 'todo', 'stopped'),
  'tunnels.state': allValues<Tunnel['state']>()('up', 'half', 'down', 'unknown'),
  'quorum.state': allValues<Quorum['state']>()('quorum', 'no-leader', 'lost', 'split', 'unknown'),
  'replicas.kind': allValues<ReplicaKind>()(
    ...(['leader', 'voter', 'candidate', 'joining', 'active', 'standby', 'spare'] as const),
    ...(['frozen', 'unknown', 'gone', 'stopped', 'none'] as const),
  ),
  ...assignToFields('database', 'databases.id warnings.database'),
  ...assignToFields('node', 'nodes.name sync.node'),
  ...assignToFields(
    'node',
    'quorum.leader replicas.leader replicas.node ports.node tunnels.from tunnels.to links.from links.to on.node warnings.node',
  ),
};

const getPossibleValues = (key: string, lab: ExpectedLab) =>
  key === 'warnings.code' ? listAllWarningCodes(lab) : possibleValues[key];

/** Builds table entries that give the same value to each of the space-separated keys. */
function assignToFields<T>(value: T, fields: string): Record<string, T> {
  return Object.fromEntries(fields.split(' ').map((field) => [field, value]));
}

/**
 * The values that the products are known to report. A later version can have more, so another value only causes a
 * warning.
 */
const usualValues: Readonly<Record<string, readonly string[] | undefined>> = {
  'members.status':
    'online,offline,unreachable,evacuated,blocked,pending,standby,maintenance,no response,no database'.split(','),
  'members.role': 'leader,voter,stand-by,spare,pending,DC,member,host'.split(','),
  'replicas.role':
    'leader,follower,candidate,voter,learner,stand-by,spare,primary,standby,replica,active,backup,standalone,DC,member'.split(
      ',',
    ),
  'entities.state': 'Running,Stopped,Frozen,Error,Created,Pending,Errored,Started,Promoted,Unpromoted,UP,DOWN'.split(
    ',',
  ),
};

interface Comparison {
  /** The field's key as `PARENT.FIELD`, e.g. `nodes.state`. */
  readonly key: string;
  readonly field: ConditionField | undefined;
  readonly operator: ComparisonOperator;
  readonly value: string;
}

/**
 * Follows a condition's path, such as `members[role=voter].node-2.status`, through the schema. All its fields must
 * exist.
 * @returns an object with these keys:
 * - `comparisons`: one for each filter in the path, such as `role=voter`, and the condition's own comparison.
 * - `end`: whether the path ends at a value, a list, an item (an object), or in a field without a schema (`any`).
 * - `field` and `key`: the schema and the key of the path's last field.
 * - `fields`: the fields that could follow the path.
 */
function analysePath({ path, compare }: ViewCondition) {
  const comparisons: Comparison[] = [];
  // The fields that can follow the previous segment, and the name of their parent.
  let fields = conditionFields;
  let parent = '';
  // The last field of the path so far, with its key as `PARENT.FIELD`.
  let key = '';
  let field: ConditionField | undefined;
  // What the path has reached so far. `any` is a field without a schema, below which nothing can be checked.
  let end: 'value' | 'list' | 'item' | 'any' = 'item';
  for (const { name, where } of path) {
    // A segment after a list names one of its items.
    if (end === 'list') end = 'item';
    else if (end !== 'any') {
      field = fields[name];
      key = `${parent}.${name}`;
      // The schema of a list has `items`, and that of an object has `fields`. A plain value's schema is a string.
      const containerSchema =
        typeof field === 'object' ? (field as { items?: ConditionFields; fields?: ConditionFields }) : null;
      if (field === 'any') end = 'any';
      else if (containerSchema === null) end = 'value';
      else end = containerSchema.items ? 'list' : 'item';
      fields = containerSchema?.items ?? containerSchema?.fields ?? {};
      parent = name;
      for (const filter of where)
        comparisons.push({
          key: `${name}.${filter.key}`,
          field: fields[filter.key],
          operator: '=',
          value: filter.value,
        });
    }
  }
  if (compare !== null && end === 'value') comparisons.push({ ...compare, key, field });
  return { comparisons, end, fields, key, field };
}

const answersAlwaysExists: ProblemText = [
  '"answers" is always there.',
  'Write `answers.answers` to ask whether a node responds.',
];

/**
 * Returns a message and a fix if a check's condition is true whatever happens in the lab, otherwise null. This is only
 * a warning, because released versions of Quorate accept such files.
 */
export function detectAlwaysTrue(condition: ViewCondition, lab: ExpectedLab): ProblemText | null {
  if (condition.compare !== null) return null;
  const { end, key } = analysePath(condition);
  const name = condition.path.at(-1)?.name ?? '';
  if (key === 'nodes.answers' && end === 'item') return answersAlwaysExists;
  if (end === 'list')
    return [`"${name}" is a list, which exists even if it is empty.`, 'Compare its length, e.g. with `>= 1` or `= 0`.'];
  const fieldValues = getPossibleValues(key, lab);
  const hasFixedValues = typeof fieldValues === 'object';
  if (end === 'value' && hasFixedValues)
    return [`"${name}" always has a value.`, `Compare it with one of these: ${fieldValues.join(', ')}.`];
  return null;
}

/**
 * Returns a message and a fix if a check's condition, whose fields exist, can never become true in the lab; otherwise
 * null. It detects a logical network in a lab without one, an unknown variable, an unknown setting, an object that is
 * compared with a value, and a value that its field cannot have.
 */
export function detectNeverTrue(condition: ViewCondition, lab: ExpectedLab): ProblemText | null {
  const { path, compare } = condition;
  const { comparisons, end, fields, key } = analysePath(condition);
  const name = path.at(-1)?.name ?? '';
  const root = path[0]?.name ?? '';
  if (['logical', 'tunnels'].includes(root) && lab.recipe !== null && lab.recipe.hasNetwork !== true)
    return [`${lab.recipe.title} has no logical network, so "${root}" is always empty.`];
  const texts = [...path.flatMap((one) => [one.name, ...one.where.map(({ value }) => value)]), compare?.value ?? ''];
  // Besides the names of nodes, `lab.nodes` lists the variables that the walkthrough's front matter defines under
  // `find`, each with its `$`.
  const unknownVariable = [...listShellVariables(texts.join(' '))].find((one) => !lab.nodes.includes(`$${one}`));
  if (unknownVariable !== undefined && lab.recipe !== null)
    return [
      `$${unknownVariable} is not a name of \`find\`.`,
      'Saved outputs can only be used in the check of a command: `node-1$ COMMAND`.',
    ];
  const setting = path[1]?.name === 'settings' && root === 'request' ? path[2]?.name : undefined;
  if (setting !== undefined && lab.recipe?.parameters.some((one) => one.key === setting) === false)
    return [`${lab.recipe.title} has no setting "${setting}".`];
  if (key === 'nodes.answers' && end === 'item' && compare !== null) return answersAlwaysExists;
  // An object can only be compared to test whether it exists.
  if (end === 'item' && compare !== null && !['true', 'false', 'none'].includes(compare.value))
    return [`"${name}" has no value of its own.`, `Compare one of its fields: ${Object.keys(fields).join(', ')}.`];
  return comparisons.map((one) => validateComparison(one, lab)).find((why) => why !== null) ?? null;
}

/**
 * Validates the value and the operator of one comparison against the type of its field. The value `none` stands for a
 * missing field, and a `flag` is a field that is either true or missing.
 */
function validateComparison({ key, field, operator, value }: Comparison, lab: ExpectedLab): ProblemText | null {
  const name = key.slice(key.indexOf('.') + 1);
  if (field === 'flag' && value.toLowerCase() === 'false')
    return [`"${name}" is true or missing, so it is never false.`, 'Compare it with `none`.'];
  // Returns a list of the allowed values, or a kind of value (`number`, `node` or `database`), or undefined for any
  // text.
  const getAllowedKind = () => {
    if (field === 'boolean' || field === 'flag') return ['true', 'false'];
    return field === 'number' ? field : getPossibleValues(key, lab);
  };
  const kind = getAllowedKind();
  const allowed = kind === 'database' ? lab.recipe?.databases.map(({ id }) => id) : kind;
  if (allowed === 'number')
    return value === 'none' || /^-?\d+(?:\.\d+)?$/.test(value)
      ? null
      : [`"${name}" is a number, so it is never "${value}".`];
  if (allowed !== undefined && /[<>]/.test(operator)) return [`"${name}" is not a number.`, 'Use `=` or `!=`.'];
  // `none` is a valid value for every field except a state, which is never missing.
  if (allowed === undefined || (value === 'none' && name !== 'state')) return null;
  if (allowed === 'node') return isAuxiliaryName(value, lab) ? null : validateNodeName(value, lab);
  if (includesIgnoringCase(allowed, value)) return null;
  return describeUnknownName(value, allowed, `"${name}" is never`);
}

/**
 * Returns a message and a fix if a condition is probably not what the author meant, although a lab could satisfy it;
 * otherwise null.
 */
export function detectUnlikelyCondition(condition: ViewCondition, lab: ExpectedLab): ProblemText | null {
  const [root, item] = condition.path;
  if (root?.name === 'members' && item !== undefined && item.name !== '*') {
    const why = validateNodeName(item.name, lab);
    if (why !== null) return why;
  }
  for (const { key, value } of analysePath(condition).comparisons) {
    const usualFieldValues = usualValues[key];
    // Pacemaker's `UNCLEAN …` counts as offline, and a remark in parentheses is ignored.
    const baseValue = value.replace(/^UNCLEAN.*/, 'offline').replace(/ \(.*/, '');
    if (usualFieldValues === undefined || value === 'none' || includesIgnoringCase(usualFieldValues, baseValue))
      continue;
    const suggestion = didYouMean(value, usualFieldValues);
    const fix =
      suggestion === null ? '`quorate inspect LAB --json` shows the values of a lab.' : `Did you mean "${suggestion}"?`;
    return [`"${value}" is not a usual value of "${key}".`, fix];
  }
  return null;
}

const includesIgnoringCase = (allowed: readonly string[], value: string) =>
  allowed.some((one) => one.toLowerCase() === value.toLowerCase());
