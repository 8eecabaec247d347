import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listReplicatingStandbys } from '../../../../shared/verdict/activity.ts';
import type { DataLoad } from '../../recipes/data/data.ts';
import type { Step } from '../../steps/step.ts';
import type { ConductedRun, StepConductor } from '../run-plan.ts';
import { describeUnsettledState, captureSettledState } from '../snapshots/settled.ts';
import type { DataBackup } from './data-backup.ts';
import { findNodeWithAllWrites } from './refusals.ts';

/**
 * How long to wait until all servers have the new data. Servers that were overloaded by it may first have to elect a
 * leader.
 */
const settleTimeoutMs = 180_000;

const maxRollbackAttempts = 3;

/**
 * Builds the run that loads data into a database. It prepares the load, replaces the data, and confirms that the lab
 * works again. After a failure or a cancellation, it rolls the database back.
 * @param backup the backup of the earlier contents. It is only removed after a successful rollback
 */
export function loadOrRollBack(
  load: DataLoad,
  databaseId: string,
  viewBeforeLoad: LabView,
  backup: DataBackup,
): ConductedRun {
  let isRestored = true;
  return {
    isRolledBack: () => isRestored,
    recoveryAdvice: `Repair the lab, then load its earlier data from \`${backup.path}\`.`,
    conduct: async (conductor) => {
      try {
        await conductor.run(load.prepare);
        await conductor.runUncancellable(load.replace);
        await conductor.run([...load.verify, buildSettleStep(viewBeforeLoad, databaseId)]);
      } catch (loadError) {
        // The data is not replaced before the backup is written, so there is nothing to roll back.
        if (!backup.isWritten) throw loadError;
        await rollBack(conductor, load, databaseId).catch((error: unknown) => {
          isRestored = false;
          const message = `${toWireError(loadError).message} The earlier data could not be restored: ${toWireError(error).message}`;
          throw new LabError('command/failed', message, { cause: loadError });
        });
        await backup.remove();
        throw loadError;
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
  // The node does not affect whether there are rollback steps, so a placeholder will do.
  const hasNothingToRollBack = load.rollBack('').length === 0;
  if (hasNothingToRollBack) return;
  const startedAt = Date.now();
  // Set by `unmet`, which the wait step calls with each new view.
  let writableNode = '';
  const unmet = (view: LabView) => {
    const databaseView = view.databases.find(({ id }) => id === databaseId);
    writableNode = findNodeWithAllWrites(view, databaseId) ?? '';
    const hasRespondedSinceStart = databaseView?.replicas.some(
      ({ node, observedAt }) => node === writableNode && (observedAt ?? 0) > startedAt,
    );
    return hasRespondedSinceStart === true ? null : 'no single server accepts writes';
  };
  // The ids of steps must be unique within a run, so they get the number of the attempt.
  const runAttemptSteps = (steps: readonly Step[]) =>
    conductor.runUncancellable(steps.map((step) => ({ ...step, id: `${step.id}:${attempt}` })));
  const title = 'Find the server that accepts writes';
  await runAttemptSteps([{ kind: 'wait', id: 'writer', title, timeout: settleTimeoutMs, unmet, exportedCommands: [] }]);
  await runAttemptSteps(load.rollBack(writableNode)).catch((error: unknown) => {
    if (attempt === maxRollbackAttempts) throw error;
    return rollBack(conductor, load, databaseId, attempt + 1);
  });
}

/** Builds the step that waits until the lab is as healthy as before the load, with as many replicas in sync. */
function buildSettleStep(viewBeforeLoad: LabView, databaseId: string): Step {
  const startedAt = Date.now();
  const settledStateBeforeLoad = captureSettledState(viewBeforeLoad);
  // A database lags if fewer of its standbys replicate than before the load.
  const findLaggingDatabase = (view: LabView) =>
    view.databases.find((current) =>
      viewBeforeLoad.databases.some(
        (old) => old.id === current.id && listReplicatingStandbys(current).length < listReplicatingStandbys(old).length,
      ),
    );
  return {
    kind: 'wait',
    id: 'settled',
    title: 'Wait until everything works as before',
    timeout: settleTimeoutMs,
    unmet: (view) => {
      // An observation from before the data was replaced says nothing about the new data.
      const { replicas = [] } = view.databases.find(({ id }) => id === databaseId) ?? {};
      const staleReplica = replicas.find(({ answers, observedAt }) => answers && (observedAt ?? 0) <= startedAt);
      if (staleReplica !== undefined) return `${staleReplica.node} has not responded since the load`;
      const laggingDatabase = findLaggingDatabase(view);
      const lagMessage =
        laggingDatabase === undefined ? null : `not all copies of ${laggingDatabase.short} are in sync yet`;
      return describeUnsettledState(settledStateBeforeLoad, view) ?? lagMessage;
    },
    exportedCommands: [],
  };
}
