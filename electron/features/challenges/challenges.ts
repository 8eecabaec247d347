import { LabError, toWireError } from '../../../shared/errors.ts';
import {
  hintKinds,
  type ChallengeInput,
  type RecipeChallengeCounts,
  type ChallengeView,
} from '../../../shared/model/challenge.ts';
import type { StoredIncident } from '../../../shared/model/incident.ts';
import type { StartedDeploy } from '../../../shared/rpc/calls/lab-calls.ts';
import type { Engines } from '../../engines/engine.ts';
import { isOfEarlierLab, readLabId } from '../../engines/lab-id.ts';
import { thisProcess } from '../../lib/process-liveness.ts';
import type { RecipeStore } from '../../core/recipe-folders/recipe-store.ts';
import { getLabRecipe } from '../../core/recipes/catalogue.ts';
import { readRequest } from '../../core/requests/request.ts';
import type { CommandHistory } from '../../core/runs/history/history.ts';
import type { ResultLines } from '../../lib/state/result-lines.ts';
import { redactCommand } from '../terminals/command-event.ts';
import { readCommandsTypedSince } from '../terminals/shell-history.ts';
import { createRecipeTestBackend } from '../trials/scripted/create-backend.ts';
import { waitForRunSteps, type RecipeTestBackend } from '../trials/scripted/backend.ts';
import { getLabSizeAndSettings } from '../trials/scripted/lab-shape.ts';
import { TestedLab } from '../trials/scripted/tested-lab.ts';
import type { Results } from '../trials/results.ts';
import { checkChallengeGoals, buildChallengeGoals } from './check.ts';
import { createNoEffectError, wasEffectSeen } from './effect.ts';
import { LossTests } from './loss-tests.ts';
import { chooseNextChallenge, countChallenges, type RecipeChallenges } from './progress.ts';
import { chooseChallenge, getTaskKey, listChallengeTasks, type ChallengeTask } from './choose.ts';
import { refreshRepairHints, awaitWarningHints } from './later-hints.ts';
import { addTypedCommands, bindToChallenge, type ChallengeRecord } from './record.ts';
import { stageChallenge } from './stage.ts';
import { ChallengeStore, createChallengeNotReadyError } from './store.ts';
import { findChallengeRecipe, type ChallengeRecipe } from './challenge-recipe.ts';
import { needsConcealment, isChallengeStarting, buildChallengeResult, buildChallengeView } from './view.ts';

/**
 * What the challenge service needs. Users get concealed views of a lab with a running challenge, but the RPC `client`
 * here must show labs as they are, so that the service can judge them.
 */
export interface ChallengeDependencies extends Pick<RecipeTestBackend, 'client' | 'openTrials'> {
  readonly engine: Engines;
  readonly recipes: RecipeStore;
  readonly records: ResultLines<ChallengeRecord>;
  readonly results: Results;
  readonly history: Pick<CommandHistory, 'read'>;
  /**
   * Calls {@link Challenges.waitForWarning} in a background process, so that the wait continues if this process exits.
   */
  readonly waitForWarningInBackground: (lab: string) => Promise<void>;
  /** Calls {@link Challenges.guardLossTest} in a background process, which outlives this one if it is killed. */
  readonly guardLossTestInBackground: (lab: string) => Promise<void>;
  /** Called when the set-up of a challenge begins. The function that it returns is called when the set-up has ended. */
  readonly onSetUp?: (lab: string) => () => void;
}

/**
 * The service for challenges: labs with a hidden trouble that a learner has to find and repair. A challenge's record is
 * in a file, so any process can continue it. Its state goes from `deploying` through `staging` to `running`, and ends
 * as `solved`, `given-up` or `failed`.
 * A *task* is the list of one or two troubles that make up a challenge. The record's `setUp` describes the task that
 * was staged, with its hints.
 * Most hints come from Quorate's warning about the trouble, which the learner does not see, and which can take half a
 * minute to appear. So a challenge can be `running` while its warning is still pending. `setUp.noticeBy` is then the
 * deadline for the warning, and the methods that need the warning first call {@link waitForWarning}.
 * That warning is also the evidence that the trouble has had an effect. Without it, a challenge fails.
 */
export class Challenges {
  readonly #closing = new AbortController();
  readonly #pendingSetUps = new Set<Promise<void>>();
  readonly #store: ChallengeStore;
  readonly #lossTests: LossTests;

  constructor(private readonly dependencies: ChallengeDependencies) {
    this.#store = new ChallengeStore(dependencies.records);
    this.#lossTests = new LossTests(this.#store, dependencies);
  }

  list(): readonly RecipeChallengeCounts[] {
    return this.#listRecipeChallenges().map(countChallenges);
  }

  /** Returns a lab's challenge, or null if it has none. */
  find(lab: string): ChallengeView | null {
    const record = this.#store.find(lab);
    return record === undefined ? null : this.#buildView(record);
  }

  /** Whether a lab's status is currently hidden from the learner. */
  isConcealed(lab: string): boolean {
    const record = this.#store.find(lab);
    return record !== undefined && needsConcealment(record);
  }

  /**
   * Whether an incident must not be stored, because it would reveal the trouble of a challenge: one that is running, or
   * one that was left unsolved and can be tried again. An incident ends only after its lab has been destroyed.
   */
  isIncidentConcealed({ lab, at, until }: Pick<StoredIncident, 'lab' | 'at' | 'until'>): boolean {
    const overlapsLeftChallenge = this.dependencies.results.figuresByKind.challenge
      .list()
      .some((one) => one.lab === lab && one.outcome === 'left' && at <= one.until && one.at <= until);
    return overlapsLeftChallenge || this.isConcealed(lab);
  }

  /** See {@link ChallengeStore.onChange}. */
  onChange(listener: () => void): () => void {
    return this.#store.onChange(listener);
  }

  /** Chooses a challenge, and the lab that it needs. @throws LabError 'input/*' */
  #choose({ level: requestedLevel, seed: requestedSeed, ...deployInput }: ChallengeInput) {
    const { recipes } = this.dependencies;
    const { recipe, recipeVersion } = readRequest(deployInput, { recipes, takenNames: [] });
    const labRecipe = getLabRecipe(recipes, { recipe, recipeVersion });
    const challengeRecipe = findChallengeRecipe(recipes, labRecipe);
    const { level, seed, tasks } = chooseChallenge(
      recipe,
      challengeRecipe?.troubles ?? [],
      { level: requestedLevel, seed: requestedSeed },
      this.#listSolvedTaskKeys(recipe),
      labRecipe.info.privileges,
    );
    // `challengeRecipe` is null if the recipe has no test client, without which a repair cannot be judged.
    if (challengeRecipe === null) throw new LabError('internal', `${recipe} has challenges, but no client.`);
    // The first task is the chosen one, and the others are fallbacks. All their troubles need the same lab.
    const [chosenTask] = tasks;
    const [firstTrouble] = chosenTask;
    const { nodes, settings } = firstTrouble;
    const request = { ...deployInput, ...getLabSizeAndSettings(challengeRecipe.recipeUnderTest, nodes, settings) };
    return { recipe, recipeVersion, challengeRecipe, level, seed, tasks, request };
  }

  /**
   * Starts a challenge: begins the deploy, and stages the trouble in the background afterwards.
   * @throws LabError 'input/*' | 'engine/*' before anything is created
   */
  async start(input: ChallengeInput): Promise<StartedDeploy> {
    const { client, records, results } = this.dependencies;
    const { recipe, recipeVersion, challengeRecipe, level, seed, tasks, request } = this.#choose(input);
    const startedDeploy = await client.call('lab.deploy', request);
    const { lab, labId } = startedDeploy;
    await records.add({
      lab,
      labId,
      recipe,
      recipeVersion,
      on: input.on,
      level,
      seed,
      at: Date.now(),
      process: thisProcess(),
      state: 'deploying',
      error: null,
      setUp: null,
      endedAt: null,
      goals: [],
      checks: 0,
      checkedAt: null,
      hints: 0,
      typed: [],
    });
    const endSetUp = this.dependencies.onSetUp?.(lab);
    const pendingSetUp = this.#stageAfterDeploy(challengeRecipe, startedDeploy, tasks)
      .catch((error: unknown) => results.reportStoreFailure(error))
      .finally(() => {
        this.#pendingSetUps.delete(pendingSetUp);
        endSetUp?.();
      });
    this.#pendingSetUps.add(pendingSetUp);
    return startedDeploy;
  }

  /**
   * Replaces the lab with a new one that has the same challenge.
   * @throws LabError 'input/*' | 'engine/*' | 'lab/busy'
   */
  async restart(lab: string, signal: AbortSignal): Promise<StartedDeploy> {
    const record = this.#store.require(lab);
    const { client, engine } = bindToChallenge(this.dependencies, record);
    if (isChallengeStarting(record)) throw createChallengeNotReadyError(record);
    const { recipe, recipeVersion, on, level, seed } = record;
    const request = { recipe, ...(recipeVersion && { recipeVersion }), ...(on && { on }) };
    // Throws if the new lab could not be deployed, before the old one is destroyed.
    await client.call('lab.check', { ...this.#choose({ ...request, name: lab, level, seed }).request, replace: true });
    // Snapshots would keep the new lab from getting the same name.
    if ((await client.call('snapshot.list', { lab })).length > 0)
      throw new LabError('input/invalid', `${lab} has snapshots, so nothing was destroyed.`, {
        field: 'lab',
        fix: `Restore one instead, or remove them first: \`quorate snapshot list ${lab}\``,
      });
    const labResources = await engine.list(lab);
    if (labResources.nodes.length + labResources.networks.length > 0) {
      await this.storeTypedCommands(lab);
      const { runId } = await client.call('lab.destroy', { lab });
      const backend = createRecipeTestBackend(/* recipe file */ null, this.dependencies);
      await waitForRunSteps(backend, runId, signal);
    }
    await this.leave(lab);
    return this.start({ ...request, name: lab, level, seed }).catch((cause: unknown) => {
      const { code, message, ...errorDetails } = toWireError(cause);
      throw new LabError(code, `${message} The challenge had the level ${level} and the seed ${seed}.`, {
        ...errorDetails,
        cause,
      });
    });
  }

  /**
   * Waits for the pending warning of the staged trouble, stores the hints from it, and clears its deadline. Without
   * this wait, a check of the goals could pass only because the warning is not due yet. Returns at once if no warning
   * is pending.
   * @throws LabError as {@link checkChallengeGoals}
   */
  async waitForWarning(lab: string, signal: AbortSignal): Promise<void> {
    const record = this.#store.requireSetUp(lab);
    const { setUp } = record;
    const warningDeadline = setUp.noticeBy;
    if (warningDeadline === undefined) return;
    // Whether a stored record still has the same deadline. It has not if another process has ended this wait, or the
    // challenge has been replaced.
    const isStillWaiting = (stored = this.#store.find(lab)) => stored?.setUp?.noticeBy === warningDeadline;
    const setUpWithHints = await this.#withTestedLab(record, signal, (challengeRecipe, testedLab) =>
      awaitWarningHints(challengeRecipe, testedLab, setUp, isStillWaiting),
    );
    await this.#store.update(record, (stored) => {
      if (!isStillWaiting(stored)) return stored;
      if (setUpWithHints === null) return { ...stored, ...toFailedState(createNoEffectError()) };
      return { ...stored, setUp: { ...setUpWithHints, noticeBy: undefined } };
    });
  }

  /** Waits until the trouble has had its effect, or the challenge has failed. @throws LabError as {@link check} */
  async confirm(lab: string, signal: AbortSignal): Promise<ChallengeView> {
    if (this.#store.require(lab).setUp !== null) await this.waitForWarning(lab, signal);
    return this.#buildView(this.#store.require(lab));
  }

  /** See {@link LossTests.guard}. */
  guardLossTest(lab: string, signal: AbortSignal): Promise<void> {
    return this.#lossTests.guard(lab, signal);
  }

  /**
   * Checks the goals against the lab, and ends the challenge as solved if all are met. If everything else is in order,
   * that includes the real loss of each node that the lab should be able to lose.
   * @throws LabError 'input/*' if the lab has no challenge that is set up; 'lab/busy' during another check; 'engine/*';
   *   'step/timeout' if the machine is too slow for a result
   */
  async check(lab: string, signal: AbortSignal): Promise<ChallengeView> {
    await this.waitForWarning(lab, signal);
    await this.#lossTests.finishInterrupted(lab);
    // An earlier release let a challenge go on without its warning.
    await this.#store.update(this.#store.require(lab), (stored) =>
      stored.state === 'running' && stored.setUp?.troubles.every(wasEffectSeen) === false
        ? { ...stored, ...toFailedState(createNoEffectError()) }
        : stored,
    );
    const record = this.#store.requireSetUp(lab);
    const goals = await this.#withTestedLab(record, signal, (challengeRecipe, testedLab) =>
      checkChallengeGoals(challengeRecipe, testedLab, record.setUp, async (test) => {
        await this.storeTypedCommands(lab);
        return this.#lossTests.run(record, testedLab, test);
      }),
    );
    const isSolved = goals.every(({ isMet }) => isMet === true);
    const isConclusive = isSolved || goals.some(({ isMet }) => isMet === false);
    await this.#store.update(record, (stored) => ({
      ...stored,
      goals,
      checks: stored.checks + Number(isConclusive),
      checkedAt: Date.now(),
    }));
    if (isSolved) await this.#end(lab, 'solved');
    return this.#buildView(this.#store.require(lab));
  }

  /**
   * Reveals the next hint. The last hint lists the repairs for the lab's current state.
   * @throws LabError as {@link checkChallengeGoals}
   */
  async revealNextHint(lab: string, signal: AbortSignal): Promise<ChallengeView> {
    // The first hint is known from the start. The later ones come from the warning.
    const isFirstHintRevealed = this.#store.require(lab).hints > 0;
    if (isFirstHintRevealed) await this.waitForWarning(lab, signal);
    const record = this.#store.requireSetUp(lab);
    const revealedHintCount = Math.min(record.hints + 1, hintKinds.length);
    const isLastHint = revealedHintCount === hintKinds.length;
    // The learner may have changed the lab, e.g. its leader, so the repairs are computed again.
    const needsFreshRepairHints = isLastHint && record.state === 'running';
    const refreshedSetUp = needsFreshRepairHints
      ? await this.#withTestedLab(record, signal, (challengeRecipe, testedLab) =>
          refreshRepairHints(challengeRecipe, testedLab, record.setUp),
        )
      : null;
    await this.#store.update(record, (stored) => ({
      ...stored,
      hints: revealedHintCount,
      setUp: refreshedSetUp ?? stored.setUp,
    }));
    return this.#buildView(this.#store.require(lab));
  }

  /** Ends the challenge unsolved. @throws LabError as {@link checkChallengeGoals} */
  async giveUp(lab: string, signal: AbortSignal): Promise<ChallengeView> {
    await this.waitForWarning(lab, signal);
    await this.#lossTests.finishInterrupted(lab);
    // Throws if the challenge is not set up, e.g. because the wait has made it fail.
    this.#store.requireSetUp(lab);
    await this.#end(lab, 'given-up');
    return this.#buildView(this.#store.require(lab));
  }

  /**
   * Forgets a lab's challenge, if it has one. If the challenge is still running, a result with the outcome `left` is
   * stored first, which does not reveal the trouble.
   */
  async leave(lab: string): Promise<void> {
    const { records, results } = this.dependencies;
    const record = this.#store.find(lab);
    if (record === undefined) return;
    if (record.state === 'running')
      await results.store('challenge', buildChallengeResult(record, 'left'), { typed: record.typed });
    await records.remove(lab);
  }

  /**
   * Forgets the challenge under a lab's name if it belongs to an earlier lab, which was removed without this state
   * folder's knowledge. A failure to store that is reported, not thrown.
   * @param listedId the id in the list of labs, if known. The list can lag, so the engine has to confirm a difference
   */
  async forgetIfReplaced(lab: string, listedId?: string): Promise<void> {
    const { engine, results } = this.dependencies;
    const record = this.#store.find(lab);
    if (record === undefined || (listedId !== undefined && !isOfEarlierLab(record.labId, listedId))) return;
    // If the engine does not respond, the challenge stays, and the caller's own request reports that.
    const currentId = await engine.list(lab).then(readLabId, () => null);
    if (isOfEarlierLab(record.labId, currentId))
      await this.#leaveIfStored(record).catch((error: unknown) => results.reportStoreFailure(error));
  }

  /** Like {@link leave}, unless the challenge of a later lab has replaced this record. */
  async #leaveIfStored({ lab, labId }: ChallengeRecord): Promise<void> {
    if (this.#store.find(lab)?.labId === labId) await this.leave(lab);
  }

  /** Like {@link leave}, but reports a failure instead of throwing, so that it cannot stop a destroy or a deploy. */
  endChallengeWithoutThrowing(lab: string): Promise<void> {
    return this.leave(lab).catch((error: unknown) => this.dependencies.results.reportStoreFailure(error));
  }

  /**
   * Stores the learner's shell commands and actions so far, since a shell's history is removed with its node. A failure
   * is reported, not thrown.
   */
  storeTypedCommands(lab: string): Promise<void> {
    return this.#storeTypedCommands(lab).catch((error: unknown) => this.dependencies.results.reportStoreFailure(error));
  }

  async #storeTypedCommands(lab: string): Promise<void> {
    const record = this.#store.find(lab);
    if (record?.state !== 'running') return;
    const { engine, history } = bindToChallenge(this.dependencies, record);
    const [shellCommands, { entries }] = await Promise.all([
      readCommandsTypedSince(engine, lab, record.at),
      history.read(lab),
    ]);
    // A check disconnects and reconnects nodes, which is not the learner's doing.
    const changesSince = record.lossTest === undefined ? (record.lossTestEndedAt ?? record.at) : Infinity;
    const labChanges = entries.filter(({ startedAt }) => startedAt >= changesSince);
    const newEntries = [
      ...shellCommands.map((one) => ({ ...one, text: redactCommand(one.text) })),
      ...labChanges.map(({ startedAt, title }) => ({ at: startedAt, node: null, text: title })),
    ];
    await this.#store.update(record, (stored) => addTypedCommands(stored, newEntries));
  }

  /** Cancels the challenges that are still being set up, and waits for them. */
  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all(this.#pendingSetUps);
  }

  #buildView(record: ChallengeRecord): ChallengeView {
    return buildChallengeView(record, () => chooseNextChallenge(record, this.#listRecipeChallenges()));
  }

  /** Returns the recipes that have challenges. */
  #listRecipeChallenges(): readonly RecipeChallenges[] {
    const { recipes } = this.dependencies;
    return recipes.values().flatMap((recipe) => {
      const { kind, title } = recipe.info;
      const tasks = listChallengeTasks(findChallengeRecipe(recipes, recipe)?.troubles ?? []);
      // A hard task combines two easy or medium troubles, so hard tasks need not be counted here.
      const hasNoTasks = tasks.easy.length + tasks.medium.length === 0;
      return hasNoTasks ? [] : { recipe: kind, title, tasks, solvedTaskKeys: this.#listSolvedTaskKeys(kind) };
    });
  }

  #listSolvedTaskKeys(recipe: string): ReadonlySet<string> {
    const solvedResults = this.dependencies.results.figuresByKind.challenge
      .list()
      .filter((one) => one.recipe === recipe && one.outcome === 'solved');
    return new Set(solvedResults.map(({ causes }) => getTaskKey(causes)));
  }

  /** Waits for the deploy, stages the first of `tasks` that works, and records the challenge as running or failed. */
  async #stageAfterDeploy(
    challengeRecipe: ChallengeRecipe,
    { lab, runId }: StartedDeploy,
    tasks: readonly ChallengeTask[],
  ): Promise<void> {
    const { signal } = this.#closing;
    const record = this.#store.require(lab);
    const updateRecord = (changes: Partial<ChallengeRecord>) =>
      this.#store.update(record, (stored) => ({ ...stored, ...changes }));
    const backend = createRecipeTestBackend(challengeRecipe.file, this.dependencies);
    // Ignore the error of a failed deploy: its run shows the cause, and what can be done.
    const isDeployed = await waitForRunSteps(backend, runId, signal).then(
      () => true,
      () => false,
    );
    if (!isDeployed) return this.#leaveIfStored(record);
    try {
      await updateRecord({ state: 'staging' });
      const setUp = await this.#withTestedLab(record, signal, (_, testedLab) =>
        stageChallenge(challengeRecipe.recipeUnderTest, testedLab, tasks),
      );
      await updateRecord({ state: 'running', at: Date.now(), setUp, goals: buildChallengeGoals(setUp.before) });
      const isWarningPending = setUp.noticeBy !== undefined;
      if (isWarningPending) await this.dependencies.waitForWarningInBackground(lab);
    } catch (error) {
      await updateRecord(toFailedState(error));
    }
  }

  /** Stores the result of a running challenge, and records that it has ended. Does nothing in any other state. */
  async #end(lab: string, state: 'solved' | 'given-up'): Promise<void> {
    await this.storeTypedCommands(lab);
    const record = this.#store.require(lab);
    if (record.state !== 'running') return;
    const endedRecord = { ...record, state, endedAt: Date.now() };
    // Store the result first: if the process is killed in between, the challenge is still running and can end again.
    await this.dependencies.results.store('challenge', buildChallengeResult(endedRecord, state), {
      typed: endedRecord.typed,
    });
    await this.#store.update(record, () => endedRecord);
  }

  /**
   * Runs `work` with the challenge's recipe and a `TestedLab`, the handle through which recipe tests watch and change a
   * lab.
   */
  async #withTestedLab<T>(
    record: ChallengeRecord,
    signal: AbortSignal,
    work: (challengeRecipe: ChallengeRecipe, lab: TestedLab) => Promise<T>,
  ): Promise<T> {
    const dependencies = bindToChallenge(this.dependencies, record);
    const { engine, recipes } = dependencies;
    const challengeRecipe = findChallengeRecipe(recipes, getLabRecipe(recipes, record, await engine.list(record.lab)));
    if (challengeRecipe === null) throw new LabError('internal', `${record.recipe} has no client.`);
    const lab = await TestedLab.open(createRecipeTestBackend(challengeRecipe.file, dependencies), record.lab, signal);
    try {
      return await work(challengeRecipe, lab);
    } finally {
      lab.close();
    }
  }
}

function toFailedState(error: unknown): Pick<ChallengeRecord, 'state' | 'error' | 'setUp'> {
  const { message, detail, fix } = toWireError(error);
  return { state: 'failed', error: [message, detail?.trim(), fix].filter(Boolean).join('\n'), setUp: null };
}
