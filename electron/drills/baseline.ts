import { LabError } from '../../shared/errors.ts';
import type { Task } from '../steps/step.ts';
import type { Canary } from './canary.ts';
import type { Changes } from './changes.ts';
import type { NodeClients } from './clients/node-clients.ts';
import { writesContinue } from './measure.ts';
import type { WrittenRows } from './written-rows.ts';

/** Time limit in ms for each thing that has to work before anything is broken. */
const limit = 20_000;

interface Writers {
  readonly canary: Canary;
  readonly clients: NodeClients;
  readonly rows: WrittenRows;
  readonly changes: Changes;
}

/**
 * Starts the writes, and returns right after an acknowledged one, so that the last good write is as close to the
 * fault as possible. Removes the rows of earlier drills, but fails if another drill is running.
 * @param isObserved whether there is a view of the lab
 * @param heir a node whose copy has to get one of the writes
 * @throws LabError 'step/timeout' with the reason why the last write failed, 'lab/busy'
 */
export async function startWrites(
  task: Task,
  { canary, clients, rows, changes }: Writers,
  isObserved: () => boolean,
  heir: string | null,
): Promise<void> {
  const startedAt = changes.now();
  const failure = () =>
    `The canary's writes do not succeed: ${canary.attempts.findLast(({ ok }) => ok === false)?.why ?? 'no response'}`;
  await repeat(task, changes, () => rows.begin());
  canary.write();
  clients.start({ reads: false });
  await changes.until(task, limit, failure, () => {
    task.note(`${rows.counts(null).acknowledged} writes acknowledged`);
    return isObserved() && writesContinue(canary.attempts, startedAt);
  });
  await repeat(task, changes, () => rows.refuseOthers());
  if (heir !== null) {
    const lacks = `${heir} would be promoted, but has got no write within ${limit / 1000} s. What it lacks would be lost, so nothing was broken.`;
    await changes.until(
      task,
      limit,
      () => lacks,
      () => canary.hasReached(heir),
    );
  }
  const asked = changes.now();
  await changes.until(task, limit, failure, () =>
    canary.attempts.some(({ ok, sentAt }) => ok === true && sentAt >= asked),
  );
}

/** Repeats a request, because a server on a busy machine can respond late. @throws LabError 'step/timeout' | 'lab/busy' */
async function repeat(task: Task, changes: Changes, request: () => Promise<void>): Promise<void> {
  let last = 'No server has responded yet.';
  const succeeds = async () => {
    try {
      await request();
      return true;
    } catch (error) {
      if (!(error instanceof LabError) || error.code === 'lab/busy') throw error;
      last = error.message;
      return false;
    }
  };
  await changes.until(task, limit, () => `The canary could not start: ${last}`, succeeds);
}
