import type { Setting } from '../../../../shared/model/request.ts';
import type { Findings } from '../../../lib/files/shape/findings.ts';
import type { FileTest, RecipeFile } from './recipe-file.ts';
import { referrer } from './references.ts';
import { settingFrom } from './settings.ts';
import { shown } from '../../../../shared/text/printable.ts';
import { suggest } from '../../../lib/files/shape/shape.ts';
import type { Path } from '../../../lib/files/shape/tree.ts';

/** Checks the entries of `tests` against the rest of the recipe, and gives their values the types of their settings. */
export function checkedTests(recipe: RecipeFile, found: Findings): readonly FileTest[] {
  const { tests } = recipe;
  if (tests.length > 0 && recipe.canary === null)
    found.refuse(
      ['tests'],
      ['Tests check the verdict with writes, but the recipe has no test client.', 'Add `canary`.'],
    );
  return tests.map((test, index) => {
    const at = (key: string) => ['tests', index, key];
    if (tests.findIndex(({ title }) => title === test.title) < index)
      found.refuse(at('title'), ['Another test has this title.', 'Choose another one: results are listed by title.']);
    checkSize(recipe, test, at, found);
    if (test.do !== null && test.run !== null)
      found.refuse(at('run'), ['A test has `do` or `run`, not both.', 'Remove one of them.']);
    if (test.do === null && found.has(at('with')))
      found.refuse(at('with'), [
        '`with` has the settings of an action, but there is no `do`.',
        'For settings of the lab, use `set`.',
      ]);
    for (const key of ['do', 'repair'] as const) referrer(recipe, found)(at(key), test[key], 'action');
    return {
      ...test,
      set: typedSettings(recipe, null, test.set, at('set'), found),
      with: test.do === null ? {} : typedSettings(recipe, test.do, test.with, at('with'), found),
    };
  });
}

/** Checks that the lab of a test or a trouble is possible, and can lose what is expected. */
export function checkSize(
  { nodes }: RecipeFile,
  test: { readonly nodes: number | null; readonly expect: FileTest['expect'] | null },
  at: (key: string) => Path,
  found: Findings,
): void {
  const size = test.nodes ?? nodes.default;
  if (test.nodes !== null && (size > nodes.max || size < nodes.min) && found.wasRead(['nodes', 'max']))
    found.refuse(at('nodes'), [
      `A lab has ${nodes.min} to ${nodes.max} nodes.`,
      'Change it, or `nodes` of the recipe.',
    ]);
  if (typeof test.expect === 'number' && test.expect >= size && found.wasRead(at('nodes')))
    found.refuse(at('expect'), [`A lab of ${size} cannot lose ${test.expect} nodes.`, 'Expect fewer, or set `nodes`.']);
}

/**
 * Gives texts the types of their settings.
 * @param of id of the action that has the settings; null for those of the recipe
 */
export function typedSettings(
  recipe: RecipeFile,
  of: string | null,
  values: FileTest['set'],
  path: Path,
  found: Findings,
): FileTest['set'] {
  const parameters = of === null ? recipe.settings : recipe.actions.find(({ id }) => id === of)?.settings;
  if (parameters === undefined) return {};
  const defined = { path: of === null ? ['settings'] : ['actions', of, 'settings'], parameters };
  const keys = defined.parameters.map(({ key }) => key);
  const read = Object.entries(values).flatMap(([key, text]): [string, Setting][] => {
    if (!['type', 'min', 'max', 'choices'].every((part) => found.wasRead([...defined.path, key, part]))) return [];
    const parameter = defined.parameters.find((one) => one.key === key);
    if (parameter === undefined) {
      const fix =
        keys.length === 0 ? `Add it under \`${defined.path.join('.')}\`.` : suggest(key, keys, 'The settings');
      found.refuse([...path, key], [`There is no setting "${shown(key)}".`, fix]);
      return [];
    }
    const setting = settingFrom(String(text), parameter);
    if ('value' in setting) return [[key, setting.value]];
    found.refuse([...path, key], [`\`${key}\` ${setting.why}.`, setting.fix]);
    return [];
  });
  return Object.fromEntries(read);
}
