import { basename } from 'node:path';
import { LabError, toWireError } from '../../../../shared/errors.ts';
import { formatDataCounts, formatInputNames, initialDataStepId } from '../../../../shared/model/data.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import { describeSources, sendSources } from '../../../../shared/rpc/transfer-data.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { dataTimeoutMs } from '../../recipes/data/data.ts';
import type { Step, StepTaskContext } from '../../steps/step.ts';
import type { RunsDeps } from '../deps.ts';
import { listContainerIds } from '../recovery/open-changes.ts';
import type { ConductedRun, RunPlan } from '../run-plan.ts';
import { listDataSource } from './list-source.ts';
import { planLoad } from './plan-load.ts';
import { DataTransfer, requireEarlierResult } from './transfer.ts';

/**
 * Continues the plan of a deploy, or of its rest, with the load of the lab's `data`. From the start of the nodes until
 * the load has ended, a record says that it is due, so that a killed deploy does not look complete.
 */
export function withInitialData(deps: RunsDeps, plan: RunPlan, { name: lab, data }: LabRequest): RunPlan {
  if (data === undefined) return plan;
  const storeRecord = async () =>
    deps.openChanges?.store(lab, {
      title: `Load ${formatInputNames(data.map((path) => basename(path)))} into ${lab}`,
      containers: listContainerIds(await deps.engine.list(lab)),
      rest: { do: 'load-initial-data' },
    });
  return {
    ...plan,
    onNodesRunning: async () => void (await Promise.all([plan.onNodesRunning?.(), storeRecord()])),
    // After an undone `finish`, the lab still exists, and its load is still due.
    onUndone: async () => (plan.kind === 'deploy' ? deps.openChanges?.remove(lab) : undefined),
    planNext: async () => {
      await plan.onDone?.();
      const load = new InitialLoad(deps, lab, data, /* isResumed */ plan.kind !== 'deploy');
      const { kind, title } = plan;
      return {
        kind,
        lab,
        title,
        steps: [],
        conductedRun: load,
        getLoadResult: () => load.plan?.getLoadResult?.() ?? null,
        replan: async () => null,
        closeTerminals: () => 0,
      };
    },
  };
}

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
    private readonly paths: readonly string[],
    private readonly isResumed: boolean,
  ) {}

  /** The lab stays, since a corrected file can be loaded into it. */
  isRolledBack(): boolean {
    return false;
  }

  async conduct(conductor: Parameters<ConductedRun['conduct']>[0]): Promise<void> {
    const { deps, lab, paths } = this;
    let load: ConductedRun | undefined;
    try {
      await conductor.run([this.#buildCheckStep()]);
      const options = { ignoreErrors: false, stateFolder: requireEarlierResult(deps.stateFolder ?? null) };
      this.plan = await planLoad(deps, requireEarlierResult(this.#transfer), options);
      load = this.plan.conductedRun;
      await load?.conduct(conductor);
    } catch (error) {
      const command = formatShellLine(['quorate', 'data', 'load', lab, ...paths]);
      const wayOut =
        load?.isRolledBack() === false
          ? load.recoveryAdvice
          : `${lab} runs without that data. To load it: \`${command}\``;
      this.recoveryAdvice = [toWireError(error).fix, wayOut].filter(Boolean).join(' ');
      // The user has seen this error. A load that has begun keeps its own record.
      if (load === undefined) await deps.openChanges?.remove(lab);
      throw error;
    } finally {
      await this.#transfer?.close();
    }
  }

  #buildCheckStep(): Step {
    const title = `Check ${formatInputNames(this.paths.map((path) => basename(path)))}`;
    const run = (task: StepTaskContext) => this.#check(task);
    return { kind: 'work', id: initialDataStepId, title, timeout: dataTimeoutMs, commandLines: [], run };
  }

  async #check({ signal, note }: StepTaskContext): Promise<void> {
    const sources = await Promise.all(this.paths.map((path) => listDataSource(path, signal)));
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
