import { LabError } from '../../../shared/errors.ts';
import type { LabFileChange } from '../../../shared/model/lab-file.ts';
import { noLayerValue } from '../../../shared/model/layer-upgrade.ts';
import { pickLayer, withLayer, type LabLayer } from '../../../shared/model/layer.ts';
import { listLabFileActions } from '../../../shared/model/member-actions.ts';
import { upgradeId, type RecipeInfo } from '../../../shared/model/recipe.ts';
import type { NextAction, RequestInput, Setting } from '../../../shared/model/request.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { withInheritedOpenNetwork } from '../../core/labs/formerly-open.ts';
import {
  countNetAddedNodes,
  diffLabAgainstFile,
  formatActionLine,
  type LabFileDiff,
} from '../../core/requests/lab-changes.ts';
import { truncateUserInput } from '../../core/requests/read-settings.ts';
import { getRequestedRecipe, readRequest } from '../../core/requests/request.ts';
import { withCurrentZones, type DeployedLabState, type LabFileDeps } from './deployed-lab-state.ts';
import { fillUserTexts } from '../../../shared/model/secret-markers.ts';

/** The changes that would make a lab match a lab file. */
export interface ApplyPlan {
  readonly currentLab: DeployedLabState;
  /** Its actions are as the file has them, so with any secrets. */
  readonly changes: LabFileDiff;
  /** The packages and the layer of the file. */
  readonly layer: LabLayer;
  /** One sentence for each change that loses data. The user has to confirm these. */
  readonly losses: readonly string[];
  /** The first of the actions, if an earlier apply started it and did not finish it. */
  readonly interruptedAction: NextAction | null;
}

/** Compares a lab with the contents of a lab file, and changes nothing. @throws LabError 'input/*' */
export async function planApply(
  { client, recipes }: LabFileDeps,
  currentLab: DeployedLabState,
  fileInput: RequestInput,
): Promise<ApplyPlan> {
  const input = withInheritedOpenNetwork(fileInput, currentLab.resources);
  // If the file gives no node count, use the lab's count, without the nodes that its actions have added. The recipe's
  // default could be lower, and apply would then remove nodes.
  const nodeCount = input.nodes ?? currentLab.members.length - countNetAddedNodes(currentLab.actions);
  const hasZones = input.zones !== undefined;
  // `takenNames` is empty, because the lab's own name must not count as taken.
  const fileRequest = readRequest(hasZones ? input : { ...input, nodes: nodeCount }, { recipes, takenNames: [] });
  const namesLabLayer = input.layerVersion !== undefined && input.layerVersion === currentLab.request.layerVersion;
  const desiredRequest = namesLabLayer ? withLayer(fileRequest, currentLab.request) : fileRequest;
  const { info } = getRequestedRecipe(desiredRequest, { recipes });
  // The lab's engine target: the one that was requested, else the one that its nodes run on, else the default engine.
  const engineTarget =
    currentLab.request.on ??
    currentLab.resources.nodes[0]?.place?.name ??
    (await client.call('engine.look', {})).engine ??
    '';
  const labWithTarget = {
    ...currentLab,
    request: { ...fillUserTexts(currentLab.request, currentLab.secrets), on: engineTarget },
    actions: [
      ...(fillUserTexts(currentLab.request, currentLab.secrets).then ?? []),
      ...currentLab.appliedActions.actions,
    ],
  };
  const diff = diffLabAgainstFile(
    hasZones ? await withCurrentZones({ client, recipes }, labWithTarget) : labWithTarget,
    fillUserTexts(desiredRequest, input.secrets ?? {}),
    info,
  );
  const changes = { ...diff, actions: desiredRequest.then?.slice(currentLab.actions.length) ?? [] };
  // `changes.actions` omits the actions that earlier applies have completed, so an interrupted one comes first.
  const interruptedAction = currentLab.appliedActions.interrupted ? (changes.actions[0] ?? null) : null;
  return {
    currentLab,
    changes,
    layer: pickLayer(desiredRequest),
    losses: listDataLosses(changes, info),
    interruptedAction,
  };
}

/** Lists the differences for the user: first those that need a new lab, then the changes in their order. */
export function listPlannedChanges({
  needsReplace,
  add,
  addZones,
  remove,
  actions,
}: LabFileDiff): readonly LabFileChange[] {
  const zonesText = addZones === undefined ? '' : ` to ${formatList([...new Set(addZones)])}`;
  const formatValue = (value: Setting | null) =>
    value === null ? 'nothing' : truncateUserInput(JSON.stringify(value));
  return [
    ...needsReplace.map(({ key, lab, file }): LabFileChange => ({
      kind: 'needs-new-lab',
      text: `${key}: ${formatValue(lab)} in the lab, ${formatValue(file)} in the file`,
    })),
    ...(add === 0 ? [] : [{ kind: 'add', text: `add ${add} ${plural(add, 'node', 'nodes')}${zonesText}` } as const]),
    ...remove.map((node): LabFileChange => ({ kind: 'remove', text: `remove ${node}` })),
    ...actions.map((action): LabFileChange => ({
      kind: 'action',
      text: `run ${formatActionLine(action).replaceAll(/\s+/g, ' ')}`,
    })),
  ];
}

/** Whether a plan would add or remove a node, or run an action. */
export const hasChanges = ({ changes: { add, remove, actions } }: ApplyPlan): boolean =>
  add + remove.length + actions.length > 0;

/**
 * Refuses a plan with a difference that needs a new lab.
 * @param fix tells the user how to replace the lab
 * @throws LabError 'input/invalid'
 */
export function refuseImmutableChanges({ currentLab, changes, layer }: ApplyPlan, fix: string): void {
  if (changes.needsReplace.length === 0) return;
  const lab = currentLab.request.name;
  const settings = [`layer=${layer.layer ?? noLayerValue}`, `packages=${layer.packages?.join(',') ?? noLayerValue}`];
  const upgrade = formatShellLine(['quorate', 'do', lab, upgradeId, ...settings.flatMap((one) => ['--set', one])]);
  const upgradeHint = `To keep the lab, roll it onto the layer: \`${upgrade}\`. `;
  const isOnlyLayer = changes.needsReplace.every(({ key }) => key === 'layer');
  throw new LabError('input/invalid', `${lab} cannot be changed in this way. Nothing was changed.`, {
    fix: `${isOnlyLayer ? upgradeHint : ''}${fix}`,
  });
}

/**
 * Refuses a plan with changes while actions of the deploy's `then:` list have yet to run.
 * @throws LabError 'input/invalid'
 */
export async function refuseUnfinishedDeploy({ client }: LabFileDeps, plan: ApplyPlan): Promise<void> {
  if (!hasChanges(plan)) return;
  const lab = plan.currentLab.request.name;
  const followUps = await client.call('lab.followUps', { lab });
  if (followUps.some(({ state }) => state === 'todo' || state === 'begun'))
    throw new LabError('input/invalid', `Not all actions after the deploy of ${lab} have run.`, {
      fix: `\`quorate finish ${lab}\``,
    });
}

/** Returns one sentence for each change that loses data. */
const listDataLosses = ({ remove: removedNodes, actions }: LabFileDiff, info: RecipeInfo): readonly string[] => [
  ...removedNodes.map((node) => `${node} is deleted with its data.`),
  ...actions.flatMap((action) => {
    const lossText = listLabFileActions(info).find(({ id }) => id === action.do)?.loses;
    return lossText === undefined ? [] : `${formatActionLine(action)}: ${lossText}`;
  }),
];
