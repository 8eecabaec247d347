import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { FoundNode } from '../../engines/found.ts';
import type { LabNow } from '../../core/recipes/lab.ts';
import type { ClientSpec } from '../../core/recipes/recipe.ts';
import type { RunsDeps } from '../../core/runs/deps.ts';
import { readLab, type LabWithRecipe } from '../../core/runs/read-lab.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';

/** A lab in which clients can be started. */
export interface TrialLab extends LabWithRecipe {
  readonly view: LabView;
  readonly canary: ClientSpec;
}

/** A lab with a fresh view. @throws LabError 'input/*' if it is unknown, or its recipe has no test client */
export async function readTrialLab(deps: RunsDeps, name: string): Promise<TrialLab> {
  const lab = await readLab(deps, name);
  const { view, recipe } = lab;
  if (recipe.canary === undefined)
    throw new LabError('input/invalid', `${recipe.info.title} has no test client, so no write can be tried.`, {
      field: 'lab',
    });
  if (view === null) throw new LabError('input/invalid', `No node of ${name} is running.`, { field: 'lab' });
  return { ...lab, view, canary: recipe.canary };
}

/** The database that the clients write to. */
export const writtenIn = (
  { canary }: Pick<TrialLab, 'canary'>,
  { databases }: Pick<LabView, 'databases'>,
): DatabaseView | undefined => databases.find(({ id }) => id === canary.database);

/** The nodes with a copy of that database, sorted by name. */
export const holdersIn = (lab: Pick<TrialLab, 'canary' | 'view'>): readonly string[] =>
  (writtenIn(lab, lab.view)?.replicas ?? []).flatMap(({ node, kind }) => (kind === 'none' ? [] : [node])).toSorted();

/** The nodes that run and are connected. One that is down or disconnected at the beginning of a trial stays so. */
export const usableNodes = ({ nodes }: Pick<LabView, 'nodes'>): readonly string[] =>
  nodes.filter(({ state, cut }) => state === 'running' && cut !== true).map(({ name }) => name);

/** The usable nodes whose server responds. */
export function servingIn(lab: Pick<TrialLab, 'canary' | 'view'>): readonly string[] {
  const replicas = writtenIn(lab, lab.view)?.replicas ?? [];
  const serves = (node: string) => replicas.some((one) => one.node === node && one.kind !== 'none' && one.answers);
  return usableNodes(lab.view).filter(serves);
}

/**
 * The database of a lab in which a failover can be tried. In a split, none could be told from what was before, and
 * making a node follow would erase the writes of one side.
 * @throws LabError 'input/invalid'
 */
export function wholeDatabase(lab: Pick<TrialLab, 'canary' | 'view'>): DatabaseView {
  const { view } = lab;
  const refusal = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'lab', fix });
  const database = writtenIn(lab, view);
  if (view.state === 'incomplete' || database === undefined)
    throw refusal(`${view.name} is only partly deployed.`, `\`quorate finish ${view.name}\``);
  const { state, leaders } = tallyOf(database);
  if (state !== 'split') return database;
  throw refusal(
    `${database.title} is split: ${listed(leaders)} take writes.`,
    "End the split first. The lab's warning says how.",
  );
}

/** Finds a node's container. @throws LabError 'engine/not-found' */
export function foundNode(lab: Pick<LabNow, 'found'>, node: string): FoundNode {
  const found = lab.found.nodes.find((one) => one.node === node);
  if (found === undefined) throw new LabError('engine/not-found', `${node} does not exist.`);
  return found;
}

/** Passes on the views of a lab until the lab is gone. Returns a function that stops it. */
export function passOnViews(
  { labs }: Pick<RunsDeps, 'labs'>,
  lab: string,
  onView: (view: LabView) => void,
  onGone: (error: LabError) => void,
): () => void {
  const stop = new AbortController();
  const unmet = (view: LabView) => {
    onView(view);
    return '';
  };
  // Also ends if the engine stops responding. The clients notice that, too.
  labs.waitFor(lab, unmet, { timeout: 2 ** 31 - 1, signal: stop.signal }).catch((error: unknown) => {
    if (error instanceof LabError && error.code === 'input/unknown')
      onGone(new LabError('input/unknown', `${lab} was destroyed.`, { field: 'lab' }));
  });
  return () => stop.abort();
}
