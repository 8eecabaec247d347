import { formatDiskFaultTitle, type DiskFault } from '../../../../shared/model/disk.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { buildDiskFaultSteps } from '../../../core/runs/disks/break-disks.ts';
import { healDisks } from '../../../core/runs/disks/heal-disks.ts';
import type { RunPlan } from '../../../core/runs/run-plan.ts';
import type { TrialStage } from '../trial-stage.ts';
import type { Trial } from '../trial.ts';

/** Plans the replacement of a node, for the lab's current state. @throws LabError 'input/*' */
export type PlanReplace = (node: string) => Promise<RunPlan>;

/**
 * Injects and ends the disk faults of a trial. Ending them only needs the trial's stored record, so another process can
 * do it after a crash.
 */
export class TrialDisks {
  constructor(
    private readonly stepRunner: TrialStage,
    private readonly trial: Trial,
    private readonly planReplace: PlanReplace,
  ) {}

  /**
   * Injects a disk fault on the nodes: runs its guards, adds the nodes to the trial's record, applies the fault, and
   * records it in the timeline. `fault.is` is `bad` (slow, full or failing until healed), `wipe` (the data is erased)
   * or `power` (a power failure).
   * @param force whether a wipe may erase the user's data
   * @throws LabError
   */
  async inject(nodes: readonly string[], fault: DiskFault, force: boolean): Promise<void> {
    const { stepRunner, trial } = this;
    const steps = await buildDiskFaultSteps(trial.deps, trial.name, { nodes, fault, force });
    // The guards are the steps of the kind `procedure`. They run first, so that a refusal leaves nothing in the record.
    const guards = steps.filter(({ kind }) => kind === 'procedure');
    await stepRunner.runSteps(guards);
    // Any disk fault can make a server exit, so record the nodes as broken.
    for (const node of nodes) await trial.faults.prepareNodeFault(node);
    const { disks: badDiskNodes = [], wiped: wipedNodes = [] } = trial.record;
    if (fault.is === 'bad') await trial.updateRecord({ disks: [...badDiskNodes, ...nodes] });
    if (fault.is === 'wipe') await trial.updateRecord({ wiped: [...wipedNodes, ...nodes] });
    const startedAt = Date.now();
    const faultSteps = steps.filter((step) => !guards.includes(step));
    // With `whole`, a cancellation does not interrupt the steps.
    await stepRunner.runSteps(faultSteps, { whole: true });
    for (const node of nodes)
      trial.timeline.recordNodeAction(
        node,
        fault.is === 'power' ? 'kill' : fault.is,
        formatDiskFaultTitle(fault, node),
        startedAt,
      );
  }

  /** Ends the persistent disk faults (slow, full, errors). @throws LabError */
  async heal(): Promise<void> {
    const { stepRunner, trial } = this;
    const { disks: badDiskNodes = [] } = trial.record;
    if (badDiskNodes.length === 0) return;
    const startedAt = Date.now();
    await stepRunner.runStep('disks', `Heal the disk of ${formatList([...new Set(badDiskNodes)])}`, () =>
      healDisks(trial.deps, trial.name, badDiskNodes),
    );
    for (const node of badDiskNodes) trial.timeline.recordDiskFaultEnd(node, 'bad', startedAt);
    await trial.updateRecord({ disks: [] });
  }

  /** Replaces the nodes whose data was wiped. @throws LabError */
  async replaceWiped(): Promise<void> {
    const { stepRunner, trial } = this;
    for (const node of new Set(trial.record.wiped)) {
      const startedAt = Date.now();
      // A replacement can consist of several plans. `planNext` returns the next plan, and `onNodesRunning` tells a plan
      // that its new containers exist.
      let plan: RunPlan | undefined = await this.planReplace(node);
      for (; plan !== undefined; plan = await plan.planNext?.()) {
        await stepRunner.runSteps(plan.steps, { whole: true });
        await plan.onNodesRunning?.();
      }
      await trial.trackReplacedContainers();
      trial.timeline.recordDiskFaultEnd(node, 'wipe', startedAt);
      await trial.updateRecord({ wiped: trial.record.wiped?.filter((wipedNode) => wipedNode !== node) ?? [] });
    }
  }
}
