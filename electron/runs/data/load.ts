import { LabError, toWireError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { inSync } from '../../../shared/verdict/activity.ts';
import type { DataLoad } from '../../recipes/data.ts';
import { StateFile } from '../../state/state-file.ts';
import type { Step } from '../../steps/step.ts';
import type { Conducted, Conductor } from '../run-plan.ts';
import { missingAfterSnapshotRestore, settledIn } from '../snapshots/settled.ts';
import { onlyWriter } from './refusals.ts';

/** Milliseconds until all servers have the new data. Those that were too busy with it may have to elect a leader. */
const settleTimeout = 180_000;

const mostAttempts = 3;

/**
 * Loads a file. After a failure or a cancel, the database gets its earlier contents back.
 * @param database its id
 * @param rescue where these contents are kept meanwhile. The file stays if they cannot be put back, or if this process is killed
 */
export function loadOrPutBack(load: DataLoad, database: string, before: LabView, rescue: string): Conducted {
  let isBack = true;
  return {
    isBack: () => isBack,
    wayBack: `Repair the lab, then load its earlier data from \`${rescue}\`.`,
    conduct: async (conductor) => {
      const file = new StateFile(rescue);
      const keep = async (earlier: string | Uint8Array) => {
        await file.write(earlier);
        isBack = false;
      };
      const forget = async () => {
        isBack = true;
        await file.remove();
      };
      try {
        await conductor.finish(load.replace(keep));
        await conductor.run([...load.confirm, settleStep(before)]);
      } catch (cause) {
        if (isBack) throw cause;
        await putBack(conductor, load, database).catch((error: unknown) => {
          const message = `${toWireError(cause).message} The earlier data could not be put back: ${toWireError(error).message}`;
          throw new LabError('command/failed', message, { cause });
        });
        await forget();
        throw cause;
      }
      await forget();
    },
  };
}

/** The load may have failed because its server has, so each attempt asks who takes the writes now. */
async function putBack(conductor: Conductor, load: DataLoad, database: string, attempt = 1): Promise<void> {
  if (load.undo('').length === 0) return;
  const since = Date.now();
  let writer = '';
  const unmet = (view: LabView) => {
    const now = view.databases.find(({ id }) => id === database);
    writer = onlyWriter(now) ?? '';
    const hasAnswered = now?.replicas.some(({ node, observedAt }) => node === writer && (observedAt ?? 0) > since);
    return hasAnswered === true ? null : 'no single server takes writes';
  };
  const run = (steps: readonly Step[]) =>
    conductor.finish(steps.map((step) => ({ ...step, id: `${step.id}:${attempt}` })));
  const title = 'Find the server that takes the writes';
  await run([{ kind: 'wait', id: 'writer', title, timeout: settleTimeout, unmet, script: [] }]);
  await run(load.undo(writer)).catch((error: unknown) => {
    if (attempt === mostAttempts) throw error;
    return putBack(conductor, load, database, attempt + 1);
  });
}

function settleStep(before: LabView): Step {
  const settled = settledIn(before);
  const lagging = (view: LabView) =>
    view.databases.find((now) =>
      before.databases.some((old) => old.id === now.id && inSync(now).length < inSync(old).length),
    );
  return {
    kind: 'wait',
    id: 'settled',
    title: 'Wait until everything works as before',
    timeout: settleTimeout,
    unmet: (view) => {
      const behind = lagging(view);
      const copying = behind === undefined ? null : `not all copies of ${behind.short} are in sync yet`;
      return missingAfterSnapshotRestore(settled, view) ?? copying;
    },
    script: [],
  };
}
