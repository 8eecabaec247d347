import { numberIn } from '../../../../shared/amounts/read-amount.ts';
import { optional, required, section } from '../../../lib/files/shape/section.ts';
import { listOf, mapOf, mapped, refined, type Shape } from '../../../lib/files/shape/shape.ts';
import type { Tree } from '../../../lib/files/shape/tree.ts';
import { amount, phrase, text, truth, word } from '../../../lib/files/shape/values.ts';
import { labKeys, labSynonyms } from '../../../core/requests/lab-keys.ts';

const isText = (tree: Tree) => tree.kind === 'leaf' && typeof tree.value === 'string';
const isCount = (tree: Tree) => tree.kind === 'leaf' && Number.isInteger(numberIn(tree.text)) && /^\d/.test(tree.text);
const isMap = (tree: Tree) => tree.kind === 'map';

/**
 * The shape of the key `summary`. Site generators have this key too, and some allow other values than text, which are
 * ignored here.
 */
const summaryShape: Shape<string | null> = {
  ...phrase(),
  read: (tree, spot) =>
    tree.kind === 'leaf' && typeof tree.value !== 'boolean' && /[^\s\p{Cc}]/u.test(tree.text)
      ? phrase().read(tree, spot)
      : null,
};

/** The shape of the key `on`, which only accepts `vm`. */
const engineTargetShape = refined({ ...text, what: '`vm`', schema: { const: 'vm' } }, '', (on, { path, found }) => {
  if (on !== 'vm' && found.wasRead(path))
    found.unreadable(path, found.placeOfValue(path), [
      'A walkthrough cannot choose where its lab runs, except with `on: vm`.',
    ]);
  return on;
});

const findVariableName = word('name for a node', /^(?!lab$)[A-Za-z_]\w*$/, 'letters, digits and `_`, but not `lab`');

/** Matches all spellings of the key `node`. */
export const nodeKey = /^(?:default[-_]?)?node$/i;

/** The keys of a walkthrough's front matter, the YAML between the `---` lines at its top, with their help texts. */
export const frontMatterShape = section(
  'the front matter of a walkthrough',
  {
    title: required(phrase(), 'Its name on Home.'),
    minutes: required(amount({ unit: 'min', min: 0.01, max: 600, fractions: true }), 'How long it takes.'),
    ...labKeys,
    on: optional(engineTargetShape, null, 'The lab needs virtual machines.'),
    vm: optional(truth, null, 'The same as `on: vm`.'),
    summary: optional(summaryShape, null, 'The text of its card on Home. Default: the first paragraph.'),
    node: optional(
      { ...text, what: 'node' },
      null,
      'Makes every fence of a shell a command on this node, unless it names another. Can also be written `defaultNode`.',
    ),
    find: optional(
      mapped(mapOf(findVariableName, text, 'fields by name'), (entries) => Object.fromEntries(entries)),
      {},
      'Names for nodes that are looked up in the lab. With `leader: databases.nb.quorum.leader`, `$leader` can stand wherever a node can.',
    ),
    learned: optional(listOf(phrase(), 'a list of sentences'), [], 'Shown at the end.'),
  },
  {
    synonyms: { ...labSynonyms, Memory: 'memoryMiB', RAM: 'memoryMiB' },
    spellings: { node: nodeKey },
    resembles: {
      title: isText,
      minutes: isCount,
      recipe: isText,
      nodes: isCount,
      node: (tree) => tree.kind === 'leaf' && tree.text.startsWith('node-'),
      memoryMiB: isCount,
      settings: isMap,
      then: (tree) => tree.kind === 'list' && tree.items.some(isMap),
      find: isMap,
      learned: (tree) => tree.kind === 'list',
    },
  },
);
