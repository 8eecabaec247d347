import type { LiveRunsDependencies } from '../../../electron/core/runs/live-runs.ts';
import { Runs } from '../../../electron/core/runs/runs.ts';
import { createTrialHooks } from '../../../electron/features/trials/trial-hooks.ts';
import { OpenTrials, type TrialRecordFiles, type TrialRecord } from '../../../electron/features/trials/open-trials.ts';
import { Trials, type TrialStores } from '../../../electron/features/trials/trials.ts';
import { WritingCoordinator } from '../../../electron/features/trials/writing/writing-coordinator.ts';
import type { DrillView } from '../../../shared/model/drill.ts';
import type { ExperimentReport } from '../../../shared/model/experiment.ts';
import type { ProofView } from '../../../shared/model/proof.ts';

/** An in-memory store for the records of unfinished trials, by lab. */
export class RecordsInMemory implements TrialRecordFiles {
  readonly byLab = new Map<string, TrialRecord>();

  read = async (lab: string) => this.byLab.get(lab);
  write = async (lab: string, record: TrialRecord) => void this.byLab.set(lab, record);
  remove = async (lab: string) => void this.byLab.delete(lab);

  /** Makes all records look as if the process that wrote them had exited. */
  orphan(): void {
    for (const [lab, record] of this.byLab)
      this.byLab.set(lab, { ...record, process: record.process && { ...record.process, at: 0 } });
  }
}

/**
 * An in-memory replacement for everything that trials store on disk. Tests read the results from `drills`, `reports`
 * and `proofs`.
 */
export class StoresInMemory implements TrialStores {
  readonly records = new RecordsInMemory();
  readonly openTrials = new OpenTrials(this.records);
  readonly writingRecords = new RecordsInMemory();
  readonly #notices = new Map<string, unknown>();
  readonly turns = new WritingCoordinator(this.writingRecords, {
    read: async (lab) => this.#notices.get(lab),
    write: async (lab, notice) => void this.#notices.set(lab, notice),
    remove: async (lab) => void this.#notices.delete(lab),
  });
  readonly drills: DrillView[] = [];
  readonly reports: ExperimentReport[] = [];
  readonly proofs: ProofView[] = [];
  readonly results = {
    storeDrill: async (drill: DrillView) => void this.drills.push(drill),
    storeExperiment: async (report: ExperimentReport) => void this.reports.push(report),
    storeProof: async (proof: ProofView) => void this.proofs.push(proof),
  };
}

/** Creates `Runs` and `Trials`, wired together as in the workbench. */
export function runsWithTrials(
  dependencies: LiveRunsDependencies,
  stores = new StoresInMemory(),
): { runs: Runs; trials: Trials } {
  const runs = new Runs({ ...dependencies, trials: createTrialHooks(stores.openTrials, stores.turns) });
  return { runs, trials: new Trials(runs, stores) };
}
