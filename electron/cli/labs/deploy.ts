import { resolve } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { replaceLab } from '../../core/runs/replace-lab.ts';
import { printNote, requireConsent, type CliContext } from '../cli.ts';
import { readDeployInput, type DeployInput, type DeployInputOptions } from './deploy-input.ts';
import { followRun } from './follow-run.ts';
import { fetchLabSummaries } from './labs.ts';
import { approveRecipeReview, withApproval, type ApprovalOptions } from '../recipes/approve.ts';
import { isPathArgument, isRecipeFolder } from '../recipes/recipe-path.ts';
import { approveOwnLayer } from '../recipes/approve-layer.ts';
import { withAbsolutePaths } from '../../core/requests/lab-paths.ts';

/** The options of `quorate deploy`. */
export interface DeployOptions extends DeployInputOptions, ApprovalOptions {
  /** Leave the lab as it is if the deploy fails. */
  readonly keep?: true;
  readonly replace?: true;
}

/**
 * Runs `quorate deploy`: deploys a lab from a recipe name, a recipe folder or a lab file, and prints the lab's name.
 */
export async function runDeployCommand(cli: CliContext, target: string, givenOptions: DeployOptions): Promise<void> {
  // This call checks the engine's health. Its result is ignored here, so that errors in the input are reported before a
  // missing engine.
  await cli.client.call('engine.look', {});
  const deployInput = await readDeployInput(cli, target, givenOptions);
  let lab: string;
  if (givenOptions.replace === true) lab = await replaceExistingLab(cli, deployInput, givenOptions);
  else {
    const started = await startDeploy(cli, target, deployInput, givenOptions);
    await followRun(cli, started.runId, { keepsFailedRun: givenOptions.keep === true, printsJsonLines: true });
    ({ lab } = started);
  }
  if (cli.json) return;
  cli.write(`${lab}\n`);
  printNote(
    cli,
    `${lab} is ready. Next: \`quorate inspect ${lab}\`, \`quorate shell ${lab} node-1\`, \`quorate destroy ${lab}\``,
  );
}

/** Asks for the consents and approvals that a deploy needs, and starts it. @throws LabError 'input/*' | 'engine/*' */
export async function startDeploy(
  cli: CliContext,
  target: string,
  deployInput: DeployInput,
  givenOptions: DeployOptions,
): Promise<{ readonly runId: string; readonly lab: string }> {
  const options = await approveTypedInput(cli, deployInput, givenOptions);
  return withErrorLocation(deployInput, () =>
    withApproval(cli, options, () => cli.client.call('lab.deploy', deployInput.input)).catch((error: unknown) =>
      Promise.reject(withReplaceHint(error, target)),
    ),
  );
}

/**
 * Approves what the user has named on the command line, and returns the options with the privileges that they typed.
 */
async function approveTypedInput(
  cli: CliContext,
  deployInput: DeployInput,
  options: DeployOptions,
): Promise<DeployOptions> {
  const { package: packages = [], layer, allow = [] } = options;
  await approveOwnLayer(cli, withAbsolutePaths({ packages, ...(layer !== undefined && { layer }) }, resolve()));
  if (options.trust) await trustFolder(cli, deployInput, options);
  return { ...options, allow: [...allow, ...deployInput.typedNeeds] };
}

/**
 * Handles `--trust` by approving the recipe folder now. `withApproval` would skip that for a version that is already
 * approved.
 */
async function trustFolder(cli: CliContext, { review }: DeployInput, options: ApprovalOptions): Promise<void> {
  if (review !== null) {
    await approveRecipeReview(cli, review, options);
    return;
  }
  throw new LabError('input/invalid', '`--trust` needs the folder of a recipe.', {
    field: 'trust',
    fix: '`quorate deploy ./FOLDER --trust`',
  });
}

/**
 * Extends the fix of a "name is taken" error with `quorate apply` and `--replace`, since a user who deploys an existing
 * lab usually wants to change it.
 */
function withReplaceHint(error: unknown, target: string): unknown {
  if (!(error instanceof LabError) || error.code !== 'input/taken' || error.field !== 'name') return error;
  const isLabFile = isPathArgument(target) && !isRecipeFolder(target);
  const applyHint = isLabFile ? `, change that lab with \`${formatShellLine(['quorate', 'apply', target])}\`,` : ',';
  const fix = `${error.fix ?? 'Use another name'}${applyHint} or add \`--replace\` to delete it with its data`;
  return new LabError(error.code, error.message, { field: 'name', fix });
}

async function withErrorLocation<T>({ addErrorLocation }: DeployInput, request: () => Promise<T>): Promise<T> {
  try {
    return await request();
  } catch (error) {
    throw addErrorLocation(error);
  }
}

/**
 * Handles `--replace`: validates the new lab, asks, and replaces the lab of that name if there is one. Returns the
 * name.
 */
async function replaceExistingLab(
  cli: CliContext,
  deployInput: DeployInput,
  givenOptions: DeployOptions,
): Promise<string> {
  const { name } = deployInput.input;
  if (name === undefined)
    throw new LabError('input/invalid', 'It is not clear which lab to replace.', {
      field: 'name',
      fix: '`--name LAB`',
    });
  const input = { ...deployInput.input, name };
  const options = await approveTypedInput(cli, deployInput, givenOptions);
  await withErrorLocation(deployInput, () =>
    withApproval(cli, options, () => cli.client.call('lab.check', { ...input, replace: true })),
  );
  const { length: snapshotCount } = await cli.client.call('snapshot.list', { lab: name });
  if (snapshotCount > 0 || (await fetchLabSummaries(cli)).some((lab) => lab.name === name)) {
    const snapshots =
      snapshotCount === 0 ? 'is' : `and ${snapshotCount} ${plural(snapshotCount, 'snapshot', 'snapshots')} are`;
    const question = `Replace ${name}? All its data ${snapshots} deleted once the new lab works.`;
    await requireConsent(cli, options, question, 'Nothing was destroyed.');
  }
  await replaceLab(cli.client, input, {
    keepsFailedLab: options.keep === true,
    followRun: (runId, { phase, undoesFailure }) =>
      followRun(phase === 'rollback' ? { ...cli, signal: new AbortController().signal } : cli, runId, {
        keepsFailedRun: !undoesFailure,
        printsJsonLines: phase === 'new',
      }),
  });
  return name;
}
