import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { inSync } from '../../../../shared/verdict/activity.ts';
import type { DataLoad } from '../../recipes/data/data.ts';
import type { Step } from '../../steps/step.ts';
import type { Conducted, Conductor } from '../run-plan.ts';
import { missingAfterSnapshotRestore, settledIn } from '../snapshots/settled.ts';
import type { EarlierData } from './earlier-data.ts';
import { findWriter } from './refusals.ts';

/** Milliseconds until all servers have the new data. Those that were too busy with it may have to elect a leader. */
const settleTimeout = 180_000;

const mostAttempts = 3;

/**
 * Loads a file. After a failure or a cancel, the database gets its earlier contents back.
 * @param database its id
 * @param earlier stays after a successful load, after a failed rollback, and if this process is killed
 */
export function loadOrRollBack(load: DataLoad, database: string, before: LabView, earlier: EarlierData): Conducted {
  let isBack = true;
  return {
    isBack: () => isBack,
    wayBack: `Repair the lab, then load its earlier data from \`${earlier.path}\`.`,
    conduct: async (conductor) => {
      try {
        await conductor.run(load.prepare);
        await conductor.finish(load.replace);
        await conductor.run([...load.confirm, settleStep(before, database)]);
      } catch (cause) {
        if (!earlier.isWritten) throw cause;
        await rollBack(conductor, load, database).catch((error: unknown) => {
          isBack = false;
          const message = `${toWireError(cause).message} The earlier data could not be restored: ${toWireError(error).message}`;
          throw new LabError('command/failed', message, { cause });
        });
        await earlier.remove();
        throw cause;
      }
      await earlier.removeOlder();
    },
  };
}

/** The load may have failed because its server has, so each attempt asks who takes the writes now. */
async function rollBack(conductor: Conductor, load: DataLoad, database: string, attempt = 1): Promise<void> {
  if (load.rollBack('').length === 0) return;
  const since = Date.now();
  let writer = '';
  const unmet = (view: LabView) => {
    const now = view.databases.find(({ id }) => id === database);
    writer = findWriter(view, database) ?? '';
    const hasAnswered = now?.replicas.some(({ node, observedAt }) => node === writer && (observedAt ?? 0) > since);
    return hasAnswered === true ? null : 'no single server takes writes';
  };
  const run = (steps: readonly Step[]) =>
    conductor.finish(steps.map((step) => ({ ...step, id: `${step.id}:${attempt}` })));
  const title = 'Find the server that takes the writes';
  await run([{ kind: 'wait', id: 'writer', title, timeout: settleTimeout, unmet, script: [] }]);
  await run(load.rollBack(writer)).catch((error: unknown) => {
    if (attempt === mostAttempts) throw error;
    return rollBack(conductor, load, database, attempt + 1);
  });
}

function settleStep(before: LabView, database: string): Step {
  const since = Date.now();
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
      // An observation from before the switch says nothing about the new data.
      const { replicas = [] } = view.databases.find(({ id }) => id === database) ?? {};
      const stale = replicas.find(({ answers, observedAt }) => answers && (observedAt ?? 0) <= since);
      if (stale !== undefined) return `${stale.node} has not responded since the load`;
      const behind = lagging(view);
      const copying = behind === undefined ? null : `not all copies of ${behind.short} are in sync yet`;
      return missingAfterSnapshotRestore(settled, view) ?? copying;
    },
    script: [],
  };
}
