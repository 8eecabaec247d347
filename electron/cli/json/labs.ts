import type { LabSummary } from '../../../shared/model/lab.ts';
import type { RecipeVersion } from '../../../shared/model/recipe-folder.ts';
import type { Snapshot } from '../../../shared/model/snapshot.ts';
import type * as Json from '../../../shared/public/index.ts';
import type { VerdictSummary } from '../../../shared/verdict/summary.ts';
import { remedyKeys, warningKeys } from '../../core/public-json/advice.ts';
import { databaseKeys, observedKeys } from '../../core/public-json/database.ts';
import { fromModelKey, type JsonKeys } from '../../core/public-json/keys.ts';
import { entityKeys, labJsonKeys, nextActionKeys, verdictKeys } from '../../core/public-json/lab.ts';
import type { HeadlineWithRepairs, NumberedRepair } from '../labs/headline.ts';
import type { LabInspection } from '../labs/inspection.ts';

/** A lab in `quorate list`: its summary, plus the headline (`verdict`), which requires querying its nodes. */
export type ListedLab = LabSummary & { readonly verdict: VerdictSummary };

// Each table below maps a key of the public JSON to its type. `[T]` is a list of `T`. A `flag` is either true or
// absent. `fromModelKey` takes the value from a key that has another name in the internal model.

/** The keys that `--json` prints for a version of a recipe folder. */
export const recipeVersionKeys: JsonKeys<RecipeVersion, Json.RecipeVersion> = {
  hash: 'text',
  origin: 'text',
  folder: 'text',
  test: { passed: 'boolean', scope: 'text', endedAt: 'number', cases: 'number', failed: ['text'], warnings: ['text'] },
};

const repairKeys: JsonKeys<NumberedRepair, Json.Repair> = {
  number: 'number',
  command: 'text',
  remedy: remedyKeys,
  risk: 'text',
};

/** The result of `quorate repair`. It has no headline if the repair has removed the lab. */
export interface RepairOutcome extends Partial<HeadlineWithRepairs> {
  readonly lab: string;
  readonly repair: NumberedRepair | null;
  readonly healthy: boolean;
  readonly repairs: readonly NumberedRepair[];
}

/** The keys that `quorate repair --json` prints. */
export const repairOutcomeKeys: JsonKeys<RepairOutcome, Json.RepairResult> = {
  lab: 'text',
  repair: repairKeys,
  healthy: 'boolean',
  verdict: verdictKeys,
  headline: labJsonKeys.headline,
  repairs: [repairKeys],
};

/** The keys that `quorate inspect --json` prints. */
export const inspectionKeys: JsonKeys<LabInspection, Json.Inspection> = {
  ...labJsonKeys,
  entities: { entities: [entityKeys], replicated: 'flag', ...observedKeys },
  repairs: [repairKeys],
  followUps: [{ ...nextActionKeys, title: 'text', state: 'text' }],
  recipe: { version: recipeVersionKeys, problem: 'text', changed: 'text' },
};

/** The keys that `quorate list --json` prints for each lab. */
export const labSummaryKeys: JsonKeys<ListedLab, Json.LabSummary> = {
  name: 'text',
  recipe: 'text',
  recipeTitle: 'text',
  createdAt: 'number',
  nodes: [
    {
      name: 'text',
      state: 'text',
      cut: 'boolean',
      aside: fromModelKey('auxiliary', 'text'),
      entry: 'flag',
      outside: 'flag',
      host: 'text',
      zone: 'text',
    },
  ],
  databases: [databaseKeys],
  state: 'text',
  runId: 'text',
  owner: { name: 'text', isYou: 'boolean' },
  warnings: [warningKeys],
  place: 'text',
  verdict: verdictKeys,
};

/** The public JSON keys of a snapshot. */
export const snapshotKeys: JsonKeys<Snapshot, Json.Snapshot> = {
  lab: 'text',
  name: 'text',
  takenAt: 'number',
  recipe: 'text',
  recipeTitle: 'text',
  nodes: [{ name: 'text', state: 'text', cut: 'boolean' }],
  bytes: 'number',
  complete: 'boolean',
  restoring: 'flag',
  proof: 'flag',
};
