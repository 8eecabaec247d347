import { basename } from 'node:path';
import { LabError, toWireError } from '../../../../shared/errors.ts';
import { formatDataCounts, formatInputNames, initialDataStepId } from '../../../../shared/model/data.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import { describeSources, sendSources } from '../../../../shared/rpc/transfer-data.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { dataTimeoutMs } from '../../recipes/data/data.ts';
import type { Step, StepTaskContext } from '../../steps/step.ts';
import { continuePlan } from '../continue-plan.ts';
import type { RunsDeps } from '../deps.ts';
import type { DueData } from '../recovery/open-changes.ts';
import type { ConductedRun, RunPlan } from '../run-plan.ts';
import { listDataSource } from './list-source.ts';
import { planLoad } from './plan-load.ts';
import { DataTransfer, requireEarlierResult } from './transfer.ts';

/**
 * Continues the plan of a deploy with the load of the lab's `data`. From before the first step until a load has
 * succeeded, a record says that it is due, so that the lab does not look complete without it.
 */
export async function withInitialData(
  deps: RunsDeps,
  plan: RunPlan,
  { name: lab, data }: LabRequest,
  labId: string,
): Promise<RunPlan> {
  if (data === undefined) return plan;
  await deps.openChanges?.storeDueData(lab, labId, { paths: data, deployedAt: Date.now() });
  return {
    ...continueWithLoad(plan, async () => new InitialLoad(deps, lab, { paths: data }, /* isResumed */ false)),
    onUndone: async () => deps.openChanges?.removeDueData(lab, labId),
  };
}

/** Continues any plan of `quorate finish` with the load of the lab's `data`, if that is still due by then. */
export async function withDueData(deps: RunsDeps, plan: RunPlan): Promise<RunPlan> {
  const { lab } = plan;
  const findLoad = async () => {
    const dueData = await deps.openChanges?.findDueData(lab, () => deps.engine.list(lab));
    return dueData ? new InitialLoad(deps, lab, dueData, /* isResumed */ true) : null;
  };
  return (await findLoad()) === null ? plan : continueWithLoad(plan, findLoad);
}

const continueWithLoad = (plan: RunPlan, findLoad: () => Promise<InitialLoad | null>): RunPlan =>
  continuePlan(plan, async () => {
    const load = await findLoad();
    return load && { conductedRun: load, getLoadResult: () => load.plan?.getLoadResult?.() ?? null };
  });

/** Does what `quorate data load --yes` does, with files that the backend reads itself. */
class InitialLoad implements ConductedRun {
  recoveryAdvice = '';
  /** The plan of the load itself, once the files have been checked. */
  plan: RunPlan | null = null;
  #transfer: DataTransfer | null = null;

  /** @param isResumed whether the lab has been in the user's hands, and so may have data of its own */
  constructor(
    private readonly deps: RunsDeps,
    private readonly lab: string,
    private readonly data: DueData,
    private readonly isResumed: boolean,
  ) {}

  /** The lab stays, since a corrected file can be loaded into it. */
  isRolledBack(): boolean {
    return false;
  }

  async conduct(conductor: Parameters<ConductedRun['conduct']>[0]): Promise<void> {
    const { deps, lab } = this;
    let load: ConductedRun | undefined;
    try {
      await conductor.run([this.#buildCheckStep()]);
      const options = { ignoreErrors: false, stateFolder: requireEarlierResult(deps.stateFolder ?? null) };
      this.plan = await planLoad(deps, requireEarlierResult(this.#transfer), options);
      load = this.plan.conductedRun;
      await load?.conduct(conductor);
    } catch (error) {
      const command = formatShellLine(['quorate', 'data', 'load', lab, ...this.data.paths]);
      const wayOut =
        load?.isRolledBack() === false
          ? load.recoveryAdvice
          : `${lab} runs, but is incomplete until its data is loaded: \`${command}\``;
      this.recoveryAdvice = [toWireError(error).fix, wayOut].filter(Boolean).join(' ');
      throw error;
    } finally {
      await this.#transfer?.close();
    }
  }

  #buildCheckStep(): Step {
    const title = `Check ${formatInputNames(this.data.paths.map((path) => basename(path)))}`;
    const run = (task: StepTaskContext) => this.#check(task);
    return { kind: 'work', id: initialDataStepId, title, timeout: dataTimeoutMs, commandLines: [], run };
  }

  async #check({ signal, note }: StepTaskContext): Promise<void> {
    const { paths, deployedAt } = this.data;
    const sources = await Promise.all(paths.map((path) => listDataSource(path, signal, deployedAt)));
    const transfer = await DataTransfer.open(this.deps, { lab: this.lab, add: false, ...describeSources(sources) });
    this.#transfer = transfer;
    // `conduct` closes it again, and reports a failure to do so.
    const close = () => void transfer.close().catch(() => undefined);
    signal.addEventListener('abort', close);
    transfer.watchProgress(note);
    try {
      await sendSources(sources, (part) => transfer.write(part), note);
      const { has, replaces } = await transfer.preview();
      if (this.isResumed && replaces.length > 0)
        throw new LabError(
          'input/invalid',
          `The load would replace ${formatDataCounts(replaces)}. Nothing was changed.`,
        );
      note(formatDataCounts(has));
    } finally {
      signal.removeEventListener('abort', close);
    }
  }
}
