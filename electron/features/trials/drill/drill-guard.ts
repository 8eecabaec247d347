import { hasVotes } from '../../../../shared/model/database.ts';
import type { DrillAsked } from '../../../../shared/model/drill.ts';
import { shellLine } from '../../../../shared/text/shell-line.ts';
import { canWrite } from '../../../../shared/verdict/can-write.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { quoted } from '../../../../shared/verdict/remedy.ts';
import { acceptLosses } from '../../../core/recipes/guard/accept.ts';
import type { Change } from '../../../core/recipes/guard/changes.ts';
import { guard } from '../../../core/recipes/guard/guard.ts';
import { besidesTestRows, digestIfReadable } from '../../../core/recipes/guard/own-data.ts';
import { hasForce } from '../../../core/recipes/losses.ts';
import type { ClientSpec, DrillRequest, Recipe } from '../../../core/recipes/recipe.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Operator } from '../../../core/steps/step.ts';

/**
 * Keeps the user's data through a drill: checks the copies before the fault, and again before the old primary is made
 * to follow.
 */
export class DrillGuard {
  readonly #heir: string | null;
  readonly #changes: readonly Change[];
  /** The digest of the user's data on the primary, which the heir had before the fault. Null if that is not known. */
  digest: string | null = null;

  constructor(
    private readonly recipe: Recipe,
    private readonly canary: ClientSpec,
    private readonly drill: DrillRequest,
    private readonly asked: DrillAsked,
  ) {
    this.#heir = canary.heir?.(drill) ?? null;
    this.#changes = changesOf(canary, drill, this.#heir);
  }

  /** False unless the target is a primary. */
  get isNeeded(): boolean {
    return this.#changes.length > 0;
  }

  /** @returns the result in words @throws LabError 'input/invalid' */
  async beforeFault(operator: Operator): Promise<string> {
    const { recipe, canary, drill, asked } = this;
    const digest = this.#heir === null ? undefined : canary.byHand?.digest;
    const before = digest === undefined ? null : await digestIfReadable(digest, operator, drill.target);
    const command = [
      'quorate',
      'drill',
      drill.request.name,
      '--fault',
      asked.fault,
      '--target',
      asked.target,
      ...(asked.restore ? ['--restore'] : []),
      '--force',
    ];
    const consent = { force: asked.force === true, howToForce: `\`${shellLine(command)}\` in a shell` };
    let lost = await guard(operator, { changes: this.#changes, copies: recipe.copies?.(drill), consent });
    if (asked.restore && this.#heir !== null && canary.byHand !== undefined && digest === undefined) {
      const what = `${drill.target} would come back as a primary, and the recipe cannot tell which writes it gets before it follows (\`canary.digest\`)`;
      lost ??= acceptLosses([{ what, instead: 'Run the drill without the repair.' }], consent, null);
    }
    this.digest = before;
    return lost ?? 'No write is at risk.';
  }

  /**
   * The old primary can have got writes of the user that its heir lacks, also while it was disconnected.
   * @param look returns a view in which its server responds
   * @param isLast nothing checks it again, so it refuses writes from now on, unless the check fails
   * @returns the result in words
   * @throws LabError 'input/invalid'
   */
  async beforeRejoin(operator: Operator, look: () => Promise<LabView>, isLast: boolean): Promise<string> {
    const { recipe, canary, drill, asked } = this;
    const { byHand } = canary;
    const keeper = this.#heir;
    const unchecked = 'Not compared.';
    if (keeper === null || byHand === undefined) return unchecked;
    const view = await look();
    const wasPrimary = drill.view.databases.some(
      (one) => one.id === canary.database && tallyOf(one).leader === drill.target,
    );
    const { hold = [], release = [] } = (isLast && wasPrimary ? byHand.holdWrites?.(drill.target) : undefined) ?? {};
    for (const command of hold) await operator.run(command);
    if (asked.force === true) return unchecked;
    const database = view.databases.find(({ id }) => id === canary.database);
    const all = recipe.copies?.({ ...drill, view });
    if (database === undefined || all === undefined) return unchecked;
    const follow = byHand.follow(drill.target, keeper, true);
    const canForce = recipe.info.actions.some((one) => one.id === follow.action && hasForce(one));
    const settings = { ...follow.settings, ...(canForce ? { force: true } : {}) };
    await guard(operator, {
      changes: [{ does: 'replace', database, source: drill.target, keeper }],
      copies:
        byHand.digest === undefined
          ? all
          : besidesTestRows(all, byHand.digest, this.digest, byHand.holdWrites !== undefined),
      consent: { force: false, howToForce: quoted(view.name, { do: 'action', ...follow, settings }) },
      instead: `${drill.target} ${isLast ? 'is back in its old role, so the lab is split' : 'stays disconnected'}. Save what you need from it.`,
    }).catch(async (error: unknown) => {
      for (const command of release) await operator.run(command);
      throw error;
    });
    return 'Nothing but rows of the drill.';
  }
}

function changesOf(canary: ClientSpec, { view, target, fault }: DrillRequest, heir: string | null): readonly Change[] {
  const isReplaced = heir !== null || canWrite(view, [target]).can;
  return view.databases
    .filter((database) => !hasVotes(database) && tallyOf(database).leader === target)
    .flatMap((database): readonly Change[] => {
      const isManaged = database.promotedBy !== undefined;
      // A manager moves all databases of a node together.
      if (fault === 'process' && database.id !== canary.database && !isManaged) return [];
      const returnsAsItWas = !isReplaced || (fault === 'process' && heir === null);
      return [
        ...(isManaged ? [{ does: 'promote', database } as const] : []),
        ...(heir === null ? [] : [{ does: 'promote', database, heir } as const]),
        ...(fault === 'kill' || fault === 'process'
          ? [{ does: 'crash', database, node: target, returnsAsItWas } as const]
          : []),
      ];
    });
}
