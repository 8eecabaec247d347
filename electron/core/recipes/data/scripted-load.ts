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
 * Plans the load of checked files with a recipe's scripts. The steps are: run the `prepare` script if there is one,
 * back up the present data with `save`, and replace it with `load`. A rollback loads the backup in the same way. There
 * are two kinds of load:
 * - Direct: the `load` script runs on the node that accepts writes, and replaces the data.
 * - Staged, if the recipe has `planSwitchToStagedData`: the `load` script only puts the data beside the present data on
 *   every member, and the steps of `planSwitchToStagedData` then make all members switch to it.
 * @throws LabError 'input/invalid'
 */
export function planScriptedLoad(scripts: DataScripts, files: CheckedFiles, context: LoadContext): DataLoad {
  const { name, workspace, counts, environment } = files;
  const { lab, writableNode, backupFile } = context;
  const isDirect = scripts.planSwitchToStagedData === undefined;
  const loader = new LoadScriptRunner(
    scripts,
    context,
    isDirect ? { kind: 'direct' } : { kind: 'staged', members: requireAllMembers(lab) },
  );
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
  /** The steps that make all members switch to the staged data, with prefixed ids. A direct load has none. */
  const buildSwitchSteps = (prefix: string) =>
    scripts.planSwitchToStagedData?.(lab).map((one) => ({ ...one, id: `${prefix}:${one.id}` })) ?? [];

  const prepareStep = buildStep('prepare', `Prepare ${name} beside the present data`, async (server) =>
    context.reportFindings(
      parseDataDescription(await runScript(server, { scriptName: 'prepare', environment }, loadFailurePrefix)),
    ),
  );
  const backUpStep = buildStep('keep', 'Save the present data', async (server) => {
    await loader.distributeFile(server);
    await runScript(server, { scriptName: 'save', environment }, 'The present data could not be saved');
    server.note('Copying it to this computer');
    await backupFile.write(workspace.streamScriptOutput(`cat ${getScriptFilePath(server, 'save')}`, server.signal));
  });
  const replaceStep = buildStep(
    'load',
    isDirect ? `Load ${name}` : `Prepare ${name} on each member`,
    async (server) => {
      context.reportFindings(parseDataDescription(await loader.run(server, environment, loadFailurePrefix)));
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
      await loader.distributeFile(server);
      await loader.run(server, {}, failurePrefix);
    });
  return {
    prepare: scripts.prepare === null ? [backUpStep] : [prepareStep, backUpStep],
    replace: [replaceStep, ...buildSwitchSteps('switch')],
    verify: [],
    rollBack: (node) =>
      loader.mayHaveReplacedData ? [buildRollbackStep(node), ...buildSwitchSteps('switch-back')] : [],
  };
}

type LoadMode = { readonly kind: 'direct' } | { readonly kind: 'staged'; readonly members: readonly string[] };

/** A workspace in which the `load` script runs. Without `inputFile`, the script gets the user's files. */
interface LoadTarget extends Pick<ScriptCall, 'inputFile'> {
  readonly workspace: DataWorkspace;
}

/** Runs a recipe's `load` script, for a load and for its rollback, and tracks whether a rollback is needed. */
class LoadScriptRunner {
  mayHaveReplacedData = false;
  #targets: readonly LoadTarget[] = [];

  constructor(
    private readonly scripts: DataScripts,
    private readonly context: LoadContext,
    private readonly mode: LoadMode,
  ) {}

  /** Chooses the targets of the next {@link run}: this server, or for a staged load all members, which get a copy. */
  async distributeFile(server: DataServer): Promise<void> {
    const { mode, context } = this;
    this.#targets =
      mode.kind === 'direct' ? [{ workspace: server.workspace }] : await copyToMembers(server, mode.members, context);
  }

  /** Runs the script on all targets in parallel. Returns the first target's output. */
  async run(server: DataServer, variables: CheckedFiles['environment'], failurePrefix: string): Promise<string> {
    const { scripts, context } = this;
    const isDirect = this.mode.kind === 'direct';
    const call = { scriptName: 'load', environment: { ...variables, loadId: randomUUID().slice(0, 8) } } as const;
    const mayHaveReplacedDataBefore = this.mayHaveReplacedData;
    // A direct load begins to replace the data now, and a staged load only once all members have staged it. That is
    // recorded for `quorate finish`, in case Quorate is interrupted.
    await context.recordReplacementBegun(isDirect);
    this.mayHaveReplacedData ||= isDirect;
    const loadOn = async ({ workspace, ...input }: LoadTarget) => {
      const target = { ...server, workspace };
      const result = await attemptScript(scripts, target, { ...call, ...input });
      // The script is atomic, so if it fails by itself (codes 1 to 127), it has changed nothing. Higher codes mean that
      // a signal killed it, possibly after it had replaced the data.
      const hasChangedNothing = result.exitCode > 0 && result.exitCode <= commandNotFoundExitCode;
      if (hasChangedNothing) this.mayHaveReplacedData = mayHaveReplacedDataBefore;
      return requireSuccess(result, failurePrefix, target);
    };
    const [output = ''] = await waitForAllResults(this.#targets.map(loadOn));
    this.mayHaveReplacedData = true;
    if (!isDirect) await context.recordReplacementBegun(true);
    return output;
  }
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
 * Whether the `load` script may need files that the `check` script has written into `$work`, the folder that the
 * scripts share. That is assumed if `check` mentions the folder, if there is a `prepare` script, or if the recipe
 * `accepts` more than replacing the data with one plain file. Otherwise a rollback skips `check`, which could refuse
 * the lab's own backup, e.g. of an empty database.
 */
const loadDependsOnCheck = ({ accepts, prepare, check }: DataScripts): boolean =>
  accepts.length > 0 || prepare !== null || readsVariable(check, 'work');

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
