import { dirname, resolve } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { actionsToFollow, memberActions } from '../../../shared/model/member-actions.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import type { NextAction, Setting, RequestInput } from '../../../shared/model/request.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { shellLine } from '../../../shared/text/shell-line.ts';
import { actionLine, growthBy, labChanges, type LabChanges } from '../../core/requests/lab-changes.ts';
import { shorten } from '../../core/requests/read-settings.ts';
import { readRequest, recipeFor, findRecipe, isRecipePath } from '../../core/requests/request.ts';
import { writeApplied, type Applied } from '../../core/runs/recovery/applied-actions.ts';
import { note, print, requireConsent, type Cli } from '../cli.ts';
import { readDeployInput } from './deploy-input.ts';
import { followRun } from './follow-run.ts';
import { readPresentLab, type ReadLab } from './present-lab.ts';
import { withApproval, type ApprovalOptions } from '../recipes/approve.ts';
import { namedNode } from '../nodes/find-node.ts';
import { AllErrors } from '../../lib/all-errors.ts';
import { beside, recipeOf } from '../../core/recipes/catalogue.ts';

export interface ApplyOptions extends ApprovalOptions {
  readonly name?: string;
  readonly dryRun?: true;
  readonly interrupted?: 'repeat' | 'skip';
}

/**
 * Shows how a lab file differs from its lab. Then it adds or removes nodes, and runs the actions that are new.
 * @throws LabError 'input/*' before anything is changed, also if the file needs a new lab; the error of a run;
 *   'cancelled'
 */
export async function apply(cli: Cli, path: string, options: ApplyOptions): Promise<void> {
  const named = options.name === undefined ? [] : ['--name', options.name];
  const line = (verb: string, ...more: readonly string[]) =>
    `\`${shellLine(['quorate', verb, path, ...named, ...more])}\``;
  let otherVersion: string | undefined;
  const { input } = await readDeployInput(cli, path, { ...options, set: [], setFile: [] }, async (given) => {
    const pinned = await withLabVersion(cli, given, path);
    otherVersion = pinned.otherVersion;
    return pinned.input;
  });
  const { recipes } = cli;
  if (input.name === undefined)
    throw new LabError('input/invalid', `${path} does not say which lab it is for.`, {
      field: 'name',
      fix: '`--name LAB`',
    });
  const lab = input.name;
  const present = await readPresentLab(cli, lab);
  if (present === null) throw new LabError('input/unknown', `There is no lab ${lab}.`, { fix: line('deploy') });
  // The default number would remove nodes that nobody has asked to remove.
  const nodes = input.nodes ?? present.members.length - growthBy(present.actions);
  const wanted = readRequest({ ...input, nodes }, { recipes, taken: [] });
  const { info } = recipeFor(wanted, { recipes });
  const on =
    present.request.on ??
    present.found.nodes[0]?.place?.name ??
    (await cli.client.call('engine.look', {})).engine ??
    '';
  const changes = labChanges({ ...present, request: { ...present.request, on } }, wanted, info);
  const apart = otherVersion === undefined ? '' : ', apart from the version of its recipe';
  print(cli, 'apply', { lab, ...changes, otherVersion }, () => changeLines(lab, changes, apart));
  if (otherVersion !== undefined)
    note(
      cli,
      `${lab} keeps its version of the recipe. For the one that the file names now: ${line('deploy', '--replace')}`,
    );
  if (changes.needsReplace.length > 0)
    throw new LabError('input/invalid', `${lab} cannot be changed in this way. Nothing was changed.`, {
      fix: `To delete it with its data, and deploy it again: ${line('deploy', '--replace')}`,
    });
  if (options.dryRun || changes.add + changes.remove.length + changes.actions.length === 0) return;
  await refuseUnfinished(cli, lab);
  const [first] = changes.actions;
  if (present.applied.interrupted && first !== undefined && options.interrupted === undefined)
    throw new LabError('input/invalid', `An earlier apply has not ended ${actionLine(first)}. It may be partly done.`, {
      fix: `${line('apply', '--interrupted', 'repeat')} or ${line('apply', '--interrupted', 'skip')}`,
    });
  const losses = lossesOf(changes, info);
  if (losses.length > 0) await requireConsent(cli, options, `${losses.join(' ')} Go on?`, 'Nothing was changed.');
  await change(cli, present, changes, options);
  note(cli, `${lab} is as ${path} describes it${apart}.`);
}

function changeLines(
  lab: string,
  { needsReplace, add, remove, actions }: LabChanges,
  apart: string,
): readonly string[] {
  const value = (one: Setting | null) => (one === null ? 'nothing' : shorten(JSON.stringify(one)));
  const lines = [
    ...needsReplace.map((one) => `! ${one.key}: ${value(one.lab)} in the lab, ${value(one.file)} in the file`),
    ...(add === 0 ? [] : [`+ add ${add} ${plural(add, 'node', 'nodes')}`]),
    ...remove.map((node) => `- remove ${node}`),
    ...actions.map((action) => `+ run ${actionLine(action).replaceAll(/\s+/g, ' ')}`),
  ];
  return lines.length === 0 ? [`${lab} does not differ from the file${apart}.`] : lines;
}

const lossesOf = ({ remove, actions }: LabChanges, info: RecipeInfo): readonly string[] => [
  ...remove.map((node) => `${node} is deleted with its data.`),
  ...actions.flatMap((action) => {
    const loses = actionsToFollow(info).find(({ id }) => id === action.do)?.loses;
    return loses === undefined ? [] : `${actionLine(action)}: ${loses}`;
  }),
];

async function refuseUnfinished(cli: Cli, lab: string): Promise<void> {
  const own = await cli.client.call('lab.followUps', { lab });
  if (own.some(({ state }) => state === 'todo' || state === 'begun'))
    throw new LabError('input/invalid', `Not all actions after the deploy of ${lab} have run.`, {
      fix: `\`quorate finish ${lab}\``,
    });
}

async function change(
  cli: Cli,
  { request, applied }: ReadLab,
  changes: LabChanges,
  options: ApplyOptions,
): Promise<void> {
  const skipsFirst = applied.interrupted === true && options.interrupted === 'skip';
  const lab = request.name;
  let { seq } = applied;
  const store = (next: Omit<Applied, 'seq'>) => writeApplied(cli.engine, lab, { ...next, seq: ++seq });
  for (let added = 0; added < changes.add; added++)
    await follow(cli, await start(cli, lab, { do: memberActions.add.id, with: {} }, options));
  for (const on of changes.remove)
    await follow(cli, await start(cli, lab, { do: memberActions.remove.id, on, with: {} }, options));
  let { actions } = applied;
  for (const [index, action] of changes.actions.entries()) {
    if (index > 0 || !skipsFirst) {
      await store({ actions, interrupted: true });
      const run = await start(cli, lab, action, options).catch(async (error: unknown) => {
        // It was refused before its first command.
        await store({ actions });
        throw error;
      });
      await follow(cli, run);
    }
    actions = [...actions, action];
    await store({ actions });
  }
}

type Started = { readonly runId: string };

async function start(
  cli: Cli,
  lab: string,
  { do: action, on: word, with: settings }: NextAction,
  options: ApplyOptions,
): Promise<Started> {
  const { client } = cli;
  const node = await namedNode(cli, lab, word);
  if (action === memberActions.add.id) return withApproval(cli, options, () => client.call('member.add', { lab }));
  if (action === memberActions.remove.id)
    return client.call('member.remove', { lab, node: node ?? '', force: settings['force'] === true });
  return client.call('lab.action', { lab, action, ...(node === undefined ? {} : { node }), settings });
}

/** Its events are left out, so that the output with `--json` stays one document. */
const follow = (cli: Cli, { runId }: Started) => followRun(cli, runId, { keep: false, lines: false });

/**
 * A lab file for an existing lab means the version of the recipe that the lab has, also if the folder has changed or is
 * gone.
 * @param path of the lab file
 * @returns `otherVersion`: the hash that a new lab would get instead
 */
async function withLabVersion(
  cli: Cli,
  input: RequestInput,
  path: string,
): Promise<{ readonly input: RequestInput; readonly otherVersion?: string }> {
  const recipes = beside(cli.recipes, resolve(dirname(path)));
  const named = new AllErrors().of(() => findRecipe(input.recipe, { recipes }), null);
  if (input.name === undefined || (named !== null && named.version === undefined)) return { input };
  const present = await readPresentLab(cli, input.name);
  if (present?.request.recipeVersion === undefined) return { input };
  const { recipe, recipeVersion } = present.request;
  if ((named?.info.kind ?? (isRecipePath(input.recipe) ? recipe : input.recipe)) !== recipe) return { input };
  // From here on, this process knows the version by its hash.
  recipeOf(cli.recipes, present.request, present.found);
  const other = named?.version === undefined || named.version === recipeVersion ? {} : { otherVersion: named.version };
  return { input: { ...input, recipe, recipeVersion }, ...other };
}
