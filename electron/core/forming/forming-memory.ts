import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { hasOwnCluster } from '../recipes/by-hand.ts';
import { findSilence, type FormingState, listMissingSteps, listOpenSteps, listOverdueNodes } from './forming-view.ts';

/**
 * How long a node may take to become a member after its last step, and the result of a step to show again, e.g. a used
 * token as a member. A single inspection waits that long.
 */
const graceMs = 7000;

/**
 * Tells a step that is undone, or a node that is stuck, from the moments in which a successful join looks the same. The
 * absence of a result only counts while all nodes are observed, and no command of the node's join is running.
 */
export class FormingMemory {
  #heldSteps: readonly string[] = [];
  /** By the id of a step: since when its result is known to be missing. */
  #missingSince = new Map<string, Millis>();
  /** By node: since when it is known not to have arrived, although it should have. */
  #overdueSince = new Map<string, Millis>();

  /** Returns the state with its `heldSteps` and `startingNodes`. To be called with each new state, and each view. */
  update(read: FormingState, view: LabView, now: Millis): FormingState {
    const isSilent = findSilence(read, view) !== null;
    const isCertain = (node: string) => !isSilent && !read.progress.busyNodes.includes(node);
    const keepTimes = (times: ReadonlyMap<string, Millis>, keys: readonly string[]) =>
      new Map(keys.map((key) => [key, times.get(key) ?? now]));
    const isRecent = (since = now) => now - since < graceMs;

    const missingIds = listMissingSteps(read, view).flatMap(({ id, subject }) => (isCertain(subject) ? id : []));
    this.#missingSince = keepTimes(this.#missingSince, missingIds);
    const openSteps = listOpenSteps({ ...read, heldSteps: this.#heldSteps }, view);
    this.#heldSteps = read.plan.guide
      .filter((step) => !openSteps.includes(step) && !hasOwnCluster(view, step.subject))
      .map(({ id }) => id)
      .filter((id) => isRecent(this.#missingSince.get(id)));
    const state = { ...read, heldSteps: this.#heldSteps };

    const overdueNodes = listOverdueNodes(state, view);
    this.#overdueSince = keepTimes(this.#overdueSince, overdueNodes.filter(isCertain));
    return { ...state, startingNodes: overdueNodes.filter((node) => isRecent(this.#overdueSince.get(node))) };
  }
}
