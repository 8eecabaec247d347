import { labFileShape } from '../../electron/core/requests/lab-keys.ts';
import { experimentShape } from '../../electron/features/trials/experiment/file/read-experiment.ts';
import { singleWordSteps, stepShapesByKey } from '../../electron/features/trials/experiment/file/step-kinds.ts';
import { frontMatterShape } from '../../electron/features/walkthroughs/parsing/front-matter-keys.ts';
import { measures } from '../../shared/amounts/units.ts';
import { keysTable, rowOf, sectionBlocks } from './keys.ts';
import { code, prose, table, type Regions } from './markdown.ts';

/** The units of amounts, and every key of lab files, experiments and the front matter of walkthroughs. */
export function fileRegions(): Regions {
  const kinds = [...stepShapesByKey].map(([name, { section }]) => ({
    name,
    keys: Object.entries(section?.keys ?? {}),
  }));
  const steps = kinds.flatMap(({ name, keys: [first, ...others] }) =>
    first === undefined ? [] : [[code(name), ...rowOf(first).slice(1), others.map(([key]) => code(key)).join(', ')]],
  );
  const words = Object.entries(singleWordSteps).map(([word, help]) => [code(word), 'none', prose(help), '']);
  const others = new Map(kinds.flatMap(({ keys }) => keys.slice(1)).map((entry) => [entry[1], entry]));
  const units = Object.entries(measures).map(([name, measure]) => [name, measure.units.map(code).join(', ')]);
  return {
    units: [table(['amount', 'units'], units)],
    'file-keys': sectionBlocks(labFileShape.section, experimentShape.section),
    steps: [table(['step', 'value', 'meaning', 'other keys'], [...steps, ...words])],
    'step-keys': [table(['other key', 'value', 'meaning'], [...others.values()].map(rowOf))],
    'front-matter': [keysTable(frontMatterShape.section)],
  };
}
