import { randomUUID } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import { formatDataCounts, type DataCount } from '../../../../shared/model/data.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { waitForAllResults } from '../../../lib/wait-for-all.ts';
import type { DataWorkspace } from '../../../engines/nodes/data-workspace.ts';
import type { Step } from '../../steps/step.ts';
import { requireView } from '../lab-objects.ts';
import type { LabContext } from '../lab.ts';
import { commandNotFoundExitCode } from './commands.ts';
import { dataTimeoutMs, getReplacedDataPath, type DataLoad, type DataServer, type LoadContext } from './data.ts';
import { parseDataDescription } from './description.ts';
import { attemptScript, requireSuccess, getScriptFilePath, type DataScripts, type ScriptCall } from './scripts.ts';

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
 * Plans the load of checked files with a recipe's scripts. The steps are: run the `prepare` script if there is one,
 * back up the present data with `save`, and replace it with `load`. There are two kinds of load:
 * - Direct: the `load` script runs on the node that accepts writes, and replaces the data.
 * - Staged, if the recipe has `planSwitchToStagedData`: the `load` script only puts the data beside the present data on
 *   every member, and the steps of `planSwitchToStagedData` then make all members switch to it.
 * @throws LabError 'input/invalid'
 */
export function planScriptedLoad(scripts: DataScripts, files: CheckedFiles, context: LoadContext): DataLoad {
  const { name, workspace, counts, environment } = files;
  const { lab, writableNode, backupFile } = context;
  const isDirect = scripts.planSwitchToStagedData === undefined;
  const members = isDirect ? null : requireAllMembers(lab);
  if (isDirect && writableNode !== workspace.node)
    throw new LabError(
      'input/invalid',
      `${name} was checked on ${workspace.node}, but ${writableNode} accepts writes now. Nothing was changed.`,
      { field: 'lab', fix: 'Load it again.' },
    );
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
  let targets: readonly LoadTarget[] = [{ workspace }];

  const prepareStep = buildStep('prepare', `Prepare ${name} beside the present data`, async (server) =>
    context.reportFindings(
      parseDataDescription(await runScript(server, { scriptName: 'prepare', environment }, loadFailurePrefix)),
    ),
  );
  const backUpStep = buildStep('keep', 'Save the present data', async (server) => {
    if (members !== null) targets = await copyToMembers(server, members, context);
    await runScript(server, { scriptName: 'save', environment }, 'The present data could not be saved');
    server.note('Copying it to this computer');
    await backupFile.write(workspace.streamScriptOutput(`cat ${getScriptFilePath(server, 'save')}`, server.signal));
  });
  const replaceStep = buildStep(
    'load',
    isDirect ? `Load ${name}` : `Prepare ${name} on each member`,
    async (server) => {
      const loadId = randomUUID().slice(0, 8);
      const loadOn = async ({ workspace: targetWorkspace, ...input }: LoadTarget) => {
        const target = { ...server, workspace: targetWorkspace };
        const keep = targetWorkspace.node === writableNode && { QUORATE_REPLACED: getReplacedDataPath(backupFile.id) };
        const call = { scriptName: 'load', environment: { ...environment, loadId, ...keep }, ...input } as const;
        const result = await attemptScript(scripts, target, call);
        // The script is atomic, so if it fails by itself (codes 1 to 127), it has changed nothing. Higher codes mean
        // that a signal killed it, possibly after it had replaced the data.
        const hasChangedNothing = result.exitCode > 0 && result.exitCode <= commandNotFoundExitCode;
        if (isDirect && hasChangedNothing) await context.recordReplacementBegun(false);
        return requireSuccess(result, loadFailurePrefix, target);
      };
      // A direct load begins to replace the data now, and a staged load only once all members have staged it.
      await context.recordReplacementBegun(isDirect);
      const [output = ''] = await waitForAllResults(targets.map(loadOn));
      context.reportFindings(parseDataDescription(output));
      if (!isDirect) await context.recordReplacementBegun(true);
      return formatDataCounts(counts);
    },
  );
  const switchSteps = (scripts.planSwitchToStagedData?.(lab) ?? []).map((step) => ({
    ...step,
    id: `switch:${step.id}`,
  }));
  return {
    prepare: scripts.prepare === null ? [backUpStep] : [prepareStep, backUpStep],
    replace: [replaceStep, ...switchSteps],
    verify: [],
  };
}

/** A workspace in which the `load` script runs. Without `inputFile`, the script gets the user's files. */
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
