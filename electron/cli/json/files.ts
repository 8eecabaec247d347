import type { FolderProblem } from '../../../shared/model/recipe-folder.ts';
import type { LabFileContent } from '../../../shared/model/lab-file.ts';
import type * as Json from '../../../shared/public/index.ts';
import type { LabNeeds, ValidationProblem, WalkthroughCard } from '../../../shared/walkthrough/walkthrough.ts';
import type { JsonKeys } from '../../core/public-json/keys.ts';
import { nextActionKeys } from '../../core/public-json/lab.ts';
import type { LabFileDiff } from '../../core/requests/lab-changes.ts';

/** The result of validating a file or a recipe folder. `problems` are errors, as opposed to `warnings`. */
export type ValidatedFile = Pick<Json.CheckedFile, 'file' | 'kind' | 'notes'> &
  Readonly<Record<'problems' | 'warnings', readonly (ValidationProblem | FolderProblem)[]>>;

/**
 * The differences between a lab file and its lab. `otherVersion` is set if they use different versions of the recipe.
 */
export type AppliedFile = LabFileDiff & { readonly lab: string; readonly otherVersion: string | undefined };

/** The keys that `--json` prints for a problem in a file, with the type of each. */
export const problemKeys: JsonKeys<ValidationProblem, Json.Problem> = {
  line: 'number',
  column: 'number',
  message: 'text',
  fix: 'text',
};

/** The keys that `--json` prints for a problem that can also name its file. */
export const fileProblemKeys: JsonKeys<ValidationProblem | FolderProblem, Json.FileProblem> = {
  file: 'text',
  ...problemKeys,
};

const labNeedsKeys: JsonKeys<LabNeeds, Json.WalkthroughCard['needs']> = {
  recipe: 'text',
  recipeVersion: 'text',
  nodes: 'value',
  zones: ['text'],
  memoryMiB: 'value',
  settings: 'any',
  on: 'text',
  then: [{ do: 'text', on: 'text', with: 'any' }],
};

/** The keys that `--json` prints for a lab file. */
export const labFileKeys: JsonKeys<LabFileContent, Json.LabFile> = {
  recipe: 'text',
  recipeVersion: 'text',
  name: 'text',
  nodes: 'value',
  zones: ['text'],
  memoryMiB: 'value',
  settings: 'any',
  on: 'text',
  vm: 'boolean',
  then: [{ do: 'text', on: 'text', with: 'any' }],
};

/** The keys that `--json` prints for a walkthrough in a list. */
export const walkthroughCardKeys: JsonKeys<WalkthroughCard, Json.WalkthroughCard> = {
  name: 'text',
  title: 'text',
  summary: 'text',
  minutes: 'number',
  needs: labNeedsKeys,
  recipeTitle: 'text',
  group: 'text',
  steps: ['text'],
  shipped: 'boolean',
  progress: { lab: 'text', done: 'number', at: 'number' },
};

/** The keys that `quorate validate --json` prints. */
export const validatedFileKeys: JsonKeys<ValidatedFile, Json.CheckedFile> = {
  file: 'text',
  kind: 'text',
  problems: [fileProblemKeys],
  warnings: [fileProblemKeys],
  notes: ['text'],
};

/** The keys that `quorate apply --json` prints. */
export const appliedFileKeys: JsonKeys<AppliedFile, Json.LabChanges> = {
  lab: 'text',
  needsReplace: [{ key: 'text', lab: 'value', file: 'value' }],
  add: 'number',
  addZones: ['text'],
  remove: ['text'],
  actions: [nextActionKeys],
  otherVersion: 'text',
};
