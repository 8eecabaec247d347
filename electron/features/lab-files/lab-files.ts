import { createHash } from 'node:crypto';
import { dirname } from 'node:path';
import { LabError, toWireError } from '../../../shared/errors.ts';
import type {
  ExportedLabFile,
  LabFileApplication,
  LabFilePreview,
  LabFileUpload,
} from '../../../shared/model/lab-file.ts';
import { withBaseDirectory } from '../../core/recipes/catalogue.ts';
import { formatActionLine } from '../../core/requests/lab-changes.ts';
import { checkLabFile, readLabFile } from '../../core/requests/lab-file.ts';
import { decodeUserFile } from '../../lib/files/read-text-file.ts';
import { combineValidationErrors, toSortedProblems, type ValidationError } from '../../lib/files/validation-errors.ts';
import { waitForRun } from '../../lib/rpc/wait-for-run.ts';
import { createUnknownLabError } from '../../lib/unknown-errors.ts';
import { applyPlan } from './apply-plan.ts';
import { readDeployedLabState, type LabFileDeps } from './deployed-lab-state.ts';
import { exportDeployedLab } from './export-lab.ts';
import { withoutUsedFiles } from './used-files.ts';
import { pinLabRecipeVersion } from './pin-recipe-version.ts';
import {
  listPlannedChanges,
  planApply,
  refuseImmutableChanges,
  refuseUnfinishedDeploy,
  type ApplyPlan,
} from './plan-apply.ts';
import { listSecretNames } from '../../../shared/model/secret-markers.ts';

/** The result of comparing a lab with an uploaded file. */
type Comparison = { readonly notes: readonly string[] } & (
  | { readonly plan: ApplyPlan }
  | { readonly plan: null; readonly errors: readonly ValidationError[] }
);

/** Exports lab files, and applies the lab files that the app uploads. An apply continues if the page is closed. */
export class LabFiles {
  readonly #appliesByLab = new Map<string, Promise<void>>();
  readonly #shutdown = new AbortController();

  constructor(private readonly deps: LabFileDeps) {}

  /** @throws LabError 'input/unknown' | 'engine/*' */
  export(lab: string): Promise<ExportedLabFile> {
    return exportDeployedLab(this.deps, lab);
  }

  /** Returns what {@link apply} would do, and changes nothing. @throws LabError 'input/*' | 'engine/*' */
  async preview(upload: LabFileUpload): Promise<LabFilePreview> {
    this.#refuseSecondApply(upload.lab);
    const comparison = await this.#compare(upload);
    const { plan, notes } = comparison;
    if (plan === null) {
      const problems = toSortedProblems(comparison.errors);
      return { problems, notes, changes: [], losses: [], refusal: null, interruptedAction: null, fingerprint: '' };
    }
    const refusal = await this.#refuseInapplicable(plan).then(() => null, toWireError);
    const secretNames = listSecretNames(plan.changes.actions);
    return {
      problems: [],
      notes,
      changes: listPlannedChanges(plan.changes),
      losses: plan.losses,
      refusal,
      interruptedAction: plan.interruptedAction === null ? null : formatActionLine(plan.interruptedAction),
      ...(secretNames.length > 0 && { secretNames }),
      fingerprint: computeFingerprint(plan),
    };
  }

  /**
   * Changes a lab to match a file, as one run for each change. Resolves when the last run has succeeded. A run that
   * fails is undone, and the later changes are not made.
   * @throws LabError 'input/*' | 'lab/busy' before anything is changed; the error of a run; 'cancelled'
   */
  async apply(application: LabFileApplication): Promise<void> {
    const { lab } = application;
    this.#refuseSecondApply(lab);
    const applying = this.#compareAndApply(application).finally(() => this.#appliesByLab.delete(lab));
    this.#appliesByLab.set(lab, applying);
    await applying;
  }

  /** Cancels the applies that are running, and waits until their runs have been undone. */
  async close(): Promise<void> {
    this.#shutdown.abort();
    await Promise.allSettled(this.#appliesByLab.values());
  }

  async #compareAndApply({ fingerprint, interrupted, secrets, ...upload }: LabFileApplication): Promise<void> {
    const comparison = await this.#compare(upload);
    const { plan } = comparison;
    if (plan === null) throw combineValidationErrors(comparison.errors, upload.fileName);
    if (computeFingerprint(plan) !== fingerprint)
      throw new LabError('input/invalid', `${upload.lab} has changed since it was compared with the file.`, {
        fix: 'Apply the file again, to see what would change now.',
      });
    await this.#refuseInapplicable(plan);
    const { signal } = this.#shutdown;
    await applyPlan(this.deps, plan, {
      interrupted,
      secrets,
      signal,
      followRun: (runId) => waitForRun(this.deps.client, runId, signal, undefined, 'run.undo'),
    });
  }

  /** Reads and validates the file, with the recipe version that the lab uses, and compares it with the lab. */
  async #compare({ lab, content, fileName, path }: LabFileUpload): Promise<Comparison> {
    const { text, note } = decodeUserFile(Buffer.from(content, 'base64'), fileName);
    const notes = note === null ? [] : [note];
    const file = readLabFile(text, path === undefined ? undefined : dirname(path));
    if (file.input === null) return { plan: null, errors: file.errors, notes };
    const currentLab = await readDeployedLabState(this.deps.engine, lab);
    if (currentLab === null) throw createUnknownLabError(lab);
    const recipes = path === undefined ? this.deps.recipes : withBaseDirectory(this.deps.recipes, dirname(path));
    const namedInput = await withoutUsedFiles({ ...file.input, name: lab }, async () => currentLab);
    const { input, otherVersion } = await pinLabRecipeVersion(recipes, namedInput, async () => currentLab);
    const errors = checkLabFile(file, { recipes, takenNames: [] }, { input, overriddenFields: ['name'] });
    if (errors.length > 0) return { plan: null, errors, notes };
    const { name: nameInFile = lab } = file.input;
    if (nameInFile !== lab) notes.push(`The file is for a lab named ${nameInFile}, and is applied to ${lab}.`);
    if (otherVersion !== undefined)
      notes.push(`${lab} keeps its version of the recipe, although the file now names another one.`);
    return { plan: await planApply({ ...this.deps, recipes }, currentLab, input), notes };
  }

  async #refuseInapplicable(plan: ApplyPlan): Promise<void> {
    refuseImmutableChanges(plan, 'To get these values, destroy the lab with its data, and import the file on Home.');
    await refuseUnfinishedDeploy(this.deps, plan);
  }

  #refuseSecondApply(lab: string): void {
    if (this.#appliesByLab.has(lab))
      throw new LabError('lab/busy', `A lab file is being applied to ${lab}.`, { fix: 'Wait until that has ended.' });
  }
}

/** Covers everything that the user confirms. The nodes' ids tell the lab from a new one with the same name. */
const computeFingerprint = ({ currentLab, changes, interruptedAction }: ApplyPlan): string =>
  createHash('sha256')
    .update(JSON.stringify([currentLab.resources.nodes.map(({ id }) => id).toSorted(), changes, interruptedAction]))
    .digest('hex');
