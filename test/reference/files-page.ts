import { labFileShape } from '../../electron/core/requests/lab-keys.ts';
import { experimentShape } from '../../electron/features/trials/experiment/file/read-experiment.ts';
import { plainSteps, stepKinds } from '../../electron/features/trials/experiment/file/step-kinds.ts';
import { frontMatterShape } from '../../electron/features/walkthroughs/parsing/front-matter-keys.ts';
import { measures } from '../../shared/amounts/units.ts';
import { keysTable, rowOf, sectionBlocks } from './keys.ts';
import { code, page, prose, table } from './markdown.ts';

const notes: Readonly<Record<keyof typeof measures, string>> = {
  duration: 'Parts add up: `1m30s`. Also `m`, `sec`, `minutes` and the like.',
  size: '`1G` and `1GB` are 1000 MB. For memory and all else that is counted in MiB, they are 1024 MiB.',
  rate: 'Also `10M`, `10Mbit/s` and `10Mbps`. A small `b` is always a bit, unlike in `tc`. `MB/s` and `MBps` are bytes.',
  percentage: 'The sign can be left out.',
};

const schema = (name: string) => `[${code(`${name}.schema.json`)}](../../resources/${name}.schema.json)`;

function stepBlocks(): readonly string[] {
  const kinds = [...stepKinds].map(([name, { section }]) => ({ name, keys: Object.entries(section?.keys ?? {}) }));
  const steps = kinds.flatMap(({ name, keys: [first, ...others] }) =>
    first === undefined ? [] : [[code(name), ...rowOf(first).slice(1), others.map(([key]) => code(key)).join(', ')]],
  );
  const words = Object.entries(plainSteps).map(([word, help]) => [code(word), 'none', prose(help), '']);
  const others = new Map(kinds.flatMap(({ keys }) => keys.slice(1)).map((entry) => [entry[1], entry]));
  return [
    table(['step', 'value', 'meaning', 'other keys'], [...steps, ...words]),
    'A node is a name, a role such as `leader` or `follower`, or the `as` of an earlier step. Roles are looked up when the step runs.',
    table(['other key', 'value', 'meaning'], [...others.values()].map(rowOf)),
  ];
}

/** Amounts, and every key of lab files, experiments and the front matter of walkthroughs. */
export function filesPage(): string {
  return page('Files and amounts', [
    'Bold keys are required. `recipe.yaml` has [its own page](recipe-format.md). `quorate validate FILE` prints every mistake with its line.',
    '## Amounts',
    'Options, settings, fields of the app and files take the same units, with or without a space before them. A number alone has the unit that its help or its table names. An amount that is too fine for its place is refused, and not rounded.',
    table(
      ['amount', 'units', 'notes'],
      Object.entries(measures).map(([name, { units }]) => [
        name,
        units.map(code).join(', '),
        notes[name as keyof typeof measures],
      ]),
    ),
    '## YAML',
    'Lab files, experiments, `recipe.yaml` and the front matter of walkthroughs are YAML 1.2, and are read in the same way:',
    [
      '- Text stays as it is typed: `10.10` is not `10.1`, and `no` is only false where true or false is wanted.',
      '- `yes`, `on` and `1` are `true`. `no`, `off` and `0` are `false`.',
      '- An optional key without a value counts as missing. A setting without a value is a mistake.',
      '- Anchors, aliases and `<<` work. Keys that begin with `x-` are skipped, so they can hold anchors, except among names that you choose, such as those of settings.',
      '- Any other unknown key is a mistake. Only front matter can have keys of other programs.',
      '- A file has one document. A last `---` is skipped.',
      '- Messages count the items of a list from 1: `steps.2.wait` is in the second step.',
    ].join('\n'),
    `For completion in an editor, begin a file with \`# yaml-language-server: $schema=PATH\`, where the path leads to ${schema('quorate')}, ${schema('experiment')} or ${schema('recipe')}. They know only the usual spellings, e.g. \`true\` and not \`yes\`.`,
    ...sectionBlocks(labFileShape.section, experimentShape.section),
    '## Step of an experiment',
    ...stepBlocks(),
    '## Front matter of a walkthrough',
    keysTable(frontMatterShape.section),
  ]);
}
