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

/**
 * The user's files, after the recipe's `check` script has accepted them. They are in a workspace, a temporary folder in
 * one node.
 */
interface CheckedFiles {
  readonly name: string;
  readonly workspace: DataWorkspace;
  readonly counts: readonly DataCount[];
  readonly environment: Readonly<Record<string, string>>;
}

/**
 * Plans the load of checked files with a recipe's scripts: back up the present data, replace it, and roll back on
 * failure. There are two kinds of load:
 * - Direct: the `load` script runs on the writer (the node that accepts writes), and replaces the data.
 * - Staged, if the recipe has `planSwitchToStagedData`: the `load` script stages the data on every member, and the
 *   steps of `planSwitchToStagedData` then make all members switch to it.
 * @throws LabError 'input/invalid'
 */
export function planScriptedLoad(scripts: DataScripts, files: CheckedFiles, context: LoadContext): DataLoad {
  const { name, workspace, counts, environment } = files;
  const { lab, writableNode, backupFile } = context;
  const stagingMembers = scripts.planSwitchToStagedData === undefined ? null : requireAllMembers(lab);
  const isDirect = stagingMembers === null;
  if (isDirect && writableNode !== workspace.node)
    throw new LabError(
      'input/invalid',
      `${name} was checked on ${workspace.node}, but ${writableNode} accepts writes now. Nothing was changed.`,
      { field: 'lab', fix: 'Load it again.' },
    );
  // True once the present data may have been replaced.
  let needsRollback = false;
  const loadFailurePrefix = `${name} could not be loaded`;
  /** Builds a step that runs a function on the server that has the checked files. The function may return a summary. */
  const buildStep = (id: string, title: string, run: (server: DataServer) => Promise<string | void>): Step => ({
    kind: 'procedure',
    id,
    title,
    timeout: dataTimeoutMs,
    run: async (operator, task) => (await run({ lab, workspace, operator, ...task })) ?? '',
  });
  const runScript = async (server: DataServer, call: ScriptCall, failurePrefix: string) =>
    requireSuccess(await attemptScript(scripts, server, call), failurePrefix, server);
  /** The steps that make all members switch to the staged data, with prefixed ids. A direct load has none. */
  const buildSwitchSteps = (prefix: string) =>
    scripts.planSwitchToStagedData?.(lab).map((one) => ({ ...one, id: `${prefix}:${one.id}` })) ?? [];

  /** The workspaces in which `load` runs, each with the file that the script gets. */
  let loadTargets: readonly LoadTarget[] = [];
  /** Sets `loadTargets`. For a staged load, this copies the file to every member. */
  const distributeFile = async (server: DataServer) => {
    loadTargets = isDirect ? [{ workspace: server.workspace }] : await copyToMembers(server, stagingMembers, context);
  };
  /**
   * Runs the `load` script on all targets in parallel, and updates `needsRollback`. Returns the first target's output.
   */
  const loadOnTargets = async (server: DataServer, variables: CheckedFiles['environment'], failurePrefix: string) => {
    const call = { scriptName: 'load', environment: { ...variables, loadId: randomUUID().slice(0, 8) } } as const;
    const neededRollbackBefore = needsRollback;
    // Recorded in case Quorate is interrupted. For a direct load, the replacement begins now. For a staged load, it
    // begins only once all members have staged the data.
    await context.recordReplacementBegun(isDirect);
    needsRollback ||= isDirect;
    const loadOn = async ({ workspace: targetWorkspace, ...input }: LoadTarget) => {
      const target = { ...server, workspace: targetWorkspace };
      const result = await attemptScript(scripts, target, { ...call, ...input });
      // A script that exits with an error has changed nothing. One that a signal killed has a higher exit code, and may
      // have replaced the data.
      const exitedWithError = result.exitCode > 0 && result.exitCode <= commandNotFoundExitCode;
      if (exitedWithError) needsRollback = neededRollbackBefore;
      return requireSuccess(result, failurePrefix, target);
    };
    const [output = ''] = await waitForAllResults(loadTargets.map(loadOn));
    needsRollback = true;
    if (!isDirect) await context.recordReplacementBegun(true);
    return output;
  };

  const prepareStep = buildStep('prepare', `Prepare ${name} beside the present data`, async (server) =>
    context.reportFindings(
      parseDataDescription(await runScript(server, { scriptName: 'prepare', environment }, loadFailurePrefix)),
    ),
  );
  const backUpStep = buildStep('keep', 'Save the present data', async (server) => {
    await distributeFile(server);
    await runScript(server, { scriptName: 'save', environment }, 'The present data could not be saved');
    server.note('Copying it to this computer');
    await backupFile.write(workspace.streamScriptOutput(`cat ${getScriptFilePath(server, 'save')}`, server.signal));
  });
  const replaceStep = buildStep(
    'load',
    isDirect ? `Load ${name}` : `Prepare ${name} on each member`,
    async (server) => {
      context.reportFindings(parseDataDescription(await loadOnTargets(server, environment, loadFailurePrefix)));
      return formatDataCounts(counts);
    },
  );
  /** Builds the step that uploads the backup to a node, and loads it like a user's file. */
  const buildRollbackStep = (node: string) =>
    buildStep(rollbackStepId, 'Restore the earlier data', async (originalServer) => {
      const failurePrefix = 'The earlier data could not be loaded';
      const server = { ...originalServer, workspace: await context.openWorkspace(node) };
      await server.workspace.uploadInput(backupFile.read());
      await unpackWorkspaceFiles(server, ['earlier-data'], { unpacksArchives: scripts.accepts.includes('archives') });
      if (loadDependsOnCheck(scripts))
        throwIfDataIsLost(await runScript(server, { scriptName: 'check' }, failurePrefix), failurePrefix);
      if (scripts.prepare !== null)
        throwIfDataIsLost(await runScript(server, { scriptName: 'prepare' }, failurePrefix), failurePrefix);
      await distributeFile(server);
      await loadOnTargets(server, {}, failurePrefix);
    });
  return {
    prepare: scripts.prepare === null ? [backUpStep] : [prepareStep, backUpStep],
    replace: [replaceStep, ...buildSwitchSteps('switch')],
    verify: [],
    rollBack: (node) => (needsRollback ? [buildRollbackStep(node), ...buildSwitchSteps('switch-back')] : []),
  };
}

interface LoadTarget extends Pick<ScriptCall, 'inputFile'> {
  readonly workspace: DataWorkspace;
}

/**
 * Gives every member the same file: `$work/prepared` if one of the recipe's scripts has written that, or else the
 * user's file (`$1`).
 */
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
      if (member === source.node) return { workspace: source, inputFile: input };
      const workspace = await context.openWorkspace(member);
      await workspace.uploadInput(source.streamScriptOutput(`cat ${input}`, server.signal));
      // A workspace stores the first file that it receives as `in/0`.
      return { workspace, inputFile: `${workspace.folder}/in/0` };
    }),
  );
}

/**
 * Whether the `load` script may need files that the `check` script has written into the folder `$work`. If not, a
 * rollback skips `check`, which could refuse the lab's own backup, e.g. of an empty database.
 */
const loadDependsOnCheck = ({ accepts: extraFeatures, prepare, check }: DataScripts): boolean =>
  extraFeatures.length > 0 || prepare !== null || readsVariable(check, 'work');

/**
 * Fails a rollback if a script's `output` reports an error that loses data. If that rollback counted as done, the only
 * complete backup would be removed.
 */
function throwIfDataIsLost(output: string, failurePrefix: string): void {
  const loss = parseDataDescription(output).errors.find(({ losesData }) => losesData);
  if (loss !== undefined) throw new LabError('command/failed', `${failurePrefix} completely: ${loss.message}`);
}

/**
 * Returns the names of all members.
 * @throws LabError 'input/invalid' if a member is down or disconnected, because that member would return with the old
 *   data and form another cluster
 */
export function requireAllMembers(lab: LabContext): readonly string[] {
  const members = requireView(lab).nodes.filter(
    ({ auxiliary, outside: isOutsideCluster }) => auxiliary === undefined && isOutsideCluster !== true,
  );
  const unavailableMembers = members.filter(({ state, cut }) => state !== 'running' || cut).map(({ name }) => name);
  if (unavailableMembers.length === 0) return members.map(({ name }) => name);
  throw new LabError(
    'input/invalid',
    `Every member has to load the file, but ${formatList(unavailableMembers)} ${plural(unavailableMembers.length, 'is', 'are')} away. Nothing was changed.`,
    { field: 'lab', fix: `Bring ${formatList(unavailableMembers)} back first.` },
  );
}
