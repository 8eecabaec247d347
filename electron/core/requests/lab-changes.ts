import { isDeepStrictEqual } from 'node:util';
import { memberActions } from '../../../shared/model/member-actions.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import type { LabRequest, NextAction, Setting } from '../../../shared/model/request.ts';

/** The current state of a lab, in the terms of a lab file. */
export interface CurrentLab {
  /** The request with which the lab was deployed. */
  readonly request: LabRequest;
  /** The nodes that count towards the key `nodes` of a lab file, in numerical order. */
  readonly members: readonly string[];
  /** All actions from lab files that have run, both after the deploy and through `quorate apply`. */
  readonly actions: readonly NextAction[];
}

/** A difference in a value that cannot be changed in an existing lab, so that the lab must be replaced. */
export interface ImmutableDifference {
  /** The key in the lab file, e.g. `settings.transport` or `then.2`. */
  readonly key: string;
  /** The value in the existing lab. */
  readonly lab: Setting | null;
  /** The value in the lab file. */
  readonly file: Setting | null;
}

/** How a lab file differs from an existing lab, i.e. what `quorate apply` has to do. */
export interface LabFileDiff {
  readonly needsReplace: readonly ImmutableDifference[];
  /** The number of nodes to add. */
  readonly add: number;
  /** The nodes to remove, which are those with the highest numbers. */
  readonly remove: readonly string[];
  /** The actions to run after nodes have been added or removed. */
  readonly actions: readonly NextAction[];
}

/** Returns the net number of nodes that these actions add. The key `nodes` of a lab file does not include them. */
export const countNetAddedNodes = (actions: readonly NextAction[]): number =>
  actions.reduce((sum, action) => {
    if (action.do === memberActions.add.id) return sum + 1;
    return action.do === memberActions.remove.id ? sum - 1 : sum;
  }, 0);

/**
 * Compares an existing lab with a lab file. There are three kinds of difference:
 * - A changed recipe, memory limit, engine target, setting or past action requires a new lab.
 * - A different number of nodes adds or removes members.
 * - Further follow-ups at the end of the file are still to run.
 * @param desired the lab file, with all its defaults filled in
 */
export function diffLabAgainstFile(
  { request, members, actions }: CurrentLab,
  desired: LabRequest,
  info: RecipeInfo,
): LabFileDiff {
  // The file's follow-ups must begin with the actions that have already run. The rest are still to run.
  const { then: followUps = [] } = desired;
  // Settings are compared only if the recipe is the same.
  const comparedParameters = desired.recipe === request.recipe ? info.parameters : [];
  const getImmutableValues = (source: LabRequest): Readonly<Record<string, Setting>> => ({
    recipe: source.recipe,
    memoryMiB: source.memoryMiB,
    // `on` is the engine target. A file without one accepts the lab's present one.
    on: source.on ?? request.on ?? '',
    vm: source.vm === true,
    // A lab deployed by an earlier version lacks the newer settings, so use their defaults.
    ...Object.fromEntries(
      comparedParameters.map(({ key, default: defaultValue }) => [
        `settings.${key}`,
        source.settings[key] ?? defaultValue,
      ]),
    ),
  });
  const currentValues = getImmutableValues(request);
  const changedValues = Object.entries(getImmutableValues(desired)).flatMap(([key, fileValue]) =>
    currentValues[key] === fileValue ? [] : [{ key, lab: currentValues[key] ?? null, file: fileValue }],
  );
  const changedActions = actions.flatMap((pastAction, index) => {
    const fileAction = followUps[index];
    if (fileAction !== undefined && isSameAction(pastAction, fileAction)) return [];
    const lineInFile = fileAction === undefined ? null : formatActionLine(fileAction);
    return [{ key: `then.${index}`, lab: formatActionLine(pastAction), file: lineInFile }];
  });
  // The actions that have already run may have added or removed nodes.
  const targetNodeCount = desired.nodes + countNetAddedNodes(followUps.slice(0, actions.length));
  return {
    needsReplace: [...changedValues, ...changedActions],
    add: Math.max(0, targetNodeCount - members.length),
    remove: members.slice(targetNodeCount).toReversed(),
    actions: followUps.slice(actions.length),
  };
}

/**
 * Whether an action that has run matches one in the lab file. The file's action may have further settings, because a
 * later version of Quorate may have added them.
 */
const isSameAction = (pastAction: NextAction, fileAction: NextAction): boolean =>
  pastAction.do === fileAction.do &&
  pastAction.on === fileAction.on &&
  includesSettings(fileAction.with, pastAction.with);

/** Whether `settings` has every entry of `subset`. */
const includesSettings = (settings: NextAction['with'], subset: NextAction['with']): boolean =>
  isDeepStrictEqual({ ...settings, ...subset }, settings);

/** Formats an action on one line, e.g. `max-voters value=5` or `evacuate node-2`. */
export const formatActionLine = (action: NextAction): string =>
  [action.do, action.on ?? [], Object.entries(action.with).map(([key, value]) => `${key}=${value}`)].flat().join(' ');
