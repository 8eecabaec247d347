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
 * The key is `PARENT.FIELD`, so the path `nodes.node-1.state`, in which `node-1` is an item of a list, has the key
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
  ...assignToKeys('database', 'databases.id warnings.database'),
  ...assignToKeys('node', 'nodes.name sync.node'),
  ...assignToKeys(
    'node',
    'quorum.leader replicas.leader replicas.node ports.node tunnels.from tunnels.to links.from links.to on.node warnings.node',
  ),
};

const getPossibleValues = (key: string, lab: ExpectedLab) =>
  key === 'warnings.code' ? listAllWarningCodes(lab) : possibleValues[key];

/** Builds table entries that give the same value to each of the space-separated keys. */
function assignToKeys<T>(value: T, keys: string): Record<string, T> {
  return Object.fromEntries(keys.split(' ').map((key) => [key, value]));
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
 * Follows a condition's path, such as `members[role=voter].node-2.status`, through the schema, and describes where it
 * ends. Also collects the comparisons: each filter in the path, such as `role=voter`, and the condition's own. All
 * fields of the path must exist.
 */
function analysePath({ path, comparison }: ViewCondition) {
  const comparisons: Comparison[] = [];
  let childFields = conditionFields;
  let parentName = '';
  let key = '';
  let field: ConditionField | undefined;
  // An `item` is an object. `any` is a field without a schema, below which nothing can be checked.
  let endsAt: 'value' | 'list' | 'item' | 'any' = 'item';
  for (const { name, filters } of path) {
    // A segment after a list names one of its items.
    if (endsAt === 'list') endsAt = 'item';
    else if (endsAt !== 'any') {
      field = childFields[name];
      key = `${parentName}.${name}`;
      // The schema of a list has `items`, and that of an object has `fields`. A plain value's schema is a string.
      const containerSchema =
        typeof field === 'object' ? (field as { items?: ConditionFields; fields?: ConditionFields }) : null;
      if (field === 'any') endsAt = 'any';
      else if (containerSchema === null) endsAt = 'value';
      else endsAt = containerSchema.items ? 'list' : 'item';
      childFields = containerSchema?.items ?? containerSchema?.fields ?? {};
      parentName = name;
      for (const filter of filters)
        comparisons.push({
          key: `${name}.${filter.key}`,
          field: childFields[filter.key],
          operator: '=',
          value: filter.value,
        });
    }
  }
  if (comparison !== null && endsAt === 'value') comparisons.push({ ...comparison, key, field });
  return { comparisons, endsAt, childFields, lastFieldKey: key };
}

const answersFieldProblem: ProblemText = [
  '"answers" is always there.',
  'Write `answers.answers` to ask whether a node responds.',
];

/**
 * Returns a message and a fix if a check's condition is true whatever happens in the lab, otherwise null. This is only
 * a warning, because released versions of Quorate accept such files.
 */
export function detectAlwaysTrue(condition: ViewCondition, lab: ExpectedLab): ProblemText | null {
  if (condition.comparison !== null) return null;
  const { endsAt, lastFieldKey: key } = analysePath(condition);
  const name = condition.path.at(-1)?.name ?? '';
  if (key === 'nodes.answers' && endsAt === 'item') return answersFieldProblem;
  if (endsAt === 'list')
    return [`"${name}" is a list, which exists even if it is empty.`, 'Compare its length, e.g. with `>= 1` or `= 0`.'];
  const fieldValues = getPossibleValues(key, lab);
  const hasFixedValues = typeof fieldValues === 'object';
  if (endsAt === 'value' && hasFixedValues)
    return [`"${name}" always has a value.`, `Compare it with one of these: ${fieldValues.join(', ')}.`];
  return null;
}

/**
 * Returns a message and a fix if a check's condition, whose fields exist, can never become true in the lab; otherwise
 * null. It detects a logical network in a lab without one, an unknown variable, an unknown setting, an object that is
 * compared with a value, and a value that its field cannot have.
 */
export function detectNeverTrue(condition: ViewCondition, lab: ExpectedLab): ProblemText | null {
  const { path, comparison: compare } = condition;
  const { comparisons, endsAt, childFields, lastFieldKey: key } = analysePath(condition);
  const name = path.at(-1)?.name ?? '';
  const root = path[0]?.name ?? '';
  if (['logical', 'tunnels'].includes(root) && lab.recipe !== null && lab.recipe.hasNetwork !== true)
    return [`${lab.recipe.title} has no logical network, so "${root}" is always empty.`];
  const texts = [
    ...path.flatMap((segment) => [segment.name, ...segment.filters.map(({ value }) => value)]),
    compare?.value ?? '',
  ];
  // `lab.nodes` also lists the walkthrough's variables for nodes, each with its `$`. They are defined under `find` in
  // the front matter.
  const unknownVariable = [...listShellVariables(texts.join(' '))].find(
    (variable) => !lab.nodes.includes(`$${variable}`),
  );
  if (unknownVariable !== undefined && lab.recipe !== null)
    return [
      `$${unknownVariable} is not a name of \`find\`.`,
      'Saved outputs can only be used in the check of a command: `node-1$ COMMAND`.',
    ];
  const settingKey = path[1]?.name === 'settings' && root === 'request' ? path[2]?.name : undefined;
  if (settingKey !== undefined && lab.recipe?.parameters.some((parameter) => parameter.key === settingKey) === false)
    return [`${lab.recipe.title} has no setting "${settingKey}".`];
  if (key === 'nodes.answers' && endsAt === 'item' && compare !== null) return answersFieldProblem;
  // An object can only be compared to test whether it exists.
  if (endsAt === 'item' && compare !== null && !['true', 'false', 'none'].includes(compare.value))
    return [`"${name}" has no value of its own.`, `Compare one of its fields: ${Object.keys(childFields).join(', ')}.`];
  return (
    comparisons.map((comparison) => validateComparison(comparison, lab)).find((problem) => problem !== null) ?? null
  );
}

/**
 * Validates the value and the operator of one comparison against the type of its field. The value `none` stands for a
 * missing field, and a `flag` is a field that is either true or missing.
 */
function validateComparison({ key, field, operator, value }: Comparison, lab: ExpectedLab): ProblemText | null {
  const name = key.slice(key.indexOf('.') + 1);
  if (field === 'flag' && value.toLowerCase() === 'false')
    return [`"${name}" is true or missing, so it is never false.`, 'Compare it with `none`.'];
  const allowed = getAllowedValues(key, field, lab);
  if (allowed === 'number')
    return value === 'none' || /^-?\d+(?:\.\d+)?$/.test(value)
      ? null
      : [`"${name}" is a number, so it is never "${value}".`];
  const isOrderingOperator = /[<>]/.test(operator);
  if (allowed !== undefined && isOrderingOperator) return [`"${name}" is not a number.`, 'Use `=` or `!=`.'];
  // `none` is a valid value for every field except a state, which is never missing.
  if (allowed === undefined || (value === 'none' && name !== 'state')) return null;
  if (allowed === 'node') return isAuxiliaryName(value, lab) ? null : validateNodeName(value, lab);
  if (includesIgnoringCase(allowed, value)) return null;
  return describeUnknownName(value, allowed, `"${name}" is never`);
}

/** Returns the values that a field allows: a list, any `number`, any `node`, or undefined if any text is allowed. */
function getAllowedValues(
  key: string,
  field: ConditionField | undefined,
  lab: ExpectedLab,
): readonly string[] | 'number' | 'node' | undefined {
  if (field === 'boolean' || field === 'flag') return ['true', 'false'];
  if (field === 'number') return 'number';
  const values = getPossibleValues(key, lab);
  return values === 'database' ? lab.recipe?.databases.map(({ id }) => id) : values;
}

/**
 * Returns a message and a fix if a condition is probably not what the author meant, although a lab could satisfy it;
 * otherwise null.
 */
export function detectUnlikelyCondition(condition: ViewCondition, lab: ExpectedLab): ProblemText | null {
  const [root, item] = condition.path;
  if (root?.name === 'members' && item !== undefined && item.name !== '*') {
    const problem = validateNodeName(item.name, lab);
    if (problem !== null) return problem;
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
  allowed.some((allowedValue) => allowedValue.toLowerCase() === value.toLowerCase());
