import { parseYamlNumber } from '../../../../shared/amounts/parse-amount.ts';
import { optional, required, section } from '../../../lib/files/shape/section.ts';
import { listShape, mapShape, transformShape, refineShape, type YamlShape } from '../../../lib/files/shape/shape.ts';
import type { YamlTree } from '../../../lib/files/shape/tree.ts';
import {
  amountShape,
  sanitisedLineShape,
  rawTextShape,
  booleanShape,
  wordShape,
} from '../../../lib/files/shape/values.ts';
import { labKeys, labSynonyms } from '../../../core/requests/lab-keys.ts';

const isText = (tree: YamlTree) => tree.kind === 'leaf' && typeof tree.value === 'string';
const isCount = (tree: YamlTree) =>
  tree.kind === 'leaf' && Number.isInteger(parseYamlNumber(tree.text)) && /^\d/.test(tree.text);
const isMap = (tree: YamlTree) => tree.kind === 'map';

/**
 * The shape of the key `summary`. Static site generators use this key too, and some allow values other than text. Such
 * values are ignored here.
 */
const summaryShape: YamlShape<string | null> = {
  ...sanitisedLineShape(),
  read: (tree, location) => {
    const isVisibleText = tree.kind === 'leaf' && typeof tree.value !== 'boolean' && /[^\s\p{Cc}]/u.test(tree.text);
    return isVisibleText ? sanitisedLineShape().read(tree, location) : null;
  },
};

/** The shape of the key `on`, which only accepts `vm`. */
const engineTargetShape = refineShape(
  { ...rawTextShape, description: '`vm`', schema: { const: 'vm' } },
  /* placeholder */ '',
  (engineTarget, { path, findings }) => {
    if (engineTarget !== 'vm' && findings.isValueValid(path))
      findings.reportUnreadable(path, findings.getValuePosition(path), [
        'A walkthrough cannot choose where its lab runs, except with `on: vm`.',
      ]);
    return engineTarget;
  },
);

const nodeVariableNameShape = wordShape(
  'name for a node',
  /^(?!lab$)[A-Za-z_]\w*$/,
  'letters, digits and `_`, but not `lab`',
);

/** Matches all spellings of the key `node`. */
export const defaultNodeKeyPattern = /^(?:default[-_]?)?node$/i;

/** The keys of a walkthrough's front matter, the YAML between the `---` lines at its top, with their help texts. */
export const frontMatterShape = section(
  'the front matter of a walkthrough',
  {
    title: required(sanitisedLineShape(), 'Its name on Home.'),
    minutes: required(amountShape({ unit: 'min', min: 0.01, max: 600, allowsFractions: true }), 'How long it takes.'),
    ...labKeys,
    on: optional(engineTargetShape, null, 'The lab needs virtual machines.'),
    vm: optional(booleanShape, null, 'The same as `on: vm`.'),
    summary: optional(summaryShape, null, 'The text of its card on Home. Default: the first paragraph.'),
    node: optional(
      { ...rawTextShape, description: 'node' },
      null,
      'Makes every fence of a shell a command on this node, unless it names another. Can also be written `defaultNode`.',
    ),
    find: optional(
      transformShape(mapShape(nodeVariableNameShape, rawTextShape, 'fields by name'), (entries) =>
        Object.fromEntries(entries),
      ),
      {},
      'Names for nodes that are looked up in the lab. With `leader: databases.nb.quorum.leader`, `$leader` can stand wherever a node can.',
    ),
    learned: optional(listShape(sanitisedLineShape(), 'a list of sentences'), [], 'Shown at the end.'),
  },
  {
    suggestedKeys: { ...labSynonyms, Memory: 'memoryMiB', RAM: 'memoryMiB' },
    acceptedSpellings: { node: defaultNodeKeyPattern },
    // An unknown key only counts as a misspelling of one of these keys if its value passes that key's test.
    typoValueTests: {
      title: isText,
      minutes: isCount,
      recipe: isText,
      nodes: isCount,
      node: (tree) => tree.kind === 'leaf' && tree.text.startsWith('node-'),
      memoryMiB: isCount,
      settings: isMap,
      zones: isMap,
      then: (tree) => tree.kind === 'list' && tree.items.some(isMap),
      find: isMap,
      learned: (tree) => tree.kind === 'list',
    },
  },
);
