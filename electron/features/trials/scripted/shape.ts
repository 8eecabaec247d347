import type { Setting } from '../../../../shared/model/request.ts';
import type { Tested } from './tested.ts';

/** The size and settings of a lab. Cases with the same shape share one. */
export interface Shape {
  readonly nodes: number;
  /** Only those that differ from the defaults. */
  readonly settings: Readonly<Record<string, Setting>>;
}

/** The lab of a recipe with these changes. */
export function shapeOf(recipe: Tested, nodes: number | null = null, set: Shape['settings'] = {}): Shape {
  const all = { ...recipe.usualSettings, ...set };
  const changed = recipe.settings.flatMap(({ key, default: usual }) => {
    const value = Object.hasOwn(all, key) ? all[key] : undefined;
    return value === undefined || value === usual ? [] : [[key, value] as const];
  });
  return { nodes: nodes ?? recipe.nodes.default, settings: Object.fromEntries(changed) };
}
