import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { memberActions } from '../../../shared/model/member-actions.ts';
import { shortenHash } from '../../../shared/model/recipe-folder.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import type { LabRequest, NextAction, Setting } from '../../../shared/model/request.ts';
import { diffZoneSizes, listMembersBeforeFollowUps } from './zone-changes.ts';
import { formatZones, noZone } from '../../../shared/model/zone-layout.ts';
import { maskConfig } from '../../lib/secrets/secret-parameters.ts';
import { listSecretNames, secretMarkerPattern } from '../../../shared/model/secret-markers.ts';
import { maskSettings } from '../../lib/secrets/separate-secrets.ts';

/** The current state of a lab, in the terms of a lab file. */
export interface CurrentLab {
  /** The request with which the lab was deployed. */
  readonly request: LabRequest;
  /** The lab's present nodes, except auxiliary ones, in numerical order. */
  readonly members: readonly string[];
  /** The present zone of each node. A node without an entry is in no zone. */
  readonly zonesByNode?: ReadonlyMap<string, string>;
  /** The follow-ups that have run, whether after the deploy or through `quorate apply`. */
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
  /** The zone of each node to add. Missing if the file has no zones. */
  readonly addZones?: readonly string[];
  /** The nodes to remove, which are those with the highest numbers in the lab, or in their zones. */
  readonly remove: readonly string[];
  /** The actions to run after nodes have been added or removed. */
  readonly actions: readonly NextAction[];
}

/**
 * Returns the number of nodes that these actions add, minus those that they remove. They come on top of the key `nodes`
 * of a lab file: `nodes: 3` with a follow-up that adds a node gives four members.
 */
export const countNetAddedNodes = (actions: readonly NextAction[]): number =>
  actions.reduce((sum, action) => {
    if (action.do === memberActions.add.id) return sum + 1;
    return action.do === memberActions.remove.id ? sum - 1 : sum;
  }, 0);

/**
 * Compares an existing lab with a lab file. There are three kinds of difference:
 * - A changed recipe, memory limit, engine target, setting, layer, parameter, data or past follow-up needs a new lab.
 * - A different number of nodes, in the lab or in a zone, adds or removes members.
 * - Further follow-ups at the end of the file are still to run.
 * @param desired the lab file, with all its defaults filled in
 */
export function diffLabAgainstFile(lab: CurrentLab, desired: LabRequest, info: RecipeInfo): LabFileDiff {
  const { request, members, actions } = lab;
  // The file's follow-ups must begin with those that have already run. The rest are still to run.
  const followUps = desired.then ?? [];
  const pastFollowUps = followUps.slice(0, actions.length);
  const targetNodeCount = desired.nodes + countNetAddedNodes(pastFollowUps);
  const diff = {
    needsReplace: [
      ...listChangedValues(request, desired, info),
      ...listChangedLayer(request, desired),
      ...listChangedConfig(request, desired),
      ...listChangedFollowUps(actions, pastFollowUps),
    ],
    add: Math.max(0, targetNodeCount - members.length),
    remove: members.slice(targetNodeCount).toReversed(),
    actions: followUps.slice(actions.length),
  };
  return desired.zones === undefined ? diff : withZoneChanges(diff, lab, desired.zones);
}

/** Chooses the nodes to add or remove by their zones. To move a node to another zone requires a new lab. */
function withZoneChanges(diff: LabFileDiff, lab: CurrentLab, desiredZones: readonly string[]): LabFileDiff {
  // Follow-ups can move nodes to other zones. The file that has deployed such a lab still describes it.
  const isAsDeployed = diff.add + diff.remove.length === 0 && isDeepStrictEqual(lab.request.zones, desiredZones);
  if (isAsDeployed && lab.actions.length > 0) return diff;
  const members = listMembersBeforeFollowUps(lab);
  const { missingZones, surplusNodes } = diffZoneSizes(members, desiredZones);
  if (missingZones.length === 0 || surplusNodes.length === 0)
    return { ...diff, add: missingZones.length, addZones: missingZones, remove: surplusNodes };
  const zones = members.map(({ zone }) => zone);
  const labValue = zones.every((zone) => zone === noZone) ? null : formatZones(zones);
  return {
    ...diff,
    needsReplace: [...diff.needsReplace, { key: 'zones', lab: labValue, file: formatZones(desiredZones) }],
  };
}

/** Names the files of `data` without their folders, which differ in another checkout. */
export const formatDataNames = (paths: readonly string[] = []): string =>
  paths.map((path) => basename(path)).join(', ');

/** Lists the values that are fixed at the deploy, and that the file gives differently. */
function listChangedValues(
  deployed: LabRequest,
  desired: LabRequest,
  info: RecipeInfo,
): readonly ImmutableDifference[] {
  // Settings are compared only if the recipe is the same.
  const comparedParameters = desired.recipe === deployed.recipe ? info.parameters : [];
  const getImmutableValues = (request: LabRequest): Readonly<Record<string, Setting>> => ({
    recipe: request.recipe,
    memoryMiB: request.memoryMiB,
    // `on` is the engine target. A file without one accepts the lab's present one.
    on: request.on ?? deployed.on ?? '',
    vm: request.vm === true,
    // A file without `data` accepts what the lab has loaded.
    data: formatDataNames(request.data ?? deployed.data),
    // A lab deployed by an earlier version lacks the newer settings, so use their defaults.
    ...Object.fromEntries(
      comparedParameters.map(({ key, default: defaultValue }) => [
        `settings.${key}`,
        request.settings[key] ?? defaultValue,
      ]),
    ),
  });
  const labValues = getImmutableValues(deployed);
  const show = (key: string, value: Setting | undefined) =>
    value === undefined ? null : (maskSettings({ [key]: value })[key] ?? null);
  return Object.entries(getImmutableValues(desired)).flatMap(([key, fileValue]) =>
    isSameValue(labValues[key], fileValue) ? [] : [{ key, lab: show(key, labValues[key]), file: show(key, fileValue) }],
  );
}

/** Whether a value of the lab is that of the file, in which a marker stands for whichever secret the lab has there. */
function isSameValue(labValue: Setting | undefined, fileValue: Setting | undefined): boolean {
  if (typeof labValue !== 'string' || typeof fileValue !== 'string' || listSecretNames(fileValue).length === 0)
    return labValue === fileValue;
  const [first = '', ...rest] = fileValue.split(secretMarkerPattern).filter((_, index) => index % 2 === 0);
  const last = rest.pop() ?? '';
  // A secret has at least one character.
  let end = first.length;
  for (const text of rest) {
    const start = labValue.indexOf(text, end + 1);
    if (start < 0) return false;
    end = start + text.length;
  }
  return labValue.startsWith(first) && labValue.endsWith(last) && end < labValue.length - last.length;
}

/** Compares the packages and the layer by their content, because their paths differ in another checkout. */
function listChangedLayer(current: LabRequest, desired: LabRequest): readonly ImmutableDifference[] {
  if (current.layerVersion === desired.layerVersion) return [];
  const show = ({ packages = [], layer, layerVersion }: LabRequest) => {
    const names = [...packages, ...(layer === undefined ? [] : [layer])].map((path) => basename(path));
    return layerVersion === undefined ? null : `${shortenHash(layerVersion)} (${names.join(', ')})`;
  };
  return [{ key: 'layer', lab: show(current), file: show(desired) }];
}

/** Lists the product's parameters that differ, without the values of secret ones. */
function listChangedConfig(
  { config: deployed }: LabRequest,
  { config: desired }: LabRequest,
): readonly ImmutableDifference[] {
  const [labValues, fileValues] = [new Map(Object.entries(deployed ?? {})), new Map(Object.entries(desired ?? {}))];
  const show = (key: string, value: string | undefined) =>
    value === undefined ? null : (maskConfig({ [key]: value })[key] ?? null);
  return [...new Set([...labValues.keys(), ...fileValues.keys()])]
    .filter((key) => !isSameValue(labValues.get(key), fileValues.get(key)))
    .map((key) => ({ key: `config.${key}`, lab: show(key, labValues.get(key)), file: show(key, fileValues.get(key)) }));
}

/** Lists the follow-ups that have run, but that the file no longer has at the same position. */
function listChangedFollowUps(
  pastActions: readonly NextAction[],
  fileActions: readonly NextAction[],
): readonly ImmutableDifference[] {
  return pastActions.flatMap((pastAction, index) => {
    const fileAction = fileActions[index];
    if (fileAction !== undefined && isSameAction(pastAction, fileAction)) return [];
    const lineInFile = fileAction === undefined ? null : formatActionLine(fileAction);
    return [{ key: `then.${index}`, lab: formatActionLine(pastAction), file: lineInFile }];
  });
}

/**
 * Whether an action that has run matches one in the lab file. The file's action may have further settings, because a
 * later version of Quorate may have added them.
 */
const isSameAction = (pastAction: NextAction, fileAction: NextAction): boolean =>
  pastAction.do === fileAction.do &&
  pastAction.on === fileAction.on &&
  Object.entries(pastAction.with).every(([key, value]) => isSameValue(value, fileAction.with[key]));

/** Formats an action on one line, e.g. `max-voters value=5` or `evacuate node-2`. Secrets are masked. */
export const formatActionLine = (action: NextAction): string =>
  [action.do, action.on ?? [], Object.entries(maskSettings(action.with)).map(([key, value]) => `${key}=${value}`)]
    .flat()
    .join(' ');
