import { LabError } from '../../../shared/errors.ts';
import { shellLine } from '../../../shared/text/shell-line.ts';
import { note, requireConsent, type Cli } from '../cli.ts';
import { readDeployInput, type DeployInput, type InputOptions } from './deploy-input.ts';
import { followRun } from './follow-run.ts';
import { labSummaries } from './labs.ts';
import { approve, withApproval, type ApprovalOptions } from '../recipes/approve.ts';
import { isPath, isRecipeFolder } from '../recipes/recipe-path.ts';

export interface DeployOptions extends InputOptions, ApprovalOptions {
  readonly keep?: true;
  readonly replace?: true;
}

/** Deploys a lab from a recipe, its folder or a lab file, and prints its name. */
export async function deploy(cli: Cli, target: string, options: DeployOptions): Promise<void> {
  // The result does not matter here: errors in the input are reported before a missing engine.
  await cli.client.call('engine.look', {});
  const asked = await readDeployInput(cli, target, options);
  if (options.trust) await trustFolder(cli, asked, options);
  if (options.replace === true) await destroyOld(cli, asked, options);
  const { runId, lab, warning } = await located(asked, () =>
    withApproval(cli, options, () => cli.client.call('lab.deploy', asked.input)).catch((error: unknown) =>
      Promise.reject(withWaysOn(error, target)),
    ),
  );
  if (warning !== undefined) note(cli, `warning: ${warning}`);
  await followRun(cli, runId, { keep: options.keep === true, lines: true });
  if (cli.json) return;
  cli.write(`${lab}\n`);
  note(
    cli,
    `${lab} is ready. Next: \`quorate inspect ${lab}\`, \`quorate shell ${lab} node-1\`, \`quorate destroy ${lab}\``,
  );
}

/** Also for a version that is approved already, for which no call would ask. */
async function trustFolder(cli: Cli, { review }: DeployInput, options: ApprovalOptions): Promise<void> {
  if (review !== null) return void (await approve(cli, review, options));
  throw new LabError('input/invalid', '`--trust` needs the folder of a recipe.', {
    field: 'trust',
    fix: '`quorate deploy ./FOLDER --trust`',
  });
}

/** Who deploys a lab that exists usually wants to change it. */
function withWaysOn(error: unknown, target: string): unknown {
  if (!(error instanceof LabError) || error.code !== 'input/taken' || error.field !== 'name') return error;
  const change =
    isPath(target) && !isRecipeFolder(target)
      ? `, change that lab with \`${shellLine(['quorate', 'apply', target])}\`,`
      : ',';
  const fix = `${error.fix ?? 'Use another name'}${change} or add \`--replace\` to delete it with its data`;
  return new LabError(error.code, error.message, { field: 'name', fix });
}

async function located<T>({ locate }: DeployInput, ask: () => Promise<T>): Promise<T> {
  try {
    return await ask();
  } catch (error) {
    throw locate(error);
  }
}

/** Destroys the lab whose name the new one gets. Checks the new one first, so that a mistake in it costs no lab. */
async function destroyOld(cli: Cli, asked: DeployInput, options: DeployOptions): Promise<void> {
  const { name, ...rest } = asked.input;
  if (name === undefined)
    throw new LabError('input/invalid', 'It is not clear which lab to replace.', {
      field: 'name',
      fix: '`--name LAB`',
    });
  await located(asked, () => withApproval(cli, options, () => cli.client.call('lab.check', rest)));
  const old = (await labSummaries(cli)).find((lab) => lab.name === name);
  if (old === undefined) return;
  const question = `Replace ${name}? All data in it is deleted.`;
  await requireConsent(cli, options, question, 'Nothing was destroyed.');
  const { runId } = await cli.client.call('lab.destroy', { lab: name });
  await followRun(cli, runId, { keep: true, lines: false });
}
