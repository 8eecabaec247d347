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

/**
 * What a path leads to: a plain `value`, a `list`, an object (`item`), or a field without a schema (`any`), below which
 * nothing can be checked.
 */
type PathEnd = 'value' | 'list' | 'item' | 'any';

interface Comparison {
  /** The field's key as `PARENT.FIELD`, e.g. `nodes.state`. */
  readonly key: string;
  readonly field: ConditionField | undefined;
  readonly operator: ComparisonOperator;
  readonly value: string;
}

/**
 * Follows a condition's path, such as `members[role=voter].node-2.status`, through the schema of the lab's view. All
 * fields of the path must exist. It returns:
 * - `endsAt`, `childFields`: what the path leads to, and the fields inside that.
 * - `lastFieldKey`: the key of the last field, here `members.status`.
 * - `comparisons`: each filter in the path, such as `role=voter`, and the condition's own comparison.
 */
function analysePath({ path, comparison }: ViewCondition) {
  const comparisons: Comparison[] = [];
  let childFields = conditionFields;
  let parentName = '';
  let key = '';
  let field: ConditionField | undefined;
  let endsAt: PathEnd = 'item';
  for (const { name, filters } of path) {
    if (endsAt === 'any') break;
    // The segment after a list, such as `node-2` after `members`, is no field. It selects one of the list's items.
    if (endsAt === 'list') {
      endsAt = 'item';
      continue;
    }
    field = childFields[name];
    key = `${parentName}.${name}`;
    endsAt = classifyField(field);
    childFields = getChildFields(field);
    parentName = name;
    for (const filter of filters)
      comparisons.push({
        key: `${name}.${filter.key}`,
        field: childFields[filter.key],
        operator: '=',
        value: filter.value,
      });
  }
  if (comparison !== null && endsAt === 'value') comparisons.push({ ...comparison, key, field });
  return { comparisons, endsAt, childFields, lastFieldKey: key };
}

/** The schema of a list has `items`, and that of an object has `fields`. A plain value's schema is a string. */
type ContainerSchema = { readonly items?: ConditionFields; readonly fields?: ConditionFields };

function classifyField(field: ConditionField | undefined): PathEnd {
  if (typeof field !== 'object') return field === 'any' ? 'any' : 'value';
  return (field as ContainerSchema).items ? 'list' : 'item';
}

/** Returns the fields of an object, or of a list's items. A plain value has none. */
function getChildFields(field: ConditionField | undefined): ConditionFields {
  if (typeof field !== 'object') return {};
  const { items, fields } = field as ContainerSchema;
  return items ?? fields ?? {};
}

/**
 * The text for a likely mistake: `nodes.node-1.answers` looks like a boolean, but is an object that always exists. The
 * boolean is a field inside it, which is also called `answers`.
 */
const answersFieldProblem: ProblemText = [
  '"answers" is always there.',
  'Write `answers.answers` to ask whether a node responds.',
];

/**
 * Returns a message and a fix if a check's condition is true whatever happens in the lab, otherwise null. A condition
 * without a comparison tests whether its field exists, and some fields always do. This is only a warning, because
 * released versions of Quorate accept such files.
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
 * null. The first problem is reported. `lab.recipe` is null if the walkthrough names no known recipe, and the tests
 * that depend on the recipe are then skipped.
 */
export function detectNeverTrue(condition: ViewCondition, lab: ExpectedLab): ProblemText | null {
  return (
    detectMissingLogicalNetwork(condition, lab) ??
    detectUnknownVariable(condition, lab) ??
    detectUnknownSetting(condition, lab) ??
    detectImpossibleComparison(condition, lab)
  );
}

/** Detects a condition on OVN's logical network or tunnels, in a lab whose product has neither. */
function detectMissingLogicalNetwork({ path }: ViewCondition, { recipe }: ExpectedLab): ProblemText | null {
  const root = path[0]?.name ?? '';
  if (['logical', 'tunnels'].includes(root) && recipe !== null && recipe.hasNetwork !== true)
    return [`${recipe.title} has no logical network, so "${root}" is always empty.`];
  return null;
}

/**
 * Detects a variable, such as `$leader`, that the front matter does not define under `find`. The defined ones stand for
 * nodes, so `lab.nodes` lists them, each with its `$`.
 */
function detectUnknownVariable({ path, comparison }: ViewCondition, lab: ExpectedLab): ProblemText | null {
  const texts = [
    ...path.flatMap((segment) => [segment.name, ...segment.filters.map(({ value }) => value)]),
    comparison?.value ?? '',
  ];
  const unknownVariable = [...listShellVariables(texts.join(' '))].find(
    (variable) => !lab.nodes.includes(`$${variable}`),
  );
  if (unknownVariable === undefined || lab.recipe === null) return null;
  return [
    `$${unknownVariable} is not a name of \`find\`.`,
    'Saved outputs can only be used in the check of a command: `node-1$ COMMAND`.',
  ];
}

/** Detects a path `request.settings.KEY` whose key is not a setting of the recipe. */
function detectUnknownSetting({ path }: ViewCondition, { recipe }: ExpectedLab): ProblemText | null {
  const settingKey = path[0]?.name === 'request' && path[1]?.name === 'settings' ? path[2]?.name : undefined;
  if (settingKey === undefined || recipe === null) return null;
  const isKnown = recipe.parameters.some((parameter) => parameter.key === settingKey);
  return isKnown ? null : [`${recipe.title} has no setting "${settingKey}".`];
}

/** Detects an object that is compared with a value, and a value that its field cannot have. */
function detectImpossibleComparison(condition: ViewCondition, lab: ExpectedLab): ProblemText | null {
  const { path, comparison } = condition;
  const { comparisons, endsAt, childFields, lastFieldKey } = analysePath(condition);
  if (endsAt === 'item' && comparison !== null) {
    if (lastFieldKey === 'nodes.answers') return answersFieldProblem;
    const name = path.at(-1)?.name ?? '';
    const testsExistence = ['true', 'false', 'none'].includes(comparison.value);
    if (!testsExistence)
      return [
        `"${name}" has no value of its own.`,
        `Compare one of its fields: ${Object.keys(childFields).join(', ')}.`,
      ];
  }
  return comparisons.map((one) => validateComparison(one, lab)).find((problem) => problem !== null) ?? null;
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
