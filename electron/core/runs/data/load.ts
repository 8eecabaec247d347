import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listReplicatingBackups } from '../../../../shared/verdict/activity.ts';
import type { DataLoad } from '../../recipes/data/data.ts';
import type { Step } from '../../steps/step.ts';
import type { ConductedRun, StepConductor } from '../run-plan.ts';
import { describeUnsettledState, captureSettledState } from '../snapshots/settled.ts';
import type { DataBackup } from './data-backup.ts';
import { findWriter } from './refusals.ts';

/**
 * How long to wait until all servers have the new data. Servers that were overloaded by it may first have to elect a
 * leader.
 */
const settleTimeoutMs = 180_000;

const maxRollbackAttempts = 3;

/**
 * Builds the logic of the run that loads data into a database. The run is conducted: it hands its steps to a
 * `conductor` as it goes. It prepares the load, replaces the data, and confirms that the lab works again. After a
 * failure or a cancellation, the database is rolled back to its earlier contents.
 * @param databaseId the id of the database
 * @param before the view of the lab before the load
 * @param backup the backup of the earlier contents. It is retained after a successful load, after a failed rollback,
 *   and if this process is killed
 */
export function loadOrRollBack(load: DataLoad, databaseId: string, before: LabView, backup: DataBackup): ConductedRun {
  let isRestored = true;
  return {
    isRestored: () => isRestored,
    recoveryAdvice: `Repair the lab, then load its earlier data from \`${backup.path}\`.`,
    conduct: async (conductor) => {
      try {
        // A cancellation stops the steps of `run`, but those of `finish` always run to their end.
        await conductor.run(load.prepare);
        await conductor.finish(load.replace);
        await conductor.run([...load.confirm, settleStep(before, databaseId)]);
      } catch (cause) {
        // The data is not replaced before the backup is written, so there is nothing to roll back.
        if (!backup.isWritten) throw cause;
        await rollBack(conductor, load, databaseId).catch((error: unknown) => {
          isRestored = false;
          const message = `${toWireError(cause).message} The earlier data could not be restored: ${toWireError(error).message}`;
          throw new LabError('command/failed', message, { cause });
        });
        await backup.remove();
        throw cause;
      }
      await backup.removeOlder();
    },
  };
}

/**
 * Restores the earlier data, in up to `maxRollbackAttempts` attempts. The load may have failed because its server
 * failed, so each attempt first finds the node that currently accepts writes.
 */
async function rollBack(conductor: StepConductor, load: DataLoad, databaseId: string, attempt = 1): Promise<void> {
  // Whether there is anything to roll back does not depend on the node, so an empty name will do.
  const hasNothingToRollBack = load.rollBack('').length === 0;
  if (hasNothingToRollBack) return;
  const startedAt = Date.now();
  // The wait step below sets `writer` through `unmet`. The wait ends once that node has responded to a poll made after
  // this attempt began.
  let writer = '';
  const unmet = (view: LabView) => {
    const databaseView = view.databases.find(({ id }) => id === databaseId);
    writer = findWriter(view, databaseId) ?? '';
    const hasResponded = databaseView?.replicas.some(
      ({ node, observedAt }) => node === writer && (observedAt ?? 0) > startedAt,
    );
    return hasResponded === true ? null : 'no single server takes writes';
  };
  // The ids of steps must be unique within a run, so they get the number of the attempt.
  const runAttemptSteps = (steps: readonly Step[]) =>
    conductor.finish(steps.map((step) => ({ ...step, id: `${step.id}:${attempt}` })));
  const title = 'Find the server that accepts writes';
  await runAttemptSteps([{ kind: 'wait', id: 'writer', title, timeout: settleTimeoutMs, unmet, script: [] }]);
  await runAttemptSteps(load.rollBack(writer)).catch((error: unknown) => {
    if (attempt === maxRollbackAttempts) throw error;
    return rollBack(conductor, load, databaseId, attempt + 1);
  });
}

/** The step that waits until the lab is as healthy as in `before`, with as many replicas in sync. */
function settleStep(before: LabView, databaseId: string): Step {
  const startedAt = Date.now();
  const settled = captureSettledState(before);
  // A database lags if fewer of its standbys replicate than before the load.
  const findLaggingDatabase = (view: LabView) =>
    view.databases.find((current) =>
      before.databases.some(
        (old) => old.id === current.id && listReplicatingBackups(current).length < listReplicatingBackups(old).length,
      ),
    );
  return {
    kind: 'wait',
    id: 'settled',
    title: 'Wait until everything works as before',
    timeout: settleTimeoutMs,
    unmet: (view) => {
      // An observation from before the switch to the new data says nothing about that data.
      const { replicas = [] } = view.databases.find(({ id }) => id === databaseId) ?? {};
      const stale = replicas.find(({ answers, observedAt }) => answers && (observedAt ?? 0) <= startedAt);
      if (stale !== undefined) return `${stale.node} has not responded since the load`;
      const lagging = findLaggingDatabase(view);
      const lagMessage = lagging === undefined ? null : `not all copies of ${lagging.short} are in sync yet`;
      return describeUnsettledState(settled, view) ?? lagMessage;
    },
    script: [],
  };
}
