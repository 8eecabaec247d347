import { healLinks } from '../../../electron/links/change-links.ts';
import { chooseNodes } from '../../../electron/trials/proof/choose-nodes.ts';
import { headlineOf, steadyView } from '../../../electron/trials/checks/prediction.ts';
import type { Kill } from '../../../electron/trials/proof/kill.ts';
import { proofLimit, type TrialResult } from '../../../shared/model/proof.ts';
import type { OpenLab } from '../../engine/recipe-suite-lab.ts';
import { whenHealthy, writable } from '../changed-lab.ts';
import type { Change, ChangedLab } from './change.ts';
import { withKill } from '../writing.ts';

/** A node by its role before the changes: the leader, the two followers, and the node through which clients connect. */
export const roles = ['leader', 'first', 'second', 'entry'] as const;
export type Role = (typeof roles)[number];

export interface HuntOptions {
  readonly kill: readonly Role[];
  /** Also kills nodes that the headline says cannot be lost. That finds one that is too careful, and takes longest. */
  readonly careful: boolean;
  /** Milliseconds for which the headline must be the same after a change. Quorate has that long to notice it. */
  readonly notice: number;
  /** See `proofLimit`. */
  readonly limit: number;
}

export const usualOptions: HuntOptions = { kill: roles, careful: true, notice: 8000, limit: proofLimit.usual };

/** A trial, with the warnings that the changed lab had. */
export interface HuntTrial extends TrialResult {
  readonly role: Role;
  readonly warnings: readonly string[];
}

const signal = new AbortController().signal;

/** One lab that is changed and proved again and again. It must have a snapshot `healthy`. */
export class HuntedLab {
  #isChanged = false;

  constructor(
    private readonly open: OpenLab,
    private readonly database: string,
    private readonly options: HuntOptions,
  ) {}

  /**
   * A trial for each role. A restore forgets what is only in memory, so the changes are applied before each kill.
   * @returns null if the second change of a pair is not possible after the first
   */
  async prove(changes: readonly Change[], onTrial: (trial: HuntTrial) => void): Promise<readonly HuntTrial[] | null> {
    const { open, options } = this;
    const trials: HuntTrial[] = [];
    let changed: ChangedLab | null = null;
    const hasEntry = (await writable(open)).view.nodes.some(({ entry }) => entry === true);
    for (const role of options.kill.filter((one) => one !== 'entry' || hasEntry)) {
      changed ??= await this.#apply(changes);
      if (changed === null) return null;
      const view = await steadyView(open, open.name, { signal, steady: options.notice });
      const lab = { ...(await writable(open)), view };
      const [first, second] = changed.followers;
      const entry = view.nodes.find((one) => one.entry === true)?.name ?? '';
      const asked = [{ leader: changed.leader, first, second, entry }[role]];
      const [node] = chooseNodes(view, lab.canary.database, { asked, troubled: [] }).nodes;
      if (node === undefined) continue;
      const { result, isKilled } = await withKill(open, lab, node, async (kill, strike) => ({
        result: await this.#run(kill, strike),
        isKilled: kill.isKilled,
      }));
      if (isKilled) changed = null;
      if (result === null) continue;
      const done = { ...result, role, warnings: view.warnings.map(({ code }) => code) };
      trials.push(done);
      onTrial(done);
      if (result.happened === 'no-first-write') break;
    }
    return trials;
  }

  /** Leaves the node dead and the rows where they are, since a restore follows. */
  async #run(kill: Kill, strike: () => Promise<void>): Promise<TrialResult | null> {
    const progress = { signal, note: () => undefined };
    if (!(await kill.prepare(progress))) return kill.result;
    if (!this.options.careful && !headlineOf(kill.before).expendable.includes(kill.node)) return null;
    await strike();
    return kill.watch(progress, this.options.limit);
  }

  async #apply(changes: readonly Change[]): Promise<ChangedLab | null> {
    const { open } = this;
    await healLinks(open, open.name);
    if (this.#isChanged) await open.done(open.runs.restoreSnapshot(open.name, 'healthy'));
    this.#isChanged = true;
    const lab = await whenHealthy(open, this.database);
    for (const [at, change] of changes.entries()) {
      try {
        await change.apply(lab);
      } catch (error) {
        if (at === 0) throw error;
        console.info(`"${change.title}" is not possible now: ${String(error)}`);
        return null;
      }
    }
    return lab;
  }
}
