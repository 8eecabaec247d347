import { LabError } from '../../../../shared/errors.ts';
import type { LoadResult } from '../../../../shared/model/data.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import type { FoundResources } from '../../../engines/found-resources.ts';
import { readLabId } from '../../../engines/lab-id.ts';
import { parseDataDescription, withFindings } from '../../recipes/data/description.ts';
import { requireView } from '../../recipes/lab-objects.ts';
import type { Step } from '../../steps/step.ts';
import type { RunsDeps } from '../deps.ts';
import { readLab } from '../read-lab.ts';
import { getNodeChangeTime, listContainerIds, type OpenLoad } from '../recovery/open-changes.ts';
import type { ConductedRun, RunPlan } from '../run-plan.ts';
import { DataBackup } from './data-backup.ts';
import { findDatabase } from './find-database.ts';
import { buildKeepLastWritesStep } from './last-writes.ts';
import { buildLoadRun } from './load.ts';
import { requireDataSupport, findNodeWithAllWrites, refuseDataLoss, refuseUnwritable } from './refusals.ts';
import { requireEarlierResult, type DataTransfer } from './transfer.ts';
import { createNoResponseError } from '../../recipes/no-response.ts';
import { hasFailed, isUnobserved } from '../../../../shared/model/observed.ts';

/** Returns the kind and title of the run that loads the files of this transfer. */
export const describeLoadRun = ({ inputNamesText, request: { lab, add } }: DataTransfer) =>
  ({
    kind: 'load-data',
    lab,
    title: add ? `Add ${inputNamesText} to ${lab}` : `Load ${inputNamesText} into ${lab}`,
  }) as const;

/**
 * Plans the run that loads a transfer's files into a lab. A transfer is one upload of the user's files into a node.
 * `DataTransfer.preview` must have checked the files.
 *
 * The recipe plans the steps of the load. When the run ends, it closes the transfer.
 * @throws LabError 'input/*'
 */
export async function planLoad(
  deps: RunsDeps,
  transfer: DataTransfer,
  { ignoreErrors, stateFolder }: { readonly ignoreErrors: boolean; readonly stateFolder: string },
): Promise<RunPlan> {
  const run = describeLoadRun(transfer);
  const checkedFiles = requireEarlierResult(transfer.checkedLoad);
  if (!ignoreErrors) refuseDataLoss(transfer.inputNamesText, checkedFiles.preview);
  const { lab, recipeData: dataSupport, writableNode } = await findDatabase(deps, run.lab);
  refuseUnwritable(requireView(lab));
  const backup = new DataBackup(stateFolder, run.lab);
  // While this record is stored in `deps.openChanges`, the load counts as unfinished, and `quorate finish` runs
  // `planRestOfLoad`. The record only applies as long as the lab has these containers.
  const unfinishedLoadRecord = {
    title: run.title,
    containers: listContainerIds(lab.resources),
    rest: { do: 'load-data', starts: listNodeStarts(lab.resources), backup: { id: backup.id, node: writableNode } },
  } as const;
  let result: LoadResult = { ...checkedFiles.preview, earlierData: backup.path };
  let hasReplacementBegun = false;
  const load = checkedFiles.plan({
    lab,
    writableNode,
    backupFile: backup,
    openWorkspace: (node) => transfer.openWorkspace(node, lab),
    // Findings are what the recipe learns about the files during the load, after the preview.
    reportFindings: (findings) => {
      if (!ignoreErrors) refuseDataLoss(transfer.inputNamesText, findings);
      result = withFindings(result, findings);
    },
    // The load calls this when it begins to replace the data, so that an interruption can be recovered from.
    recordReplacementBegun: async (hasBegun) => {
      await (hasBegun ? deps.openChanges?.store(run.lab, unfinishedLoadRecord) : deps.openChanges?.remove(run.lab));
      hasReplacementBegun = hasBegun;
    },
  });
  transfer.checkedLoad = null; // The checked files can be loaded only once.
  const onReplaced = async () => {
    await deps.openChanges?.removeDueData(run.lab, readLabId(lab.resources));
    await deps.openChanges?.remove(run.lab);
  };
  const progress = { hasBegun: () => hasReplacementBegun, onReplaced };
  // A load that adds replaces no write.
  const onIncomplete = (note: string) => {
    if (!transfer.request.add) result = withFindings(result, { ...parseDataDescription(''), notes: [note] });
  };
  const keepStep = buildKeepLastWritesStep(deps, lab.resources, writableNode, {
    recipeData: dataSupport,
    backup,
    onIncomplete,
  });
  const loadWithBackup = { ...load, replace: [...load.replace, keepStep] };
  const loadRun = buildLoadRun(loadWithBackup, dataSupport.database, requireView(lab), { backup, progress });
  let isLoaded = false;
  const conduct: ConductedRun['conduct'] = async (conductor) => {
    try {
      await loadRun.conduct(conductor);
      isLoaded = true;
    } finally {
      // Close the transfer while this run still has the lab's lock. A failure to close does not undo the load, and the
      // caller of the RPC `data.close` gets that error later.
      await transfer.close().catch(() => undefined);
    }
  };
  // A conducted run has no fixed steps: `conduct` adds them as it goes.
  return {
    ...run,
    steps: [],
    conductedRun: {
      conduct,
      isRolledBack: () => loadRun.isRolledBack(),
      get recoveryAdvice() {
        return loadRun.recoveryAdvice;
      },
    },
    getLoadResult: () => (isLoaded ? result : null),
    replan: keepSameSteps,
    closeTerminals: closeNoTerminals,
  };
}

/** A retry needs no new plan, which `replan` says by returning null. */
const keepSameSteps: RunPlan['replan'] = async () => null;

/** A load removes no nodes, so all terminals stay usable. Returns the number of closed terminals. */
const closeNoTerminals: RunPlan['closeTerminals'] = () => 0;

/** Lists when each container last started or stopped, in the order of {@link listContainerIds}. */
const listNodeStarts = ({ nodes }: FoundResources): (number | null)[] =>
  nodes.toSorted((a, b) => (a.id < b.id ? -1 : 1)).map(getNodeChangeTime);

/**
 * Plans what `quorate finish` does after a load that was interrupted while it replaced the data. Usually it only waits
 * until a server accepts writes.
 *
 * In some databases, all members first stage the new data, and then stop to switch to it (`planSwitchToStagedData`).
 * The plan completes that switch, which needs all nodes, unless a server may have run since: the switch would erase
 * what it has acknowledged. `planStart` then starts the other servers with the data that they have.
 */
export async function planRestOfLoad(
  deps: RunsDeps,
  lab: string,
  { title, starts, backup }: OpenLoad & { readonly title: string },
  planStart: () => Promise<RunPlan>,
): Promise<RunPlan> {
  const { recipe, ...labState } = await readLab(deps, lab);
  const nodesNotRunning = labState.resources.nodes.filter(({ state }) => state !== 'running').map(({ node }) => node);
  const recipeData = requireDataSupport(recipe, lab);
  const { database, planSwitchToStagedData } = recipeData;
  const keepSteps =
    backup === undefined || deps.stateFolder === undefined
      ? []
      : [
          buildKeepLastWritesStep(deps, labState.resources, backup.node, {
            recipeData,
            backup: new DataBackup(deps.stateFolder, lab, backup.id),
          }),
        ];
  const forgetUnfinishedLoad = async () => deps.openChanges?.remove(lab);
  const plan = { kind: 'finish', lab, title, replan: keepSameSteps, closeTerminals: closeNoTerminals } as const;
  if (planSwitchToStagedData !== undefined) {
    if (nodesNotRunning.length > 0)
      throw new LabError('input/invalid', `The load needs all nodes, including ${formatList(nodesNotRunning)}.`, {
        fix: 'Start or resume them first.',
      });
    const { replicas = [] } = requireView(labState).databases.find(({ id }) => id === database) ?? {};
    const hasNodeRestarted = starts !== undefined && starts.join() !== listNodeStarts(labState.resources).join();
    const areAllServersDown = replicas.length > 0 && replicas.every(hasFailed);
    // Either choice is final, so neither is made while it depends on a server that is unobserved.
    const unobservedNodes = replicas.filter(isUnobserved).map(({ node }) => node);
    if (!hasNodeRestarted && unobservedNodes.length > 0 && !replicas.some(({ answers }) => answers))
      throw createNoResponseError(labState.view, unobservedNodes, 'whether a server has run since the load');
    if (hasNodeRestarted || !areAllServersDown) {
      const leaveOut: Step = {
        kind: 'work',
        id: 'leave-out-switch',
        title: 'Leave out the rest of the switch',
        timeout: 30_000,
        commandLines: [],
        run: async ({ note }) => {
          await forgetUnfinishedLoad();
          note(`clients may have written since. If ${lab} has its earlier data, load the files again`);
        },
      };
      return { ...plan, steps: [...keepSteps, leaveOut], planNext: planStart };
    }
  }
  const unmet = (view: LabView) =>
    findNodeWithAllWrites(view, database) === null ? 'no single server accepts writes' : null;
  const steps: readonly Step[] = [
    ...(planSwitchToStagedData?.(labState) ?? []),
    {
      kind: 'wait',
      id: 'writer',
      title: 'Wait until a server accepts writes',
      timeout: 180_000,
      unmet,
      exportedCommands: [],
    },
    ...keepSteps,
  ];
  const onDone = async () => {
    if (planSwitchToStagedData !== undefined) await deps.openChanges?.removeDueData(lab, readLabId(labState.resources));
    await forgetUnfinishedLoad();
  };
  // A retry could repeat the switch after the servers have been started, which only a new plan can tell.
  const refuseRetry = () =>
    Promise.reject(
      new LabError('input/invalid', 'The switch cannot be retried.', { fix: quoteRemedy(lab, { do: 'finish' }) }),
    );
  return { ...plan, steps, onDone, ...(planSwitchToStagedData && { replan: refuseRetry }) };
}
