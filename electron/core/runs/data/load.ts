import type { LabView } from '../../../../shared/model/lab.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { listReplicatingStandbys } from '../../../../shared/verdict/activity.ts';
import type { DataLoad } from '../../recipes/data/data.ts';
import type { Step } from '../../steps/step.ts';
import type { ConductedRun } from '../run-plan.ts';
import { describeUnsettledState, captureSettledState } from '../snapshots/settled.ts';
import type { DataBackup } from './data-backup.ts';

/**
 * How long to wait until all servers have the new data. Servers that were overloaded by it may first have to elect a
 * leader.
 */
const settleTimeoutMs = 180_000;

/** How far a load has come in replacing the data. */
export interface LoadProgress {
  /** Whether the data may have been replaced. */
  hasBegun(): boolean;
  /** Called once it certainly has been. */
  onReplaced(): Promise<void>;
}

/**
 * Builds the run that loads data into a database. It prepares the load, replaces the data, and confirms that the lab
 * works again. It never rolls back: once the replacement has begun, that would erase what clients have written since.
 * @param backup the backup of the earlier contents. It is only removed if they are certainly still in place
 */
export function buildLoadRun(
  load: DataLoad,
  databaseId: string,
  viewBeforeLoad: LabView,
  { backup, progress }: { readonly backup: DataBackup; readonly progress: LoadProgress },
): ConductedRun {
  const lab = viewBeforeLoad.name;
  let isReplaced = false;
  return {
    isRolledBack: () => !progress.hasBegun(),
    get recoveryAdvice() {
      const state = isReplaced
        ? `${lab} has the new data.`
        : `The switch had begun, and ${quoteRemedy(lab, { do: 'finish' })} ends it.`;
      const command = formatShellLine(['quorate', 'data', 'load', lab, backup.path]);
      return `${state} It was not rolled back, since clients may have written meanwhile. To go back to the earlier data, without those writes: \`${command}\``;
    },
    conduct: async (conductor) => {
      try {
        await conductor.run(load.prepare);
        await conductor.runUncancellable(load.replace);
      } catch (error) {
        if (backup.isWritten && !progress.hasBegun()) await backup.remove();
        throw error;
      }
      isReplaced = true;
      await progress.onReplaced();
      await conductor.run([...load.verify, buildSettleStep(viewBeforeLoad, databaseId)]);
      await backup.removeOlder();
    },
  };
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
