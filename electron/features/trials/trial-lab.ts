import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { CurrentLabState } from '../../core/recipes/lab.ts';
import type { CanarySpec } from '../../core/recipes/recipe.ts';
import type { RunsDeps } from '../../core/runs/deps.ts';
import { readLab, type LabWithRecipe } from '../../core/runs/read-lab.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';

/** A lab in which test clients can be started: it has a view, and its recipe has a test client (`canary`). */
export interface TrialLab extends LabWithRecipe {
  readonly view: LabView;
  readonly canary: CanarySpec;
}

/**
 * Reads a lab with a fresh view, for a trial.
 * @throws LabError 'input/*' if the lab is unknown, its recipe has no test client, or no node is running
 */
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

/** Returns the database that the test clients write to, if the view has it. */
export const findWrittenDatabase = (
  { canary }: Pick<TrialLab, 'canary'>,
  { databases }: Pick<LabView, 'databases'>,
): DatabaseView | undefined => databases.find(({ id }) => id === canary.database);

/** A node without the database can still be listed among its replicas, with the kind `none`. */
const holdsDatabase = ({ kind }: DatabaseView['replicas'][number]): boolean => kind !== 'none';

/** Returns the nodes with a replica of the database that the test clients write to, sorted by name. */
export const listReplicaNodes = (lab: Pick<TrialLab, 'canary' | 'view'>): readonly string[] =>
  (findWrittenDatabase(lab, lab.view)?.replicas ?? [])
    .filter(holdsDatabase)
    .map(({ node }) => node)
    .toSorted();

/** Returns the nodes that are running and connected. A trial does not start or reconnect the others. */
export const listUsableNodes = ({ nodes }: Pick<LabView, 'nodes'>): readonly string[] =>
  nodes.filter(({ state, cut }) => state === 'running' && cut !== true).map(({ name }) => name);

/** Returns the running, connected nodes whose database server responds. */
export function listServingNodes(lab: Pick<TrialLab, 'canary' | 'view'>): readonly string[] {
  const replicas = findWrittenDatabase(lab, lab.view)?.replicas ?? [];
  const isServing = (node: string) =>
    replicas.some((replica) => replica.node === node && holdsDatabase(replica) && replica.answers);
  return listUsableNodes(lab.view).filter(isServing);
}

/**
 * Returns the database that the clients write to, after checking that the lab is fully deployed and has no split brain.
 * With two leaders, a trial could not detect a failover, and demoting either would erase its writes.
 * @throws LabError 'input/invalid'
 */
export function requireUnsplitDatabase(lab: Pick<TrialLab, 'canary' | 'view'>): DatabaseView {
  const { view } = lab;
  const createRefusal = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'lab', fix });
  const database = findWrittenDatabase(lab, view);
  if (view.state === 'incomplete' || database === undefined)
    throw createRefusal(`${view.name} is only partly deployed.`, `\`quorate finish ${view.name}\``);
  const { state, leaders } = getTally(database);
  if (state !== 'split') return database;
  throw createRefusal(
    `${database.title} is split: ${formatList(leaders)} accept writes.`,
    "End the split first. The lab's warning says how.",
  );
}

/** Returns a node's container. @throws LabError 'engine/not-found' */
export function requireNodeContainer(lab: Pick<CurrentLabState, 'resources'>, node: string): FoundNode {
  const container = lab.resources.nodes.find((one) => one.node === node);
  if (container === undefined) throw new LabError('engine/not-found', `${node} does not exist.`);
  return container;
}

/**
 * Calls `onView` with each view of a lab, and `onGone` if the lab is destroyed. Returns a function that unsubscribes.
 */
export function subscribeToLabViews(
  { labs }: Pick<RunsDeps, 'labs'>,
  lab: string,
  onView: (view: LabView) => void,
  onGone: (error: LabError) => void,
): () => void {
  const maxTimeoutMs = 2 ** 31 - 1;
  const subscription = new AbortController();
  const unmetForever = (view: LabView) => {
    onView(view);
    // Only null would end the wait.
    return '';
  };
  // A wait whose condition is never met serves as a subscription. It also ends if the engine stops responding, which
  // needs no report because the test clients notice that too.
  labs.waitFor(lab, unmetForever, { timeoutMs: maxTimeoutMs, signal: subscription.signal }).catch((error: unknown) => {
    if (error instanceof LabError && error.code === 'input/unknown')
      onGone(new LabError('input/unknown', `${lab} was destroyed.`, { field: 'lab' }));
  });
  return () => subscription.abort();
}
