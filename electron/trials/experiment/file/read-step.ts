import { isMap, isScalar, isSeq } from 'yaml';
import { roleOf } from '../../../../shared/model/role-words.ts';
import { linkAmounts, partitionShapes } from '../../../../shared/model/link.ts';
import type { Entry } from '../../../files/yaml-text.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import { nodeSteps, plainSteps, stepKeys } from './file-keys.ts';
import type { FileValues } from './file-values.ts';
import { scheduleLimits, type ScheduleStep, type StepWork } from './schedule.ts';

type Read = (StepWork & Pick<ScheduleStep, 'nodes'>) | undefined;
type Keys = ReadonlyMap<string, Entry>;

const plainNames = Object.keys(plainSteps) as (keyof typeof plainSteps)[];
const allNames = [...Object.keys(stepKeys), ...plainNames];

/** Reads one item of `steps`, as far as that is possible. Undefined if it is not clear what it does. */
export function readStep(values: FileValues, item: unknown): ScheduleStep | undefined {
  const { yaml } = values;
  const step = yaml.placeOf(item);
  const entries = yaml.entries(item);
  const word = isScalar(item) ? String(item.value) : entries[0]?.key;
  const plain = plainNames.find((name) => name === word);
  if (plain !== undefined) {
    const [only, second] = entries;
    if (only === undefined || (second === undefined && isScalar(only.value) && only.value.value === null))
      return { kind: plain, nodes: [], places: { step } };
    return values.refuse(item, `"${plain}" takes nothing else.`, `Write \`- ${plain}\`.`);
  }
  if (isScalar(item) && word !== undefined && Object.hasOwn(stepKeys, word))
    return values.refuse(item, `"${word}" has no value.`, `Write \`- ${word}: …\`.`);
  if (word === undefined) return values.refuse(item, 'A step must be like `- wait: 5s` or `- heal`.');
  const keys = new Map(entries.map((entry) => [entry.key, entry]));
  // `cut` is also a key of a link.
  const main = keys.get('link') ?? entries.find(({ key }) => Object.hasOwn(stepKeys, key));
  if (main === undefined) return values.refuseWord(item, word, allNames, 'a step');
  const allowed = stepKeys[main.key] ?? [];
  for (const { key, keyNode } of entries) {
    if (key === main.key || allowed.includes(key)) continue;
    keys.delete(key);
    if (allNames.includes(key)) values.refuse(keyNode, `"${key}" is a step of its own.`, 'Begin its line with `- `.');
    else values.refuseWord(keyNode, key, allowed, `a key of "${main.key}"`);
  }
  const read = readWork(values, main, keys);
  const as = values.text(keys.get('as'), 63);
  if (read === undefined) return undefined;
  const settings = yaml.entries(keys.get('with')?.value).map((one) => ({ ...one, key: `with.${one.key}` }));
  const places = {
    ...Object.fromEntries([...keys.values(), ...settings].map(({ key, value }) => [key, yaml.placeOf(value)])),
    step,
    nodes: yaml.placeOf((keys.get('on') ?? main).value),
  };
  if (as === undefined) return { ...read, places };
  if (read.nodes.length !== 1) values.refuse(keys.get('as')?.keyNode, '"as" is for a step with one node.');
  // Released files can give these two names, which then win over the roles.
  if (roleOf(as) !== undefined && !['replica', 'gateway'].includes(as))
    values.refuse(keys.get('as')?.value, `"${as}" is a role.`, `Write \`as: old-${as}\`.`);
  return { ...read, as, places };
}

function readWork(values: FileValues, main: Entry, keys: Keys): Read {
  if (main.key === 'partition') return readPartition(values, main, keys);
  if (main.key === 'link') return readLink(values, main, keys);
  if (main.key === 'do') return readAction(values, main, keys);
  const action = nodeSteps[main.key];
  if (action === undefined) {
    const ms = values.amount(main, { unit: 'ms', min: 0, max: scheduleLimits.waits, fractions: true, needsUnit: true });
    return ms === undefined ? undefined : { kind: 'wait', ms, nodes: [] };
  }
  const node = values.text(main, 63);
  return node === undefined ? undefined : { kind: 'node', action, nodes: [node] };
}

/** A shape, or the sides: as a list of lists, or as on the command line. */
function readPartition(values: FileValues, main: Entry, keys: Keys): Read {
  const network = values.text(keys.get('network'));
  const common = { kind: 'partition', ...(network === undefined ? {} : { network }) } as const;
  const on = values.text(keys.get('on'), 63);
  const text = isSeq(main.value) ? '' : values.text(main, 1000);
  if (text === undefined) return undefined;
  const shape = partitionShapes.find((name) => name === text);
  if (shape !== undefined && shape !== 'ring') return { ...common, shape, sizes: [], nodes: [on ?? 'leader'] };
  if (shape === undefined && didYouMean(text, partitionShapes) !== null)
    return values.refuseWord(main.value, text, partitionShapes, 'a shape');
  if (on !== undefined) values.refuse(keys.get('on')?.keyNode, '"on" is for the shapes isolate, bridge and one-way.');
  if (shape !== undefined) return { ...common, shape, sizes: [], nodes: [] };
  const sides = isSeq(main.value)
    ? main.value.items.map((side) => names(values, { ...main, value: side }))
    : text
        .replace(/ ?, ?/g, ',')
        .split(/[ |]+/)
        .map((side) => side.split(',').filter((name) => name !== ''));
  if (sides.flat().length === 0) return values.refuse(main.value, '"partition" names no node.');
  return { ...common, shape: 'groups', sizes: sides.map(({ length }) => length), nodes: sides.flat() };
}

function readLink(values: FileValues, main: Entry, keys: Keys): Read {
  const time = (key: string) => values.amount(keys.get(key), { ...linkAmounts.delay, needsUnit: true });
  const [delayMs, jitterMs] = [time('delay'), time('jitter')];
  const loss = values.amount(keys.get('loss'), linkAmounts.loss);
  const rateKbit = values.amount(keys.get('rate'), linkAmounts.rate);
  const port = values.amount(keys.get('port'), linkAmounts.port);
  const network = values.text(keys.get('network'));
  const [cut, oneWay = false] = [values.truth(keys.get('cut')), values.truth(keys.get('oneWay'))];
  if (jitterMs !== undefined && jitterMs > (delayMs ?? (keys.has('delay') ? Infinity : 0)))
    values.refuse(keys.get('jitter')?.value, `A jitter of ${jitterMs} ms needs a delay of at least ${jitterMs} ms.`);
  const ends = names(values, main);
  const isAll = ends.join() === 'all';
  if (!isAll && ends.length !== 2)
    return values.refuse(main.value, '"link" needs two nodes, or `all`.', 'Write `link: [node-1, node-2]`.');
  if (isAll && oneWay) values.refuse(keys.get('oneWay')?.keyNode, '"oneWay" needs two nodes.');
  const fault = { delayMs: delayMs ?? 0, loss: cut === true ? 100 : (loss ?? 0), jitterMs, rateKbit, port, network };
  return { kind: 'link', fault, oneWay, nodes: isAll ? [] : ends };
}

function readAction(values: FileValues, main: Entry, keys: Keys): Read {
  const [action, on, given] = [values.text(main, 63), values.text(keys.get('on'), 63), keys.get('with')];
  if (given !== undefined && !isMap(given.value))
    values.refuse(given.keyNode, '"with" must be a list of `key: value` lines.');
  const settings = values.yaml.entries(given?.value).flatMap((entry) => {
    const value = values.scalar(entry);
    return value === undefined ? [] : [[entry.key, value] as const];
  });
  if (action === undefined) return undefined;
  return { kind: 'action', action, settings: Object.fromEntries(settings), nodes: on === undefined ? [] : [on] };
}

/** A list of nodes, or a text with spaces or commas between them. */
function names(values: FileValues, entry: Entry): readonly string[] {
  const parts = isSeq(entry.value) ? entry.value.items : [entry.value];
  return parts.flatMap((value) => values.text({ ...entry, value })?.match(/[^ ,]+/g) ?? []);
}
