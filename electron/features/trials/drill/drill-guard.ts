import { hasElections } from '../../../../shared/model/replication.ts';
import type { DrillParameters } from '../../../../shared/model/drill.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { canWrite } from '../../../../shared/verdict/can-write.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { requireConsentForLosses } from '../../../core/recipes/guard/accept.ts';
import type { GuardedChange } from '../../../core/recipes/guard/changes.ts';
import { runGuard } from '../../../core/recipes/guard/guard.ts';
import { describeUnheldWrites, ignoringTestRows, tryReadDigest } from '../../../core/recipes/guard/test-rows.ts';
import { hasForceParameter, type LossConsent } from '../../../core/recipes/losses.ts';
import type { CanarySpec, DrillRequest, ManualFailover, Recipe } from '../../../core/recipes/recipe.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Operator } from '../../../core/steps/step.ts';

/** The commands that make an old primary read-only, and those that undo this. */
export type WriteBlockCommands = ReturnType<NonNullable<ManualFailover['buildWriteBlockCommands']>>;

/**
 * Protects the user's data during a drill whose target is a primary. It refuses a step that would lose writes, unless
 * the user forces it.
 * 1. {@link checkBeforeFault}: the standby that takes over must have all of the user's writes.
 * 2. {@link checkBeforeRejoin}: if the drill has promoted a standby itself (a manual failover), its repair makes the
 *    old primary follow that node. This erases whatever only the old primary has, which must be nothing but the drill's
 *    own test rows. Digests tell the two apart, since they leave out the test rows.
 */
export class DrillGuard {
  /** The node that the drill promotes. Null if the drill promotes none itself. */
  readonly #promotionCandidate: string | null;
  readonly #changes: readonly GuardedChange[];
  /**
   * The digest of the primary before the fault. If it is unchanged at the rejoin, the primary has got only test rows
   * since. Null if unknown.
   */
  digestBeforeFault: string | null = null;

  constructor(
    private readonly recipe: Recipe,
    private readonly canary: CanarySpec,
    private readonly drill: DrillRequest,
    private readonly parameters: DrillParameters,
  ) {
    this.#promotionCandidate = canary.chooseCandidate?.(drill) ?? null;
    this.#changes = listPlannedChanges(canary, drill, this.#promotionCandidate);
  }

  /** Whether anything has to be checked. False unless the drill's target is a primary. */
  get isNeeded(): boolean {
    return this.#changes.length > 0;
  }

  /**
   * Checks that the fault and the following promotion lose none of the user's writes.
   * @returns the result as text for the step
   * @throws LabError 'input/invalid' if they would, and the drill is not forced
   */
  async checkBeforeFault(operator: Operator): Promise<string> {
    const { recipe, canary, drill, parameters } = this;
    const digester = this.#promotionCandidate === null ? undefined : canary.manualFailover?.digester;
    const digestBeforeFault = digester === undefined ? null : await tryReadDigest(digester, operator, drill.target);
    const consent = this.#buildFaultConsent();
    // Describes what a forced drill will lose. Without `force`, a loss throws instead.
    let acceptedLoss = await runGuard(operator, {
      changes: this.#changes,
      comparer: recipe.createComparer?.(drill),
      consent,
    });
    const willRejoinAfterPromotion =
      parameters.restore && this.#promotionCandidate !== null && canary.manualFailover !== undefined;
    // Without digests, the check before the rejoin could not tell the user's writes from the test rows, and without a
    // write block it would prove nothing. That counts as a possible loss too, and needs consent now, unless the user
    // has already accepted one.
    const canBlockWrites = canary.manualFailover?.buildWriteBlockCommands !== undefined;
    if (willRejoinAfterPromotion && (digester === undefined || !canBlockWrites)) {
      const description =
        digester === undefined
          ? `${drill.target} would come back as a primary, and the recipe cannot tell which writes it gets before it follows (\`canary.digest\`)`
          : describeUnheldWrites(drill.target);
      acceptedLoss ??= requireConsentForLosses(
        [{ description, advice: 'Run the drill without the repair.' }],
        consent,
        /* overridingAdvice */ null,
      );
    }
    this.digestBeforeFault = digestBeforeFault;
    return acceptedLoss ?? 'No write is at risk.';
  }

  /**
   * Checks that making the old primary follow erases none of the user's data. It may have received writes that the
   * promoted node is missing, even while it was disconnected. The node must still be disconnected.
   * @param waitForView returns a view in which the old primary's server responds
   * @param writeBlock makes the old primary read-only first, even in a forced drill, because clients will reach it
   *   again. That is undone if the check fails
   * @returns the result as text for the step
   * @throws LabError 'input/invalid'
   */
  async checkBeforeRejoin(
    operator: Operator,
    waitForView: () => Promise<LabView>,
    writeBlock: WriteBlockCommands | null,
  ): Promise<string> {
    const { recipe, canary, drill, parameters } = this;
    const { manualFailover } = canary;
    const promotedNode = this.#promotionCandidate;
    const notComparedText = 'Not compared.';
    if (promotedNode === null || manualFailover === undefined) return notComparedText;
    const view = await waitForView();
    const { block: blockCommands = [], unblock: unblockCommands = [] } = writeBlock ?? {};
    for (const command of blockCommands) await operator.run(command);
    if (parameters.force === true) return notComparedText;
    const database = view.databases.find(({ id }) => id === canary.database);
    const comparer = recipe.createComparer?.({ ...drill, view });
    if (database === undefined || comparer === undefined) return notComparedText;
    const consent = this.#buildRejoinConsent(view.name, manualFailover, promotedNode);
    const canBlockWrites = manualFailover.buildWriteBlockCommands !== undefined;
    await runGuard(operator, {
      changes: [{ kind: 'replace', database, source: drill.target, survivor: promotedNode }],
      comparer:
        manualFailover.digester === undefined
          ? comparer
          : ignoringTestRows(comparer, manualFailover.digester, this.digestBeforeFault, canBlockWrites),
      consent,
      advice: `${drill.target} stays disconnected. Save what you need from it.`,
    }).catch(async (error: unknown) => {
      for (const command of unblockCommands) await operator.run(command);
      throw error;
    });
    return "Only the drill's own rows.";
  }

  /** Returns whether the drill is forced, and the command that a refusal suggests: the same drill with `--force`. */
  #buildFaultConsent(): LossConsent {
    const { drill, parameters } = this;
    const forcedDrillArgv = [
      'quorate',
      'drill',
      drill.request.name,
      '--fault',
      parameters.fault,
      '--target',
      parameters.target,
      ...(parameters.restore ? ['--restore'] : []),
      '--force',
    ];
    return {
      force: parameters.force === true,
      howToForce: `\`${formatShellLine(forcedDrillArgv)}\` in a shell`,
    };
  }

  /**
   * Returns the consent for the rejoin, which is only checked if the drill is not forced. The failover has happened by
   * then, so a refusal does not suggest repeating the drill, but the recipe's action that makes the old primary follow.
   */
  #buildRejoinConsent(lab: string, manualFailover: ManualFailover, promotedNode: string): LossConsent {
    const { recipe, drill } = this;
    // The action must suit a node that is still a primary itself (`acceptsWrites`).
    const followAction = manualFailover.chooseFollowAction(drill.target, promotedNode, /* acceptsWrites */ true);
    const canForce = recipe.info.actions.some((one) => one.id === followAction.action && hasForceParameter(one));
    const settings = { ...followAction.settings, ...(canForce ? { force: true } : {}) };
    return { force: false, howToForce: quoteRemedy(lab, { do: 'action', ...followAction, settings }) };
  }
}

/**
 * Lists the promotions and crashes that the fault will cause. Only databases without elections, whose primary is the
 * target, are considered.
 */
function listPlannedChanges(
  canary: CanarySpec,
  { view, target, fault }: DrillRequest,
  candidate: string | null,
): readonly GuardedChange[] {
  // Another node takes over if the drill promotes one, or if writes would go on without the target anyway.
  const hasSuccessor = candidate !== null || canWrite(view, /* lost */ [target]).canWrite;
  return view.databases
    .filter((database) => !hasElections(database) && getTally(database).leader === target)
    .flatMap((database): readonly GuardedChange[] => {
      const hasFailoverManager = database.promotedBy !== undefined;
      // The fault `process` kills only the server of the canary's database. Another database is only affected if a
      // failover manager moves them all together.
      if (fault === 'process' && database.id !== canary.database && !hasFailoverManager) return [];
      // The target comes back as the primary if no other node takes its place. That is also assumed if only its server
      // is killed and the drill promotes nobody, since the server may restart before any failover.
      const restartsInOldRole = !hasSuccessor || (fault === 'process' && candidate === null);
      return [
        // A failover manager may promote any standby, so this change names no candidate. The next is the drill's own.
        ...(hasFailoverManager ? [{ kind: 'promote', database } as const] : []),
        ...(candidate === null ? [] : [{ kind: 'promote', database, candidate } as const]),
        ...(fault === 'kill' || fault === 'process'
          ? [{ kind: 'crash', database, node: target, restartsInOldRole } as const]
          : []),
      ];
    });
}
