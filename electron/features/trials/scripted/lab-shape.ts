import type { Setting } from '../../../../shared/model/request.ts';
import type { RecipeUnderTest } from './recipe-under-test.ts';

/** The node count and settings of a lab in a recipe test. Cases with the same shape can share a lab. */
export interface LabShape {
  readonly nodes: number;
  /** Only the settings that differ from the defaults. */
  readonly settings: Readonly<Record<string, Setting>>;
}

/** Returns the shape of a recipe's default test lab, optionally with another node count and other settings. */
export function getLabSizeAndSettings(
  recipe: RecipeUnderTest,
  nodeCount: number | null = null,
  overrides: LabShape['settings'] = {},
): LabShape {
  const requestedSettings = { ...recipe.testSettings, ...overrides };
  const nonDefaultEntries = recipe.settings.flatMap(({ key, default: defaultValue }) => {
    const value = Object.hasOwn(requestedSettings, key) ? requestedSettings[key] : undefined;
    return value === undefined || value === defaultValue ? [] : [[key, value] as const];
  });
  return { nodes: nodeCount ?? recipe.nodes.default, settings: Object.fromEntries(nonDefaultEntries) };
}
