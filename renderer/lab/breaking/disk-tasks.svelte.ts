import { diskFaultsKey, type DiskFault } from '../../../shared/model/disk.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { usesVirtualMachines, type Parameter } from '../../../shared/model/request.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { labWords } from '../words.ts';
import { describeFault } from './fault-forecast.ts';

const words = labWords.break.disk;

/**
 * The disk faults that the Break menu offers. They are of three kinds (`is`): `power` kills the node and loses what was
 * not synced, `wipe` erases its data, and `bad` makes the disk slow, full or failing.
 */
export type DiskFaultChoice = keyof typeof faultByChoice;

const faultByChoice = {
  power: { is: 'power' },
  slow: { is: 'bad', slowMs: 300 },
  stall: { is: 'bad', slowMs: 3000 },
  full: { is: 'bad', full: true },
  errors: { is: 'bad', errors: true },
  wipe: { is: 'wipe' },
} as const satisfies Readonly<Record<string, DiskFault>>;

/**
 * Lists the disk faults that the Break menu can offer for a node, and injects one after confirmation. The recipe's
 * `disk` says which are supported:
 * - Missing: none.
 * - `can be wiped`: only `wipe`.
 * - `can fail`: all. But apart from `wipe`, they need a lab that was deployed with the setting `diskFaults`.
 */
export class DiskTasks {
  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
  ) {}

  /** Returns the setting that a fault needs, if the lab was deployed without it. Otherwise returns null. Reactive. */
  findMissingSetting(choice: DiskFaultChoice): Pick<Parameter, 'key' | 'title'> | null {
    if (choice === 'wipe' || this.lab.liveView?.request.settings[diskFaultsKey] === true) return null;
    return (
      this.lab.recipe?.parameters.find(({ key }) => key === diskFaultsKey) ?? {
        key: diskFaultsKey,
        title: diskFaultsKey,
      }
    );
  }

  /** Lists the disk faults that apply to this node at present, including those that lack their setting. Reactive. */
  listFaults({ request, runId }: LabView, { state, auxiliary }: NodeView): readonly DiskFaultChoice[] {
    const diskFaultSupport = this.lab.recipe?.disk;
    const isRunningMember = state === 'running' && auxiliary === undefined;
    const hasActiveRun = runId !== null;
    if (diskFaultSupport === undefined || !isRunningMember || hasActiveRun) return [];
    if (diskFaultSupport === 'can be wiped') return ['wipe'];
    // Labs of virtual machines get no separate `power` fault, because killing a machine already has that effect.
    return (Object.keys(faultByChoice) as DiskFaultChoice[]).filter(
      (choice) => choice !== 'power' || !usesVirtualMachines(request),
    );
  }

  /** Asks for confirmation, then starts the run that injects the fault. A `bad` disk stays bad until it is healed. */
  async confirmAndInject(node: string, choice: DiskFaultChoice): Promise<void> {
    const { liveView: view, name: lab } = this.lab;
    if (view === null) return;
    const fault = faultByChoice[choice];
    const isConfirmed = await this.shell.questions.confirm({
      title: labWords.break.question(words.actionsOnNode[choice](node)),
      lead: fault.is === 'bad' ? `${words.durationNote}.` : describeFault(view, { kind: fault.is, nodes: [node] }),
      affectedObjects: [[labWords.break.howLabel, words.explanations[choice]]],
      cancelTitle: labWords.break.cancel,
      confirmTitle: words.actionsOnNode[choice](node),
      isDangerous: true,
    });
    if (!isConfirmed) return;
    this.lab.pastViews.returnToLive();
    const started = await this.shell.awaitOrShowError(
      this.lab.client.call('disk.break', { lab, nodes: [node], fault }),
    );
    if (started !== undefined) this.shell.followRun(lab, started.runId, 'action');
  }
}
