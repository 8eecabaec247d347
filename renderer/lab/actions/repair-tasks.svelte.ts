import { untrack } from 'svelte';
import { costOf, promotionsBeyondCut } from '../../../shared/incident/cost.ts';
import { commandOf, type Remedy } from '../../../shared/verdict/remedy.ts';
import { repairsOf } from '../../../shared/verdict/repairs.ts';
import { stripRepairs } from '../../../shared/verdict/strip-repairs.ts';
import type { Verdict } from '../../../shared/verdict/judged.ts';
import type { WantedRemedy } from '../../lib/wanted-remedy.svelte.ts';
import { remedyTitle, runsAtOnce } from '../../lib/remedy-title.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { NodeTasks } from '../breaking/node-tasks.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import type { ActionTasks } from './action-tasks.svelte.ts';
import type { Repair } from './repair.ts';
import { Remedies } from '../../lib/remedies.ts';

interface Parts {
  readonly tasks: NodeTasks;
  readonly actions: ActionTasks;
  typeInto(node: string, command: string): void;
}

/** What repairs the lab of a screen, and the questions and dialogs of remedies. */
export class RepairTasks {
  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
    private readonly parts: Parts,
  ) {}

  /** The one that loses least first. None while a run or a snapshot changes the lab. Reactive. */
  get all(): readonly Repair[] {
    const { live, recipe, name } = this.lab;
    if (live === null || live.runId !== null || this.shell.stores.savingOf(name) !== undefined) return [];
    return repairsOf(live, recipe?.actions ?? []).map((remedy) => this.of(remedy));
  }

  /** What the incident card offers: the same, or for a lab that is only too small, another node. Reactive. */
  offered(verdict: Verdict): readonly Repair[] {
    const { live, recipe, name } = this.lab;
    if (live === null || live.runId !== null || this.shell.stores.savingOf(name) !== undefined) return [];
    // The headline can be green although a warning has a repair.
    if (verdict.mark === 'ok') return this.all;
    const repairs = stripRepairs(live, verdict, recipe).map((remedy) => this.of(remedy));
    const promotions = repairs.length === 0 ? [] : promotionsBeyondCut(live, recipe?.actions ?? []);
    const isFurther = ({ id, cost }: Repair) => cost !== null && !repairs.some((one) => one.id === id);
    return [...repairs, ...promotions.map((remedy) => this.of(remedy)).filter(isFurther)];
  }

  /**
   * What brings back an old primary that is away. Null for any other node, and while the lab is being changed.
   * Reactive.
   */
  bringBack(node: string): Repair | null {
    return this.all.find(({ remedy }) => remedy.do === 'action' && remedy.node === node && 'backAs' in remedy) ?? null;
  }

  of(remedy: Remedy): Repair {
    const { name, recipe, live } = this.lab;
    return {
      id: commandOf(name, remedy),
      title: remedyTitle(remedy, recipe?.actions ?? []),
      remedy,
      cost: live === null ? null : costOf(live, remedy, recipe?.actions ?? []),
      run: () => {
        this.lab.past.live();
        return new Remedies(this.shell).apply(name, remedy);
      },
    };
  }

  /** Applies the remedies that were chosen on any screen. For an effect. */
  readonly watch = (): void => {
    if (this.lab.live === null || this.lab.recipe === undefined) return;
    const wanted = this.shell.remedyHandover.take(this.lab.name);
    if (wanted !== null) untrack(() => void this.#ask(wanted));
  };

  async #ask({ remedy, refusal }: WantedRemedy): Promise<void> {
    const { tasks, actions } = this.parts;
    if (remedy.do === 'action') {
      const action = this.lab.recipe?.actions.find(({ id }) => id === remedy.action);
      if (action === undefined) return;
      if (runsAtOnce(remedy, [action])) await this.shell.attempt(actions.start(action, remedy.node ?? null, {}));
      else actions.ask(action, remedy.node ?? null, remedy.settings, refusal);
    } else if (remedy.do === 'type') this.#type(remedy.command, remedy.node);
    else if (remedy.do === 'add-member') await tasks.askToAddMember();
    else if (remedy.do === 'remove-member') await tasks.removeMember(remedy.node, remedy.force);
    else if (remedy.do === 'replace-member') await tasks.replaceMember(remedy.node, remedy.force);
    else if ('nodes' in remedy) for (const node of remedy.nodes) await tasks.act(node, remedy.do);
  }

  #type(command: string, on: string | undefined): void {
    const members = this.lab.live?.nodes.filter((one) => one.auxiliary === undefined && one.outside !== true) ?? [];
    const node = on ?? members.find(({ answers, cut }) => answers.answers && !cut)?.name ?? members[0]?.name;
    if (node !== undefined) this.parts.typeInto(node, command);
  }
}
