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
import { readNewestNodeRecord, writeNodeRecord } from './node-records.ts';
import { findLabRecipe } from '../../recipes/catalogue.ts';

/**
 * The file on every node that records which follow-up actions (those after a deploy) have run. A label of the lab lists
 * the actions, but labels cannot be changed, so their states need a file. It is outside `/var/lib/lxd` and the like,
 * because those folders belong to the products.
 */
const path = '/var/lib/quorate/follow-ups.json';

const schema = v.object({
  /** A sequence number that increases with each change. A node that missed a change has a lower number. */
  seq: v.pipe(v.number(), v.integer()),
  states: v.array(v.picklist(followUpStates)),
});

/** The follow-up actions of a lab's deploy, with their states. */
export interface FollowUpList {
  readonly request: LabRequest;
  readonly actions: readonly FollowUp[];
  /** The sequence number of the latest stored change. */
  readonly seq: number;
}

/** How long to wait for the inspection that shows whether a lab is complete. */
const inspectTimeoutMs = 10_000;

/**
 * Reads a lab's follow-up actions, with the states stored on its nodes. The states are written as soon as the nodes
 * run, and are lost with their containers. So if the lab is complete but no node has the file, every state is
 * 'unknown'.
 */
export async function readFollowUps(
  { labs, engine, recipes }: Pick<RunsDeps, 'labs' | 'engine' | 'recipes'>,
  lab: string,
): Promise<FollowUpList> {
  const found = await labs.find(lab);
  const request = readLabRequest(lab, found);
  const { then: actions = [] } = request;
  if (actions.length === 0) return { request, actions: [], seq: 0 };
  const recipe = findLabRecipe(recipes, request, found);
  const stored = await readNewestNodeRecord(engine, found, path, schema);
  const isUnknown = stored === null && (await couldHaveStarted({ labs, engine }, lab, found, recipe?.upgrade?.image));
  const knownActions = recipe === undefined ? [] : listLabFileActions(recipe.info);
  const stateWithoutRecord = isUnknown ? 'unknown' : 'todo';
  const actionsWithStates = actions.map((action, index): FollowUp => ({
    ...action,
    title: knownActions.find(({ id }) => id === action.do)?.title ?? action.do,
    state: stored?.states[index] ?? stateWithoutRecord,
  }));
  return { request, actions: actionsWithStates, seq: stored?.seq ?? 0 };
}

/** Returns the follow-up actions of a lab that does not exist yet, all in the state 'todo'. */
export function createFollowUpList(request: LabRequest): FollowUpList {
  const actions = (request.then ?? []).map((action) => ({ ...action, title: action.do, state: 'todo' as const }));
  return { request, actions, seq: 0 };
}

/** Stores the states on every node of a lab. @throws LabError if this fails on all nodes */
export async function writeFollowUpStates(
  engine: Pick<Engine, 'list' | 'copyInto'>,
  lab: string,
  states: { readonly seq: number; readonly states: readonly FollowUpState[] },
): Promise<void> {
  await writeNodeRecord(engine, lab, path, states);
}

/**
 * Reads the states before a container is replaced, since it could be the last one that has them.
 * @returns a function that writes them to all nodes afterwards. If that fails on all nodes, the states are lost
 */
export async function preserveFollowUpStates(
  engine: Pick<Engine, 'list' | 'copyFrom' | 'copyInto'>,
  lab: string,
): Promise<() => Promise<void>> {
  const found = await engine.list(lab);
  const hasFollowUps = (readLabRequest(lab, found).then ?? []).length > 0;
  const stored = hasFollowUps ? await readNewestNodeRecord(engine, found, path, schema) : null;
  return async () => {
    if (stored !== null) await writeFollowUpStates(engine, lab, stored).catch(() => undefined);
  };
}

/**
 * Whether a follow-up action could have been started although no node has the states. The result is true if the
 * containers with the states may have been lost. It is false if the lab was never fully deployed.
 * @param nextImage the image that the recipe's upgrade switches to, if there is one
 */
async function couldHaveStarted(
  { labs, engine }: Pick<RunsDeps, 'labs' | 'engine'>,
  lab: string,
  { nodes }: FoundResources,
  nextImage: string | undefined,
): Promise<boolean> {
  // Volumes without containers mean that the lab once had nodes.
  if (nodes.length === 0) return (await engine.volumes.list(lab)).length > 0;
  // An interrupted upgrade can have removed the only container with the states.
  if (nextImage !== undefined) {
    // Only the repository of the tag is compared, so the part after the colon is arbitrary.
    const upgradeImage = { folder: nextImage, tag: `quorate/${nextImage}:any` };
    if (listNodesWithImage(nodes, await engine.images.list(), upgradeImage).length > 0) return true;
  }
  // A node with the label `again` was recreated, by a run that was killed before it could write the states.
  if (nodes.some(({ labels }) => labels[labelKeys.again] !== undefined)) return true;
  // A node that has never been started shows that the deploy did not complete.
  if (nodes.some(({ state }) => state === 'created')) return false;
  return (await labs.inspect(lab, { timeout: inspectTimeoutMs })).state !== 'incomplete';
}

/**
 * Returns the index of the follow-up action that `quorate finish` continues with.
 * @param from the number of the action that the user chose, starting at 1; one more than the number of actions skips
 *   them all
 * @throws LabError 'input/invalid' with field `from` if there is no such action, or if the user must choose one because
 *   an action was interrupted or the states are unknown
 */
export function findFirstFollowUpToRun({ request, actions }: FollowUpList, from: number | undefined): number {
  const refuse = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'from', fix });
  const count = actions.length;
  const finishCommand = (at: number) => quoteRemedy(request.name, { do: 'finish', from: at });
  if (from !== undefined) {
    if (from >= 1 && from <= count + 1) return from - 1;
    throw count === 0
      ? refuse(`${request.name} has no actions after the deploy.`, 'Leave out `--from`.')
      : refuse(`There is no action ${from}.`, `Use 1 to ${count}, or ${count + 1} to skip all.`);
  }
  const interruptedIndex = actions.findIndex(({ state }) => state === 'begun');
  if (interruptedIndex >= 0) {
    throw refuse(
      `"${actions[interruptedIndex]?.title}" was interrupted. It is unknown how much of it was done.`,
      `To repeat it: ${finishCommand(interruptedIndex + 1)}. To skip it: ${finishCommand(interruptedIndex + 2)}`,
    );
  }
  if (actions.some(({ state }) => state === 'unknown')) {
    throw refuse(
      `It is unknown which actions ran after the deploy: ${actions.map(({ title }) => title).join(', ')}.`,
      `Choose where to continue, from 1 to ${count}, e.g. ${finishCommand(1)}. To skip all: ${finishCommand(count + 1)}`,
    );
  }
  const firstTodoIndex = actions.findIndex(({ state }) => state === 'todo');
  return firstTodoIndex < 0 ? count : firstTodoIndex;
}
