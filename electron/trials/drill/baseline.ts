import { LabError } from '../../../shared/errors.ts';
import type { Task } from '../../steps/step.ts';
import type { Canary } from '../clients/writer.ts';
import type { Changes } from './changes.ts';
import type { NodeClients } from '../clients/node-clients.ts';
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
 * @throws LabError 'step/timeout' with the reason why the last write failed, 'lab/busy'
 */
export async function startWrites(
  task: Task,
  { canary, clients, rows, changes }: Writers,
  isObserved: () => boolean,
): Promise<void> {
  const startedAt = changes.now();
  const failure = () => failureOf(canary);
  await repeat(task, changes, () => rows.begin());
  canary.write();
  clients.start({ reads: false });
  await changes.until(task, limit, failure, () => {
    task.note(`${rows.counts(null).acknowledged} writes acknowledged`);
    return isObserved() && writesContinue(canary.attempts, startedAt);
  });
  await repeat(task, changes, () => rows.refuseOthers());
  await nextWrite(task, { canary, changes });
}

/** Returns right after the next acknowledged write. @throws LabError 'step/timeout' */
export async function nextWrite(
  task: Pick<Task, 'signal'>,
  { canary, changes }: Pick<Writers, 'canary' | 'changes'>,
): Promise<void> {
  const asked = changes.now();
  const isWritten = () => canary.attempts.some(({ ok, sentAt }) => ok === true && sentAt >= asked);
  await changes.until(task, limit, () => failureOf(canary), isWritten);
}

const failureOf = ({ attempts }: Canary) =>
  `The canary's writes do not succeed: ${attempts.findLast(({ ok }) => ok === false)?.why ?? 'no response'}`;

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
