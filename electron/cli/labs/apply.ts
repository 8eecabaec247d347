import { dirname, resolve } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import type { InterruptedActionChoice, LabFileChange } from '../../../shared/model/lab-file.ts';
import type { RequestInput } from '../../../shared/model/request.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { withBaseDirectory } from '../../core/recipes/catalogue.ts';
import type { LabFileDiff } from '../../core/requests/lab-changes.ts';
import { applyPlan, requireInterruptedChoice } from '../../features/lab-files/apply-plan.ts';
import { readDeployedLabState, type DeployedLabState } from '../../features/lab-files/deployed-lab-state.ts';
import { withoutUsedFiles } from '../../features/lab-files/used-files.ts';
import { pinLabRecipeVersion, type PinnedInput } from '../../features/lab-files/pin-recipe-version.ts';
import {
  hasChanges,
  listPlannedChanges,
  planApply,
  refuseImmutableChanges,
  refuseUnfinishedDeploy,
} from '../../features/lab-files/plan-apply.ts';
import { printNote, printResult, requireConsent, requireEngine, type CliContext } from '../cli.ts';
import { withApproval, type ApprovalOptions } from '../recipes/approve.ts';
import { readDeployInput } from './deploy-input.ts';
import { followRun } from './follow-run.ts';
import { askForSecrets, type SecretOptions } from './secret-options.ts';
import { maskSettings } from '../../lib/secrets/separate-secrets.ts';

/** The options of `quorate apply`. */
export interface ApplyOptions extends ApprovalOptions, SecretOptions {
  readonly name?: string;
  readonly dryRun?: true;
  /** What to do with an action that an earlier apply started and did not finish. */
  readonly interrupted?: InterruptedActionChoice;
}

/**
 * Runs `quorate apply`, which changes an existing lab to match its lab file. The steps are:
 * 1. Read the file, with the recipe version that the lab uses.
 * 2. Compare the lab with the file, and print the differences.
 * 3. Refuse if a difference needs a new lab, if the deploy is unfinished, or if an earlier apply was interrupted and
 *    `--interrupted` does not say what to do.
 * 4. Ask for confirmation if data would be lost.
 * 5. Add or remove nodes, and run the actions that are new in the file.
 * @throws LabError 'input/*' before anything is changed, including when the changes need a new lab; the error of a run;
 *   'cancelled'
 */
export async function runApplyCommand(cli: CliContext, path: string, options: ApplyOptions): Promise<void> {
  const nameArgs = options.name === undefined ? [] : ['--name', options.name];
  const formatCommand = (verb: string, ...extraArgs: readonly string[]) =>
    `\`${formatShellLine(['quorate', verb, path, ...nameArgs, ...extraArgs])}\``;
  const { input, otherVersion } = await readPinnedLabFile(cli, path, options);
  if (input.name === undefined)
    throw new LabError('input/invalid', `${path} does not say which lab it is for.`, {
      field: 'name',
      fix: '`--name LAB`',
    });
  const lab = input.name;
  const currentLab = await readLab(cli, lab);
  if (currentLab === null)
    throw new LabError('input/unknown', `There is no lab ${lab}.`, { fix: formatCommand('deploy') });
  const plan = await planApply(cli, currentLab, input);
  const { changes, losses } = plan;
  const versionCaveat = otherVersion === undefined ? '' : ', apart from the version of its recipe';
  const actions = changes.actions.map((action) => ({ ...action, with: maskSettings(action.with) }));
  printResult(cli, 'apply', { lab, ...changes, actions, otherVersion }, () =>
    formatChanges(lab, changes, versionCaveat),
  );
  if (otherVersion !== undefined)
    printNote(
      cli,
      `${lab} keeps its version of the recipe. For the one that the file names now: ${formatCommand('deploy', '--replace')}`,
    );
  const replaceFix = `To delete it with its data, and deploy it again: ${formatCommand('deploy', '--replace')}`;
  refuseImmutableChanges(plan, replaceFix);
  if (options.dryRun || !hasChanges(plan)) return;
  await refuseUnfinishedDeploy(cli, plan);
  requireInterruptedChoice(
    plan,
    options.interrupted,
    `${formatCommand('apply', '--interrupted', 'repeat')} or ${formatCommand('apply', '--interrupted', 'skip')}`,
  );
  const secrets = await askForSecrets(cli, { then: changes.actions }, input.secrets);
  if (losses.length > 0) await requireConsent(cli, options, `${losses.join(' ')} Go on?`, 'Nothing was changed.');
  await applyPlan(cli, plan, {
    interrupted: options.interrupted,
    secrets,
    signal: cli.signal,
    // The runs' events are not printed as JSON lines, so that the output with `--json` stays one document.
    followRun: (runId) => followRun(cli, runId, { keepsFailedRun: false, printsJsonLines: false }),
    withApproval: (call) => withApproval(cli, options, call),
    report: (sentence) => printNote(cli, sentence),
  });
  printNote(cli, `${lab} is as ${path} describes it${versionCaveat}.`);
}

async function readLab(cli: CliContext, lab: string): Promise<DeployedLabState | null> {
  await requireEngine(cli);
  return readDeployedLabState(cli.engine, lab);
}

/** Reads a lab file, and validates it against the recipe version that the existing lab uses. */
async function readPinnedLabFile(cli: CliContext, path: string, options: ApplyOptions): Promise<PinnedInput> {
  let otherVersion: string | undefined;
  // `readDeployInput` calls this between parsing and validation.
  const pinVersion = async (unpinnedInput: RequestInput) => {
    const recipes = withBaseDirectory(cli.recipes, resolve(dirname(path)));
    const pinned = await pinLabRecipeVersion(recipes, unpinnedInput, (lab) => readLab(cli, lab));
    otherVersion = pinned.otherVersion;
    return withoutUsedFiles(pinned.input, (lab) => readLab(cli, lab));
  };
  // `apply` has no options that override settings, so `set` and `setFile` are empty.
  const { input } = await readDeployInput(
    cli,
    path,
    { ...options, set: [], setFile: [], acceptsMarkers: true },
    pinVersion,
  );
  return { input, otherVersion };
}

const changeSymbols: Readonly<Record<LabFileChange['kind'], string>> = {
  'needs-new-lab': '!',
  add: '+',
  remove: '-',
  action: '+',
};

/** Formats one line per difference: `!` for a setting that needs a new lab, `+` and `-` for the changes to apply. */
function formatChanges(lab: string, changes: LabFileDiff, versionCaveat: string): readonly string[] {
  const lines = listPlannedChanges(changes).map(({ kind, text }) => `${changeSymbols[kind]} ${text}`);
  return lines.length === 0 ? [`${lab} does not differ from the file${versionCaveat}.`] : lines;
}
