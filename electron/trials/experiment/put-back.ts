import { LabError, toWireError } from '../../../shared/errors.ts';
import { Faults } from './faults.ts';
import { Rows, type ReadBack } from './rows.ts';
import type { Stage } from './stage.ts';
import type { Takeover } from './takeover.ts';

/** How the end of an experiment went. */
export interface PutBack {
  /** What is not as it was, a sentence for each. */
  readonly left: readonly string[];
  /** Whether faults or rows are among it, so that `finish` has something to do. */
  readonly isOpen: boolean;
}

/**
 * Ends the faults, repairs a split, and removes the rows. A part that fails does not stop the later ones.
 * @param onRead gets the rows before they are removed; without it they are not read
 */
export async function putBack(stage: Stage, takeover: Takeover, onRead?: (read: ReadBack) => string): Promise<PutBack> {
  const { deps, name, record } = stage;
  const rows = new Rows(stage);
  const left: string[] = [];
  /** @param part returns what it has left, if anything @returns whether it has left nothing */
  const attempt = async (what: string, part: () => Promise<string | null | void>) => {
    const why = await part().catch((error: unknown) => {
      const { message, fix } = toWireError(error);
      return `${what}: ${message}${fix === undefined ? '' : ` ${fix}`}`;
    });
    if (typeof why === 'string') left.push(why);
    return typeof why !== 'string';
  };
  stage.beginEnd();
  stage.clients.stop();
  if (await isGone(stage)) return { left: [], isOpen: false };
  await stage.changes.until(
    { signal: new AbortController().signal },
    Infinity,
    String,
    () => !stage.clients.areWaiting,
  );
  let hasEnded = true;
  if (record.hasBegun) {
    await attempt('A server did not start', () => takeover.startServers());
    hasEnded = await attempt('Not all faults were ended', () =>
      stage.work('end', 'End all faults', (_task, onCommand) => new Faults(stage).end(onCommand)),
    );
    await attempt('The lab could not be observed', async () => {
      const why = await takeover.settle();
      return why === null ? null : `The lab has not recovered: ${why}`;
    });
    await attempt('Not all servers follow one leader', async () => {
      await clearRivals(stage, rows);
      await takeover.reunite();
    });
  }
  if (onRead !== undefined)
    await attempt('The rows could not be read', () =>
      stage.work('check', 'Check each acknowledged write', async (task) =>
        task.note(onRead(await rows.readBack(task))),
      ),
    );
  const isClean = await attempt('The rows of the clients were not removed', () =>
    stage.work('remove', 'Remove the rows of the clients', (task) => rows.remove(task)),
  );
  const isOpen = !hasEnded || !isClean;
  await (isOpen ? stage.note({ process: null }) : deps.experiments?.open.remove(name));
  return { left, isOpen };
}

/** A repair can save the data of the side that loses in a file, which should not have the clients' rows. Those that stay are removed later. */
async function clearRivals(stage: Stage, rows: Rows): Promise<void> {
  const view = await stage.look();
  const keeper = stage.leaderIn(view);
  const rivals = keeper === null ? [] : stage.leadersIn(view).filter((node) => node !== keeper && stage.isTied(node));
  if (rivals.length > 0) await rows.remove({ signal: new AbortController().signal }, rivals);
}

/** Whether the lab was destroyed or restored meanwhile, together with the faults and rows. */
async function isGone({ deps, name, record }: Stage): Promise<boolean> {
  try {
    return !(await deps.labs.find(name)).nodes.some(({ id }) => record.containers.includes(id));
  } catch (error) {
    return error instanceof LabError && error.code === 'input/unknown';
  }
}
