import type { Setting } from '../../../../shared/model/request.ts';
import type { RecipeFile } from '../../../recipe-folders/format/recipe-file.ts';

/** The size and settings of a lab. Cases with the same shape share one. */
export interface Shape {
  readonly nodes: number;
  /** Only those that differ from the defaults. */
  readonly settings: Readonly<Record<string, Setting>>;
}

/** The lab of a recipe with these changes. */
export function shapeOf(file: RecipeFile, nodes: number | null = null, set: Shape['settings'] = {}): Shape {
  const changed = file.settings.flatMap(({ key, default: usual }) => {
    const value = Object.hasOwn(set, key) ? set[key] : undefined;
    return value === undefined || value === usual ? [] : [[key, value] as const];
  });
  return { nodes: nodes ?? file.nodes.default, settings: Object.fromEntries(changed) };
}
