import { availableParallelism, loadavg } from 'node:os';
import { LabError } from '../../../shared/errors.ts';
import { shortenHash, type RecipeReview } from '../../../shared/model/recipe-folder.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { readRecipeFile } from '../../core/recipe-folders/format/read-recipe-file.ts';
import { recipeFileNames, type RecipeFile } from '../../core/recipe-folders/format/recipe-file.ts';
import { hasScriptSyntaxErrors, type ScriptLineMapper } from '../../features/trials/recipe-test/cases/file.ts';
import { createRecipeTestBackend } from '../../features/trials/scripted/create-backend.ts';
import {
  listLabShapes,
  listPlanCases,
  planBuiltInTest,
  planFolderTest,
  type CaseSelection,
  type TestPlan,
} from '../../features/trials/recipe-test/plan.ts';
import { toStoredTestResult, type CaseResult } from '../../features/trials/recipe-test/report.ts';
import { runRecipeTest } from '../../features/trials/recipe-test/run-recipe-test.ts';
import { requireEngine, printNote, printResult, formatTable, type CliContext } from '../cli.ts';
import { approveRecipeReview, reviewRecipeFolder, withApproval, type ApprovalOptions } from './approve.ts';
import { formatTestCaseResult, formatRecipeTestReport } from './test-lines.ts';
import { toRecipeUnderTest, type RecipeUnderTest } from '../../features/trials/scripted/recipe-under-test.ts';
import { setStatusLine } from '../../lib/status-line.ts';

/** The options of `quorate recipe test`. */
export interface RecipeTestOptions extends ApprovalOptions {
  readonly only: readonly string[];
  readonly list?: true;
  readonly quick?: true;
  readonly jobs?: string;
  readonly keep?: true;
  readonly on?: string;
  readonly vm?: true;
}

/**
 * Caps on the number of labs in parallel. By default, one lab runs per core, which is enough because labs mostly wait.
 */
const jobLimits = { defaultMax: 4, max: 16 } as const;

/**
 * Runs `quorate recipe test`: plans the selected cases, gets approval for a recipe folder, runs the cases on temporary
 * labs, and prints the report. For a recipe folder, a full pass or any failure is recorded for its version.
 * @returns the exit code: 1 if a case has failed, 2 if a script has a syntax error
 * @throws LabError 'input/*' before anything runs; 'cancelled', 'engine/*' and 'image/*' after the labs were removed
 */
export async function testRecipe(
  cli: CliContext,
  recipeNameOrFolder: string,
  options: RecipeTestOptions,
): Promise<number> {
  const jobs = readJobs(options);
  const quick = options.quick === true;
  const selection = { only: options.only.flatMap((names) => names.split(',')), quick };
  const { recipeUnderTest, plan, file, approveAndGetHash } =
    findBuiltInTarget(cli, recipeNameOrFolder, selection) ??
    (await loadFolderTarget(cli, recipeNameOrFolder, selection, options));
  if (options.list) return printCaseList(cli, plan);
  const { name } = recipeUnderTest;
  const hash = await approveAndGetHash();
  await requireEngine(cli);
  const { on, vm } = options;
  const isRecipeFolder = hash !== null;
  const version = isRecipeFolder ? { recipeVersion: hash } : {};
  const request = { recipe: name, ...version, ...(on === undefined ? {} : { on }), ...(vm ? { vm } : {}) };
  // Validate the request first, so that a wrong `--on` does not count as a failure of the recipe.
  // A recipe folder has been approved above.
  if (isRecipeFolder) await cli.client.call('lab.check', request);
  else
    for (const shape of listLabShapes(recipeUnderTest, plan))
      await withApproval(cli, options, () => cli.client.call('lab.check', { ...request, ...shape }));
  const recipeLabel = isRecipeFolder ? `${name} (version ${shortenHash(hash)})` : name;
  printNote(cli, `Testing ${recipeLabel}. The first test also builds its image.`);
  const progress = new TestProgress(cli);
  const { report, error } = await runRecipeTest(plan, {
    backend: createRecipeTestBackend(file, cli),
    recipe: recipeUnderTest,
    request,
    parallelLabCount: jobs,
    quick,
    keepsFailedLab: options.keep === true,
    signal: cli.signal,
    onProgress: (id, activity) => progress.showActivity(id, activity),
    onCaseResult: (result) => progress.printCaseResult(result),
  }).finally(() => progress.close());
  printResult(cli, 'recipe-test', { recipe: name, hash: hash ?? '', ...report }, () =>
    formatRecipeTestReport(recipeLabel, report, isRecipeFolder),
  );
  if (report.cases.some((one) => one.result === 'failed')) warnIfOverloaded(cli);
  const resultToStore = toStoredTestResult(report, Date.now());
  if (resultToStore !== null && isRecipeFolder)
    await cli.client.call('recipe.keepTest', { hash, result: resultToStore });
  if (error instanceof LabError && error.code === 'cancelled')
    throw new LabError('cancelled', 'Cancelled; the labs of the test were removed.');
  if (error !== undefined) throw error;
  if (report.passed) return 0;
  return hasScriptSyntaxErrors(report) ? 2 : 1;
}

/** The recipe under test, and the plan of the selected cases. */
interface TestTarget {
  readonly recipeUnderTest: RecipeUnderTest;
  readonly plan: TestPlan;
  /** The parsed `recipe.yaml`, or null for a built-in recipe. */
  readonly file: RecipeFile | null;
  /** Asks for approval if the recipe is a folder. @returns its version hash, or null for a built-in recipe */
  readonly approveAndGetHash: () => Promise<string | null>;
}

/** Plans the test of a built-in recipe. Returns null if there is none with this name. */
function findBuiltInTarget(
  { recipes }: CliContext,
  recipeNameOrFolder: string,
  selection: CaseSelection,
): TestTarget | null {
  const recipe = recipes.get(recipeNameOrFolder);
  // Only built-in recipes define their troubles in code.
  const troubles = recipe?.troubles;
  if (recipe === undefined || troubles === undefined) return null;
  const recipeUnderTest = toRecipeUnderTest(recipe.info, troubles);
  const plan = planBuiltInTest(recipeUnderTest, recipe, troubles, selection);
  return { recipeUnderTest, plan, file: null, approveAndGetHash: () => Promise.resolve(null) };
}

/** Reads a recipe folder, and plans its test. Approval is deferred, since `--list` needs none. */
async function loadFolderTarget(
  cli: CliContext,
  recipeNameOrFolder: string,
  selection: CaseSelection,
  options: ApprovalOptions,
): Promise<TestTarget> {
  const review = await reviewRecipeFolder(cli, recipeNameOrFolder);
  const { file, mapScriptLine } = parseReviewedRecipeFile(review);
  const approveAndGetHash = async () => (await approveRecipeReview(cli, review, options)).hash;
  return { recipeUnderTest: file, plan: planFolderTest(file, mapScriptLine, selection), file, approveAndGetHash };
}

/** Prints a hint if the machine is overloaded, since status scripts and failovers that wait for a CPU can time out. */
function warnIfOverloaded(cli: CliContext): void {
  const [, fiveMinuteLoad = 0] = loadavg();
  const cores = availableParallelism();
  if (fiveMinuteLoad > 4 * cores)
    printNote(
      cli,
      `This machine is busy (load ${fiveMinuteLoad.toFixed(0)} on ${cores} ${plural(cores, 'core', 'cores')}), which can fail a case. Try it again with \`--only\` and \`--jobs 1\`.`,
    );
}

/** Returns how many labs run in parallel: the value of `--jobs`, or the default. @throws LabError 'input/invalid' */
function readJobs({ jobs, on, vm }: RecipeTestOptions): number {
  // Virtual machines default to one lab at a time, because they keep their cores busy and reserve their memory.
  const usesVirtualMachines = on === 'vm' || vm === true;
  if (jobs === undefined) return usesVirtualMachines ? 1 : Math.min(availableParallelism(), jobLimits.defaultMax);
  const count = Number(jobs);
  if (Number.isInteger(count) && count >= 1 && count <= jobLimits.max) return count;
  throw new LabError('input/invalid', `"${jobs}" is not a valid number of labs.`, {
    field: 'jobs',
    fix: `Use a whole number from 1 to ${jobLimits.max}.`,
  });
}

/**
 * Parses `recipe.yaml` from the review, so that the test uses the version that was hashed even if the folder changes
 * meanwhile.
 */
function parseReviewedRecipeFile({ name, files }: RecipeReview) {
  const text = files.find(({ path }) => recipeFileNames.some((one) => one === path))?.text;
  const parsed = readRecipeFile(text ?? '');
  if (parsed.recipe === null) throw new LabError('internal', `The review of ${name} has no valid recipe.yaml.`);
  const mapScriptLine: ScriptLineMapper = ({ path }, line) => parsed.locateScriptLine(path, line).line;
  return { file: parsed.recipe, mapScriptLine };
}

function printCaseList(cli: CliContext, plan: TestPlan): 0 {
  const cases = listPlanCases(plan).map(({ id, title, isInQuickRun }) => ({ id, title, quick: isInQuickRun === true }));
  const rows = cases.map(({ id, title, quick }) => [id, quick ? 'yes' : '', title]);
  printResult(cli, 'recipe-cases', cases, () => formatTable([['CASE', 'QUICK', 'TITLE'], ...rows]));
  return 0;
}

/** Prints each case as it finishes. In a terminal, a status line shows what the running cases are doing. */
class TestProgress {
  readonly #activityByCaseId = new Map<string, string>();
  readonly #onAbort = () => this.showActivity(null, 'Cancelling, and removing the labs.');

  constructor(private readonly cli: CliContext) {
    cli.signal.addEventListener('abort', this.#onAbort);
  }

  /** Shows what a case is doing. If `id` is null, the activity belongs to no case, and gets a line of its own. */
  showActivity(id: string | null, activity: string): void {
    this.#clearStatusLine();
    if (id === null) printNote(this.cli, activity);
    else this.#activityByCaseId.set(id, activity);
    this.#showStatusLine();
  }

  printCaseResult(result: CaseResult): void {
    const { cli } = this;
    this.#activityByCaseId.delete(result.id);
    this.#clearStatusLine();
    const text = formatTestCaseResult(result).join('\n');
    if (cli.json) printNote(cli, text);
    else cli.write(`${text}\n`);
    this.#showStatusLine();
  }

  close(): void {
    this.cli.signal.removeEventListener('abort', this.#onAbort);
    this.#clearStatusLine();
  }

  #clearStatusLine(): void {
    setStatusLine(this.cli.stderr, '');
  }

  #showStatusLine(): void {
    if (this.#activityByCaseId.size === 0) return;
    setStatusLine(
      this.cli.stderr,
      `… ${[...this.#activityByCaseId].map(([id, activity]) => `${id}: ${activity}`).join(' · ')}`,
    );
  }
}
