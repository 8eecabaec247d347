import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import { listLabFileActions } from '../../../../shared/model/member-actions.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import {
  followUpStates,
  type FollowUp,
  type FollowUpState,
  type LabRequest,
} from '../../../../shared/model/request.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { FoundResources } from '../../../engines/found-resources.ts';
import { labelKeys } from '../../../engines/labels.ts';
import { readLabRequest } from '../../labs/read-lab-request.ts';
import type { RunsDeps } from '../deps.ts';
import { listNodesWithImage } from '../node-images.ts';
import { readNewestNodeRecord, writeNodeRecord } from '../../../engines/nodes/node-records.ts';
import { findLabRecipe } from '../../recipes/catalogue.ts';

/**
 * The file on every node that records which follow-ups have run. A label of the lab lists the follow-ups, but labels
 * cannot be changed, so their states need a file. The file is outside `/var/lib/lxd` and the like, because those
 * folders belong to the products.
 */
const statesFilePath = '/var/lib/quorate/follow-ups.json';

const statesFileSchema = v.object({
  /** A sequence number that increases with each change. A node that missed a change has a lower number. */
  seq: v.pipe(v.number(), v.integer()),
  states: v.array(v.picklist(followUpStates)),
});

/**
 * The follow-ups of a lab, with their states. `actions` are the follow-ups in the order of `then` in the lab file.
 * Messages for users also call them actions.
 */
export interface FollowUpList {
  readonly request: LabRequest;
  readonly actions: readonly FollowUp[];
  /** The sequence number of the latest stored change. */
  readonly seq: number;
}

/** How long to wait for the inspection that shows whether a lab is complete. */
const inspectTimeoutMs = 10_000;

/**
 * Reads a lab's follow-ups, with the states stored on its nodes. If no node has the file, there are two cases:
 * - The deploy never got as far as writing it, so every follow-up is still 'todo'.
 * - The file may have been lost with the nodes' containers, so every state is 'unknown'.
 */
export async function readFollowUps(
  { labs, engine, recipes }: Pick<RunsDeps, 'labs' | 'engine' | 'recipes'>,
  labName: string,
): Promise<FollowUpList> {
  const resources = await labs.requireResources(labName);
  const request = readLabRequest(labName, resources);
  const { then: actions = [] } = request;
  if (actions.length === 0) return { request, actions: [], seq: 0 };
  const recipe = findLabRecipe(recipes, request, resources);
  const storedRecord = await readNewestNodeRecord(engine, resources, statesFilePath, statesFileSchema);
  const areStatesUnknown =
    storedRecord === null &&
    (await mayStatesHaveBeenLost({ labs, engine }, labName, resources, recipe?.upgrade?.image));
  const knownActions = recipe === undefined ? [] : listLabFileActions(recipe.info);
  const stateWithoutRecord = areStatesUnknown ? 'unknown' : 'todo';
  const followUps = actions.map((action, index): FollowUp => ({
    ...action,
    title: knownActions.find(({ id }) => id === action.do)?.title ?? action.do,
    state: storedRecord?.states[index] ?? stateWithoutRecord,
  }));
  return { request, actions: followUps, seq: storedRecord?.seq ?? 0 };
}

/** Returns the follow-ups of a lab that does not exist yet, all in the state 'todo'. */
export function createFollowUpList(request: LabRequest): FollowUpList {
  const actions = (request.then ?? []).map((action) => ({ ...action, title: action.do, state: 'todo' as const }));
  return { request, actions, seq: 0 };
}

/** Stores the states on every node of a lab. @throws LabError if this fails on all nodes */
export async function writeFollowUpStates(
  engine: Pick<Engine, 'list' | 'copyInto'>,
  labName: string,
  record: { readonly seq: number; readonly states: readonly FollowUpState[] },
): Promise<void> {
  await writeNodeRecord(engine, labName, statesFilePath, record);
}

/**
 * Reads the states before a container is replaced, since it could be the last one that has them.
 * @returns a function that writes the states to all nodes afterwards, and ignores errors
 */
export async function preserveFollowUpStates(
  engine: Pick<Engine, 'list' | 'copyFrom' | 'copyInto'>,
  labName: string,
): Promise<() => Promise<void>> {
  const resources = await engine.list(labName);
  const hasFollowUps = (readLabRequest(labName, resources).then ?? []).length > 0;
  const storedRecord = hasFollowUps
    ? await readNewestNodeRecord(engine, resources, statesFilePath, statesFileSchema)
    : null;
  return async () => {
    if (storedRecord !== null) await writeFollowUpStates(engine, labName, storedRecord).catch(() => undefined);
  };
}

/**
 * For a lab in which no node has the states file: whether the file may have existed and been lost. A deploy writes it
 * as soon as the nodes run, and it lives in their containers. So it may be lost if containers were removed or
 * recreated, or if the deploy is complete.
 * @param upgradeImageName the image that the recipe's upgrade switches to, if there is one
 */
async function mayStatesHaveBeenLost(
  { labs, engine }: Pick<RunsDeps, 'labs' | 'engine'>,
  labName: string,
  { nodes }: FoundResources,
  upgradeImageName: string | undefined,
): Promise<boolean> {
  // Volumes without containers mean that the lab once had nodes.
  if (nodes.length === 0) return (await engine.volumes.list(labName)).length > 0;
  // An upgrade replaces containers, so an interrupted one can have removed the only container with the states.
  if (upgradeImageName !== undefined) {
    // This matches every build of the image, because the part of the tag after the colon is ignored.
    const anyUpgradeImage = { folder: upgradeImageName, tag: `quorate/${upgradeImageName}:any` };
    const upgradedNodes = listNodesWithImage(nodes, await engine.images.list(), anyUpgradeImage);
    if (upgradedNodes.length > 0) return true;
  }
  // A recreated node has a new container. The run that recreated it may have been killed before it wrote the states.
  if (nodes.some(({ labels }) => labels[labelKeys.recreated] !== undefined)) return true;
  // A node that has never been started shows that the deploy did not complete.
  if (nodes.some(({ state }) => state === 'created')) return false;
  return (await labs.inspect(labName, { timeoutMs: inspectTimeoutMs })).state !== 'incomplete';
}

/**
 * Returns the index of the follow-up that `quorate finish` continues with: the one that the user chose, or else the
 * first that is still 'todo'. An index past the end means that none is left.
 * @param chosenNumber the value of `--from`: the number of a follow-up, starting at 1. One more than the last number
 *   skips them all
 * @throws LabError 'input/invalid' with field `from` if there is no such follow-up, or if the user must choose one
 *   because a follow-up was interrupted (state 'begun') or the states are unknown
 */
export function findFirstFollowUpToRun({ request, actions }: FollowUpList, chosenNumber: number | undefined): number {
  const createRefusal = (message: string, fix: string) =>
    new LabError('input/invalid', message, { field: 'from', fix });
  const followUpCount = actions.length;
  const quoteFinishCommand = (followUpNumber: number) =>
    quoteRemedy(request.name, { do: 'finish', from: followUpNumber });
  if (chosenNumber !== undefined) {
    if (chosenNumber >= 1 && chosenNumber <= followUpCount + 1) return chosenNumber - 1;
    throw followUpCount === 0
      ? createRefusal(`${request.name} has no actions after the deploy.`, 'Leave out `--from`.')
      : createRefusal(
          `There is no action ${chosenNumber}.`,
          `Use 1 to ${followUpCount}, or ${followUpCount + 1} to skip all.`,
        );
  }
  const interruptedIndex = actions.findIndex(({ state }) => state === 'begun');
  if (interruptedIndex >= 0) {
    throw createRefusal(
      `"${actions[interruptedIndex]?.title}" was interrupted. It is unknown how much of it was done.`,
      `To repeat it: ${quoteFinishCommand(interruptedIndex + 1)}. To skip it: ${quoteFinishCommand(interruptedIndex + 2)}`,
    );
  }
  if (actions.some(({ state }) => state === 'unknown')) {
    throw createRefusal(
      `It is unknown which actions ran after the deploy: ${actions.map(({ title }) => title).join(', ')}.`,
      `Choose where to continue, from 1 to ${followUpCount}, e.g. ${quoteFinishCommand(1)}. To skip all: ${quoteFinishCommand(followUpCount + 1)}`,
    );
  }
  const firstTodoIndex = actions.findIndex(({ state }) => state === 'todo');
  return firstTodoIndex < 0 ? followUpCount : firstTodoIndex;
}
