import type { LabState, Mark, NodeState, Quorum, ReplicaKind, Tunnel } from '../../../../shared/public/index.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import { unknownName, warningCodes, type Lab } from './check-fields.ts';
import { allFields, type Field, type Fields } from '../checks/view-facts.ts';
import type { Operator, ViewCondition } from '../checks/conditions.ts';
import { isAuxiliary, whyNoNode } from './node-names.ts';
import type { Why } from './problems.ts';
import { variablesIn } from '../variables.ts';

/** The compiler checks that a list has every value of its type. */
const every =
  <T extends string>() =>
  <const L extends readonly T[]>(...values: L & ([T] extends [L[number]] ? unknown : never)): readonly string[] =>
    values;

/** What a field can contain, by the name of its list or parent and its own. Other fields contain any text. */
const values: Readonly<Record<string, readonly string[] | 'node' | 'database' | undefined>> = {
  '.state': every<LabState>()('forming', 'complete', 'incomplete', 'unknown'),
  'nodes.state': every<NodeState>()('created', 'running', 'paused', 'stopped', 'gone', 'unreachable'),
  'verdict.mark': every<Mark>()('ok', 'warn', 'danger', 'run', 'todo', 'stopped'),
  'tunnels.state': every<Tunnel['state']>()('up', 'half', 'down', 'unknown'),
  'quorum.state': every<Quorum['state']>()('quorum', 'no-leader', 'lost', 'split', 'unknown'),
  'replicas.kind': every<ReplicaKind>()(
    ...(['leader', 'voter', 'candidate', 'joining', 'active', 'standby', 'spare'] as const),
    ...(['frozen', 'unknown', 'gone', 'stopped', 'none'] as const),
  ),
  ...all('database', 'databases.id warnings.database'),
  ...all('node', 'nodes.name sync.node'),
  ...all(
    'node',
    'quorum.leader replicas.leader replicas.node ports.node tunnels.from tunnels.to links.from links.to on.node warnings.node',
  ),
};

const valuesOf = (key: string, lab: Lab) => (key === 'warnings.code' ? warningCodes(lab) : values[key]);

function all<T>(value: T, fields: string): Record<string, T> {
  return Object.fromEntries(fields.split(' ').map((field) => [field, value]));
}

/** Words of the products. A later version of one can have more, so another word is only suspect. */
const usual: Readonly<Record<string, readonly string[] | undefined>> = {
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
  /** E.g. `nodes.state`. */
  readonly key: string;
  readonly field: Field | undefined;
  readonly operator: Operator;
  readonly value: string;
}

/** Follows a path whose fields exist. Returns its filters and its comparison, and what it ends in. */
function follow({ path, compare }: ViewCondition) {
  const comparisons: Comparison[] = [];
  let [fields, parent, key] = [allFields, '', ''];
  let field: Field | undefined;
  let end: 'value' | 'list' | 'item' | 'any' = 'item';
  for (const { name, where } of path) {
    if (end === 'list') end = 'item';
    else if (end !== 'any') {
      [field, key] = [fields[name], `${parent}.${name}`];
      const inner = typeof field === 'object' ? (field as { items?: Fields; fields?: Fields }) : null;
      end = field === 'any' ? 'any' : inner === null ? 'value' : inner.items ? 'list' : 'item';
      [fields, parent] = [inner?.items ?? inner?.fields ?? {}, name];
      for (const one of where)
        comparisons.push({ key: `${name}.${one.key}`, field: fields[one.key], operator: '=', value: one.value });
    }
  }
  if (compare !== null && end === 'value') comparisons.push({ ...compare, key, field });
  return { comparisons, end, fields, key, field };
}

const answersIsThere: Why = ['"answers" is always there.', 'Write `answers.answers` to ask whether a node responds.'];

/**
 * Why a condition is true whatever happens in the lab. This is only a warning: released versions played such files to
 * their end.
 */
export function whyAlwaysTrue(condition: ViewCondition, lab: Lab): Why | null {
  if (condition.compare !== null) return null;
  const { end, key } = follow(condition);
  const name = condition.path.at(-1)?.name ?? '';
  if (key === 'nodes.answers' && end === 'item') return answersIsThere;
  if (end === 'list')
    return [`"${name}" is a list, which exists even if it is empty.`, 'Compare its length, e.g. with `>= 1` or `= 0`.'];
  const known = valuesOf(key, lab);
  if (end === 'value' && typeof known === 'object')
    return [`"${name}" always has a value.`, `Compare it with one of these: ${known.join(', ')}.`];
  return null;
}

/** Why a condition whose fields exist cannot become true in the lab. Null if it can. */
export function whyNeverTrue(condition: ViewCondition, lab: Lab): Why | null {
  const { path, compare } = condition;
  const { comparisons, end, fields, key } = follow(condition);
  const name = path.at(-1)?.name ?? '';
  const root = path[0]?.name ?? '';
  if (['logical', 'tunnels'].includes(root) && lab.recipe !== null && lab.recipe.hasNetwork !== true)
    return [`${lab.recipe.title} has no logical network, so "${root}" is always empty.`];
  const texts = [...path.flatMap((one) => [one.name, ...one.where.map(({ value }) => value)]), compare?.value ?? ''];
  const unknown = [...variablesIn(texts.join(' '))].find((one) => !lab.nodes.includes(`$${one}`));
  if (unknown !== undefined && lab.recipe !== null)
    return [
      `$${unknown} is not a name of \`find\`.`,
      'Saved outputs can only be used in the check of a command: `node-1$ COMMAND`.',
    ];
  const setting = path[1]?.name === 'settings' && root === 'request' ? path[2]?.name : undefined;
  if (setting !== undefined && lab.recipe?.parameters.some((one) => one.key === setting) === false)
    return [`${lab.recipe.title} has no setting "${setting}".`];
  if (key === 'nodes.answers' && end === 'item' && compare !== null) return answersIsThere;
  if (end === 'item' && compare !== null && !['true', 'false', 'none'].includes(compare.value))
    return [`"${name}" has no value of its own.`, `Compare one of its fields: ${Object.keys(fields).join(', ')}.`];
  return comparisons.map((one) => whyNoValue(one, lab)).find((why) => why !== null) ?? null;
}

function whyNoValue({ key, field, operator, value }: Comparison, lab: Lab): Why | null {
  const name = key.slice(key.indexOf('.') + 1);
  if (field === 'flag' && value.toLowerCase() === 'false')
    return [`"${name}" is true or missing, so it is never false.`, 'Compare it with `none`.'];
  const kind =
    field === 'boolean' || field === 'flag' ? ['true', 'false'] : field === 'number' ? field : valuesOf(key, lab);
  const known = kind === 'database' ? lab.recipe?.databases.map(({ id }) => id) : kind;
  if (known === 'number')
    return value === 'none' || /^-?\d+(?:\.\d+)?$/.test(value)
      ? null
      : [`"${name}" is a number, so it is never "${value}".`];
  if (known !== undefined && /[<>]/.test(operator)) return [`"${name}" is not a number.`, 'Use `=` or `!=`.'];
  // A state is never missing.
  if (known === undefined || (value === 'none' && name !== 'state')) return null;
  if (known === 'node') return isAuxiliary(value, lab) ? null : whyNoNode(value, lab);
  if (has(known, value)) return null;
  return unknownName(value, known, `"${name}" is never`);
}

/**
 * Why a condition is probably not meant as it is written, although a lab could fulfil it. Null if there is no such
 * reason.
 */
export function whyUnlikely(condition: ViewCondition, lab: Lab): Why | null {
  const [root, item] = condition.path;
  if (root?.name === 'members' && item !== undefined && item.name !== '*') {
    const why = whyNoNode(item.name, lab);
    if (why !== null) return why;
  }
  for (const { key, value } of follow(condition).comparisons) {
    const known = usual[key];
    if (
      known === undefined ||
      value === 'none' ||
      has(known, value.replace(/^UNCLEAN.*/, 'offline').replace(/ \(.*/, ''))
    )
      continue;
    const near = didYouMean(value, known);
    const fix = near === null ? '`quorate inspect LAB --json` shows the values of a lab.' : `Did you mean "${near}"?`;
    return [`"${value}" is not a usual value of "${key}".`, fix];
  }
  return null;
}

const has = (known: readonly string[], value: string) => known.some((one) => one.toLowerCase() === value.toLowerCase());
