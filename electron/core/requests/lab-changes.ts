import { isDeepStrictEqual } from 'node:util';
import { memberActions } from '../../../shared/model/member-actions.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import type { LabRequest, NextAction, Setting } from '../../../shared/model/request.ts';

/** A lab as it is now, in the terms of a lab file. */
export interface PresentLab {
  /** As it was deployed. */
  readonly request: LabRequest;
  /** The nodes that `nodes` counts, in the order of their numbers. */
  readonly members: readonly string[];
  /** All that have run from lab files: after the deploy, and by `apply`. */
  readonly actions: readonly NextAction[];
}

/** A value that only a new lab can have. */
export interface FixedDifference {
  /** E.g. `settings.transport`, `then.2`. */
  readonly key: string;
  readonly lab: Setting | null;
  readonly file: Setting | null;
}

/** How a lab file differs from a lab. */
export interface LabChanges {
  readonly needsReplace: readonly FixedDifference[];
  /** Number of nodes to add. */
  readonly add: number;
  /** The nodes with the highest numbers. */
  readonly remove: readonly string[];
  /** To run after that. */
  readonly actions: readonly NextAction[];
}

/** By how many nodes these actions grow a lab. `nodes` of a lab file is the number before them. */
export const growthBy = (actions: readonly NextAction[]): number =>
  actions.reduce(
    (sum, one) => sum + Number(one.do === memberActions.add.id) - Number(one.do === memberActions.remove.id),
    0,
  );

/** @param wanted a lab file with all its defaults */
export function labChanges(
  { request, members, actions }: PresentLab,
  wanted: LabRequest,
  info: RecipeInfo,
): LabChanges {
  const { then = [] } = wanted;
  const values = (of: LabRequest): Readonly<Record<string, Setting>> => ({
    recipe: of.recipe,
    memoryMiB: of.memoryMiB,
    on: of.on ?? request.on ?? '',
    vm: of.vm === true,
    // A lab from an earlier version lacks the newer settings.
    ...Object.fromEntries(
      (wanted.recipe === request.recipe ? info.parameters : []).map((one) => [
        `settings.${one.key}`,
        of.settings[one.key] ?? one.default,
      ]),
    ),
  });
  const now = values(request);
  const differing = Object.entries(values(wanted)).flatMap(([key, file]) =>
    now[key] === file ? [] : [{ key, lab: now[key] ?? null, file }],
  );
  const undone = actions.flatMap((done, index) => {
    const next = then[index];
    return next !== undefined && isSameAction(done, next)
      ? []
      : [{ key: `then.${index}`, lab: actionLine(done), file: next === undefined ? null : actionLine(next) }];
  });
  const count = wanted.nodes + growthBy(then.slice(0, actions.length));
  return {
    needsReplace: [...differing, ...undone],
    add: Math.max(0, count - members.length),
    remove: members.slice(count).toReversed(),
    actions: then.slice(actions.length),
  };
}

/** Only the settings that it ran with are compared, since an action can have got more since. */
const isSameAction = (done: NextAction, next: NextAction): boolean =>
  done.do === next.do && done.on === next.on && isDeepStrictEqual({ ...next.with, ...done.with }, next.with);

/** E.g. `max-voters value=5`, `evacuate node-2`. */
export const actionLine = (action: NextAction): string =>
  [action.do, action.on ?? [], Object.entries(action.with).map(([key, value]) => `${key}=${value}`)].flat().join(' ');
