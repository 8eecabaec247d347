import { roleOf } from '../../../../../shared/model/role-words.ts';
import { shown } from '../../../../../shared/text/printable.ts';
import { isExtension } from '../../../../lib/files/shape/section.ts';
import { isNothing, suggest, type Shape, type Spot } from '../../../../lib/files/shape/shape.ts';
import type { MapTree, Tree } from '../../../../lib/files/shape/tree.ts';
import type { ScheduleStep } from './schedule.ts';
import { plainSteps, stepKinds, type ReadStep } from './step-kinds.ts';

const plainNames = Object.keys(plainSteps) as (keyof typeof plainSteps)[];
const allNames = [...stepKinds.keys(), ...plainNames];

/** One item of `steps`, as far as it can be read. Null if it is not clear what it does. */
export const step: Shape<ScheduleStep | null> = {
  what: 'a step',
  blank: null,
  schema: {
    anyOf: [
      ...Object.entries(plainSteps).map(([word, description]) => ({ const: word, description })),
      ...[...stepKinds.values()].map(({ schema }) => schema),
    ],
  },
  read: readStep,
};

function readStep(tree: Tree, spot: Spot): ScheduleStep | null {
  const refuse = (message: string, fix: string) => {
    spot.found.unreadable(spot.path, tree.at, [message, fix]);
    return null;
  };
  const entries = tree.kind === 'map' ? [...tree.entries].filter(([key]) => !isExtension(key)) : [];
  const keys = entries.map(([key]) => key);
  const word = tree.kind === 'leaf' && !isNothing(tree) ? tree.text : keys[0];
  if (word === undefined) return refuse('This is not a step.', 'Write one such as `- wait: 5s` or `- heal`.');
  const plain = plainNames.find((name) => name === word);
  if (plain !== undefined) {
    const isAlone = entries.every(([key, { value }]) => key === plain && isNothing(value));
    if (isAlone) return { kind: plain, nodes: [], places: { step: tree.at } };
    return refuse(`\`${plain}\` takes nothing else.`, `Write \`- ${plain}\`.`);
  }
  // `cut` is also a key of a link.
  const main = keys.includes('link') ? 'link' : (keys.find((key) => stepKinds.has(key)) ?? word);
  const kind = stepKinds.get(main);
  if (kind === undefined) return refuse(`"${shown(word)}" is not a step.`, suggest(word, allNames, 'The steps'));
  if (tree.kind !== 'map') return refuse(`\`${word}\` has no value.`, `Write \`- ${word}: …\`.`);
  const read = kind.read(withoutOtherSteps(tree, kind, spot), spot);
  if (read === null) return null;
  checkName(read, spot);
  return { ...read, places: placesOf(main, spot) };
}

function withoutOtherSteps(tree: MapTree, kind: Shape<ReadStep>, { path, found }: Spot): MapTree {
  const entries = new Map(tree.entries);
  for (const [key, { at }] of tree.entries) {
    if (!allNames.includes(key) || Object.hasOwn(kind.section?.keys ?? {}, key)) continue;
    found.unreadable([...path, key], at, [`\`${key}\` is a step of its own.`, 'Begin its line with `- `.']);
    entries.delete(key);
  }
  return { ...tree, entries };
}

function checkName({ as, nodes }: NonNullable<ReadStep>, { path, found }: Spot): void {
  if (as === undefined) return;
  if (nodes.length !== 1) found.refuse([...path, 'as'], ['`as` is for a step with one node.']);
  // Released files can give these two names, which then win over the roles.
  if (roleOf(as) !== undefined && !['replica', 'gateway'].includes(as))
    found.refuse([...path, 'as'], [`"${as}" is a role.`, `Write \`as: old-${as}\`.`], 0);
}

function placesOf(main: string, { path, found }: Spot): NonNullable<ScheduleStep['places']> {
  const at = (...keys: readonly string[]) => found.placeOfValue([...path, ...keys]);
  return {
    ...Object.fromEntries(found.keysAt(path).map((key) => [key, at(key)])),
    ...Object.fromEntries(found.keysAt([...path, 'with']).map((key) => [`with.${key}`, at('with', key)])),
    step: at(),
    nodes: at(found.has([...path, 'on']) ? 'on' : main),
  };
}
