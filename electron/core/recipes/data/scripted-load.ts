import { randomUUID } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import { formatDataCounts, rollbackStepId, type DataCount } from '../../../../shared/model/data.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { waitForAllResults } from '../../../lib/wait-for-all.ts';
import type { DataWorkspace } from '../../../engines/nodes/data-workspace.ts';
import type { Step } from '../../steps/step.ts';
import { requireView } from '../lab-objects.ts';
import type { LabContext } from '../lab.ts';
import { commandNotFoundExitCode, unpackWorkspaceFiles } from './commands.ts';
import { dataTimeoutMs, type DataLoad, type DataServer, type LoadContext } from './data.ts';
import { parseDataDescription } from './description.ts';
import {
  attemptScript,
  readsVariable,
  requireSuccess,
  getScriptFilePath,
  type DataScripts,
  type ScriptCall,
} from './scripts.ts';

/** Files that `check` has accepted. */
interface CheckedFiles {
  readonly name: string;
  readonly workspace: DataWorkspace;
  readonly has: readonly DataCount[];
  readonly environment: Readonly<Record<string, string>>;
}

/**
 * Plans the load of checked files with a recipe's scripts: back up the present data, replace it, and roll back on
 * failure. If the recipe has `switchOver`, every member loads the file and all switch to it together; otherwise only
 * the writer loads it.
 * @throws LabError 'input/invalid'
 */
export function planScriptedLoad(scripts: DataScripts, files: CheckedFiles, context: LoadContext): DataLoad {
  const { name, workspace, has, environment } = files;
  const { lab, writer, earlierData } = context;
  const members = scripts.switchOver === undefined ? null : requireAllMembers(lab);
  if (members === null && writer !== workspace.node)
    throw new LabError(
      'input/invalid',
      `${name} was checked on ${workspace.node}, but ${writer} takes the writes now. Nothing was changed.`,
      { field: 'lab', fix: 'Load it again.' },
    );
  let mayBeReplaced = false;
  const notLoaded = `${name} could not be loaded`;
  const step = (id: string, title: string, run: (server: DataServer) => Promise<string | void>): Step => ({
    kind: 'procedure',
    id,
    title,
    timeout: dataTimeoutMs,
    run: async (operator, task) => (await run({ lab, workspace, operator, ...task })) ?? '',
  });
  const run = async (server: DataServer, call: ScriptCall, failurePrefix: string) =>
    requireSuccess(await attemptScript(scripts, server, call), failurePrefix, server);
  const switchSteps = (prefix: string) =>
    scripts.switchOver?.(lab).map((one) => ({ ...one, id: `${prefix}:${one.id}` })) ?? [];

  /** The servers on which `load` runs, each with the file that it gets. */
  let targets: readonly LoadTarget[] = [];
  const distribute = async (server: DataServer) => {
    targets = members === null ? [{ workspace: server.workspace }] : await copyToMembers(server, members, context);
  };
  const load = async (server: DataServer, variables: CheckedFiles['environment'], failurePrefix: string) => {
    const call = { script: 'load', environment: { ...variables, loadId: randomUUID().slice(0, 8) } } as const;
    const wasReplaced = mayBeReplaced;
    await context.noteSwitch(members === null);
    mayBeReplaced ||= members === null;
    const loadOn = async ({ workspace: targetWorkspace, ...input }: LoadTarget) => {
      const target = { ...server, workspace: targetWorkspace };
      const printed = await attemptScript(scripts, target, { ...call, ...input });
      // A script that exits with an error has changed nothing, but one killed by a signal may have replaced the data.
      if (printed.exitCode > 0 && printed.exitCode <= commandNotFoundExitCode) mayBeReplaced = wasReplaced;
      return requireSuccess(printed, failurePrefix, target);
    };
    const [output = ''] = await waitForAllResults(targets.map(loadOn));
    mayBeReplaced = true;
    if (members !== null) await context.noteSwitch(true);
    return output;
  };

  const prepare = step('prepare', `Prepare ${name} beside the present data`, async (server) =>
    context.report(parseDataDescription(await run(server, { script: 'prepare', environment }, notLoaded))),
  );
  const backUp = step('keep', 'Save the present data', async (server) => {
    await distribute(server);
    await run(server, { script: 'save', environment }, 'The present data could not be saved');
    server.note('Copying it to this computer');
    await earlierData.write(workspace.read(`cat ${getScriptFilePath(server, 'save')}`, server.signal));
  });
  const replace = step('load', members === null ? `Load ${name}` : `Prepare ${name} on each member`, async (server) => {
    context.report(parseDataDescription(await load(server, environment, notLoaded)));
    return formatDataCounts(has);
  });
  const rollBack = (node: string) =>
    step(rollbackStepId, 'Restore the earlier data', async (originalServer) => {
      const failurePrefix = 'The earlier data could not be loaded';
      const server = { ...originalServer, workspace: await context.openWorkspace(node) };
      await server.workspace.receive(earlierData.read());
      await unpackWorkspaceFiles(server, ['earlier-data'], { unpacks: scripts.accepts.includes('archives') });
      if (loadDependsOnCheck(scripts))
        refuseIncomplete(await run(server, { script: 'check' }, failurePrefix), failurePrefix);
      if (scripts.prepare !== null)
        refuseIncomplete(await run(server, { script: 'prepare' }, failurePrefix), failurePrefix);
      await distribute(server);
      await load(server, {}, failurePrefix);
    });
  return {
    prepare: scripts.prepare === null ? [backUp] : [prepare, backUp],
    replace: [replace, ...switchSteps('switch')],
    confirm: [],
    rollBack: (node) => (mayBeReplaced ? [rollBack(node), ...switchSteps('switch-back')] : []),
  };
}

interface LoadTarget extends Pick<ScriptCall, 'input'> {
  readonly workspace: DataWorkspace;
}

/** Gives every member the same file: `$work/prepared` if a script has written that, or else the user's. */
function copyToMembers(
  server: DataServer,
  members: readonly string[],
  context: LoadContext,
): Promise<readonly LoadTarget[]> {
  const source = server.workspace;
  const input = `"$(ls -d ${source.folder}/own/work/prepared 2>/dev/null || echo "$1")"`;
  server.note('Copying the file to each member');
  return waitForAllResults(
    members.map(async (member): Promise<LoadTarget> => {
      if (member === source.node) return { workspace: source, input };
      const workspace = await context.openWorkspace(member);
      await workspace.receive(source.read(`cat ${input}`, server.signal));
      return { workspace, input: `${workspace.folder}/in/0` };
    }),
  );
}

/**
 * Whether `check` can leave something that `load` needs. Otherwise a rollback skips `check`, which could refuse what
 * the lab itself has saved, such as an empty database.
 */
const loadDependsOnCheck = ({ accepts, prepare, check }: DataScripts): boolean =>
  accepts.length > 0 || prepare !== null || readsVariable(check, 'work');

/** Fails a rollback that loses data. If it counted as done, the only complete backup would be removed. */
function refuseIncomplete(output: string, failurePrefix: string): void {
  const loss = parseDataDescription(output).errors.find(({ losesData }) => losesData);
  if (loss !== undefined) throw new LabError('command/failed', `${failurePrefix} completely: ${loss.message}`);
}

/**
 * Returns the names of all members.
 * @throws LabError 'input/invalid' if one is down or disconnected: it would come back with the old data, as another
 *   cluster
 */
export function requireAllMembers(lab: LabContext): readonly string[] {
  const members = requireView(lab).nodes.filter(
    ({ auxiliary, outside }) => auxiliary === undefined && outside !== true,
  );
  const unavailable = members.filter(({ state, cut }) => state !== 'running' || cut).map(({ name }) => name);
  if (unavailable.length === 0) return members.map(({ name }) => name);
  throw new LabError(
    'input/invalid',
    `Every member has to load the file, but ${formatList(unavailable)} ${plural(unavailable.length, 'is', 'are')} away. Nothing was changed.`,
    { field: 'lab', fix: `Bring ${formatList(unavailable)} back first.` },
  );
}
