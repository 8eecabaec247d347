import { LabError, toWireError } from '../../../shared/errors.ts';
import {
  hintKinds,
  type ChallengeInput,
  type ChallengeOffer,
  type ChallengeView,
} from '../../../shared/model/challenge.ts';
import type { Engines } from '../../engines/engine.ts';
import { thisProcess } from '../../lib/is-alive.ts';
import type { RecipeStore } from '../../core/recipe-folders/recipe-store.ts';
import { recipeOf } from '../../core/recipes/catalogue.ts';
import { readRequest } from '../../core/requests/request.ts';
import type { History } from '../../core/runs/history/history.ts';
import type { ResultLines } from '../../lib/state/result-lines.ts';
import { keptCommand } from '../terminals/command-event.ts';
import { typedSince } from '../terminals/shell-history.ts';
import { backendOf } from '../trials/scripted/backend-of.ts';
import { finished, type Backend } from '../trials/scripted/backend.ts';
import { shapeOf } from '../trials/scripted/shape.ts';
import { TestedLab } from '../trials/scripted/tested-lab.ts';
import type { Results } from '../trials/results.ts';
import { check, goalsOf } from './check.ts';
import { choose, taskKey, tasksOf, type Task } from './choose.ts';
import { withRepairsNow, withWarning } from './later-hints.ts';
import { withTyped, type ChallengeRecord } from './record.ts';
import { stage, withoutEffect } from './stage.ts';
import { ChallengeStore, notReady } from './store.ts';
import { subjectOf, type Subject } from './subject.ts';
import { conceals, isStarting, resultOf, viewOf } from './view.ts';

export interface ChallengeParts extends Pick<Backend, 'client' | 'openTrials'> {
  readonly engine: Engines;
  readonly recipes: RecipeStore;
  readonly records: ResultLines<ChallengeRecord>;
  readonly results: Results;
  readonly history: Pick<History, 'read'>;
  /** Calls {@link Challenges.waitUntilNoticed} in a process that outlives this one. */
  readonly noticeLater: (lab: string) => Promise<void>;
}

type StartedChallenge = { readonly lab: string; readonly runId: string };

/**
 * The service for challenges: labs with a hidden trouble that a learner has to find and repair. It deploys the lab,
 * stages the trouble, gives hints and checks the repair. The state is in a file, so any process can continue a
 * challenge. Its `client` sees labs as they are, with nothing concealed.
 */
export class Challenges {
  readonly #closing = new AbortController();
  readonly #starting = new Set<Promise<void>>();
  readonly #store: ChallengeStore;

  constructor(private readonly parts: ChallengeParts) {
    this.#store = new ChallengeStore(parts.records);
  }

  list(): readonly ChallengeOffer[] {
    const { recipes } = this.parts;
    return recipes.values().flatMap((recipe) => {
      const { easy, medium, hard } = tasksOf(subjectOf(recipes, recipe)?.troubles ?? []);
      const counts = { easy: easy.length, medium: medium.length, hard: hard.length };
      return easy.length + medium.length === 0 ? [] : { recipe: recipe.info.kind, title: recipe.info.title, counts };
    });
  }

  /** Returns a lab's challenge, or null if it has none. */
  of(lab: string): ChallengeView | null {
    const record = this.#store.find(lab);
    return record === undefined ? null : viewOf(record);
  }

  /** Whether a lab's status is currently hidden from the learner. */
  conceals(lab: string): boolean {
    const record = this.#store.find(lab);
    return record !== undefined && conceals(record);
  }

  /** See {@link ChallengeStore.onChange}. */
  onChange(listener: () => void): () => void {
    return this.#store.onChange(listener);
  }

  /**
   * Starts a challenge: begins the deploy, and stages the trouble in the background afterwards.
   * @throws LabError 'input/*' | 'engine/*' before anything is created
   */
  async start({
    level: requestedLevel,
    seed: requestedSeed,
    ...deployInput
  }: ChallengeInput): Promise<StartedChallenge> {
    const { client, recipes, records, results } = this.parts;
    const { recipe, recipeVersion } = readRequest(deployInput, { recipes, taken: [] });
    const subject = subjectOf(recipes, recipeOf(recipes, { recipe, recipeVersion }));
    const solved = results.lines.challenge.list().filter((one) => one.recipe === recipe && one.outcome === 'solved');
    const { level, seed, tasks } = choose(
      recipe,
      subject?.troubles ?? [],
      { level: requestedLevel, seed: requestedSeed },
      new Set(solved.map(({ causes }) => taskKey(causes))),
    );
    if (subject === null) throw new LabError('internal', `${recipe} has challenges, but no client.`);
    const [[{ nodes, settings }]] = tasks;
    const { lab, runId } = await client.call('lab.deploy', {
      ...deployInput,
      ...shapeOf(subject.tested, nodes, settings),
    });
    await records.add({
      lab,
      recipe,
      recipeVersion,
      on: deployInput.on,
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
    const starting = this.#setUp(subject, { lab, runId }, tasks)
      .catch((error: unknown) => results.notStored(error))
      .finally(() => this.#starting.delete(starting));
    this.#starting.add(starting);
    return { lab, runId };
  }

  /**
   * Replaces the lab with a new one that has the same challenge.
   * @throws LabError 'input/*' | 'engine/*' | 'lab/busy'
   */
  async again(lab: string, signal: AbortSignal): Promise<StartedChallenge> {
    const { client, engine } = this.parts;
    const record = this.#store.need(lab);
    if (isStarting(record)) throw notReady(record);
    const { recipe, recipeVersion, on, level, seed } = record;
    const request = { recipe, ...(recipeVersion && { recipeVersion }), ...(on && { on }) };
    await client.call('lab.check', request);
    // Snapshots would keep the new lab from getting the same name.
    if ((await client.call('snapshot.list', { lab })).length > 0)
      throw new LabError('input/invalid', `${lab} has snapshots, so nothing was destroyed.`, {
        field: 'lab',
        fix: `Restore one instead, or remove them first: \`quorate snapshot list ${lab}\``,
      });
    const found = await engine.list(lab);
    if (found.nodes.length + found.networks.length > 0) {
      await this.keepTyped(lab);
      const { runId } = await client.call('lab.destroy', { lab });
      await finished(backendOf(null, this.parts), runId, signal);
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
   * Waits until Quorate has detected the staged trouble, if it has not yet. Otherwise a check could pass only because
   * nothing has been noticed so far.
   * @throws LabError as {@link check}
   */
  async notice(lab: string, signal: AbortSignal): Promise<void> {
    const record = this.#store.needSetUp(lab);
    const { setUp } = record;
    if (setUp.noticeBy === undefined) return;
    const isSameStaging = (stored = this.#store.find(lab)) => stored?.setUp?.noticeBy === setUp.noticeBy;
    const noticedSetUp = await this.#withTestedLab(record, signal, (subject, tested) =>
      withWarning(subject, tested, setUp, isSameStaging),
    );
    if (noticedSetUp === null) await this.keepTyped(lab);
    await this.#store.update(record, (stored) => {
      if (!isSameStaging(stored)) return stored;
      // No warning appeared. That only means the trouble had no effect if the learner has done nothing, since they can
      // repair it before the warning comes.
      if (noticedSetUp === null && stored.typed.length === 0) return { ...stored, ...toFailedState(withoutEffect()) };
      return { ...stored, setUp: { ...(noticedSetUp ?? setUp), noticeBy: undefined } };
    });
  }

  /**
   * Checks the goals against the lab, and ends the challenge as solved if all are met.
   * @throws LabError 'input/*' if the lab has no challenge that is set up; 'engine/*'
   */
  async check(lab: string, signal: AbortSignal): Promise<ChallengeView> {
    await this.notice(lab, signal);
    const record = this.#store.needSetUp(lab);
    const goals = await this.#withTestedLab(record, signal, (subject, tested) => check(subject, tested, record.setUp));
    await this.#store.update(record, (stored) => ({
      ...stored,
      goals,
      checks: stored.checks + 1,
      checkedAt: Date.now(),
    }));
    if (goals.every(({ isMet }) => isMet === true)) await this.#end(lab, 'solved');
    return viewOf(this.#store.need(lab));
  }

  /**
   * Reveals the next hint. The last one has the repairs for the lab's current state.
   * @throws LabError as {@link check}
   */
  async hint(lab: string, signal: AbortSignal): Promise<ChallengeView> {
    if (this.#store.need(lab).hints > 0) await this.notice(lab, signal);
    const record = this.#store.needSetUp(lab);
    const hints = Math.min(record.hints + 1, hintKinds.length);
    const isLast = hints === hintKinds.length && record.state === 'running';
    const setUp = isLast
      ? await this.#withTestedLab(record, signal, (subject, tested) => withRepairsNow(subject, tested, record.setUp))
      : null;
    await this.#store.update(record, (stored) => ({ ...stored, hints, setUp: setUp ?? stored.setUp }));
    return viewOf(this.#store.need(lab));
  }

  /** Ends the challenge unsolved. @throws LabError as {@link check} */
  async giveUp(lab: string, signal: AbortSignal): Promise<ChallengeView> {
    await this.notice(lab, signal);
    this.#store.needSetUp(lab);
    await this.#end(lab, 'given-up');
    return viewOf(this.#store.need(lab));
  }

  /**
   * Forgets a lab's challenge, if it has one. One that is still running gets a result that does not reveal its cause.
   */
  async leave(lab: string): Promise<void> {
    const { records, results } = this.parts;
    const record = this.#store.find(lab);
    if (record === undefined) return;
    if (record.state === 'running') await results.keep('challenge', resultOf(record, 'left'), { typed: record.typed });
    await records.remove(lab);
  }

  /** Like {@link leave}, but reports a failure instead of throwing, so that it cannot stop a destroy or a deploy. */
  leaveOrReport(lab: string): Promise<void> {
    return this.leave(lab).catch((error: unknown) => this.parts.results.notStored(error));
  }

  /**
   * Stores the learner's shell commands and actions so far, since a shell's history is removed with its node. A failure
   * is reported, not thrown.
   */
  keepTyped(lab: string): Promise<void> {
    return this.#storeTypedCommands(lab).catch((error: unknown) => this.parts.results.notStored(error));
  }

  async #storeTypedCommands(lab: string): Promise<void> {
    const { engine, history } = this.parts;
    const record = this.#store.find(lab);
    if (record?.state !== 'running') return;
    const [typed, { entries }] = await Promise.all([typedSince(engine, lab, record.at), history.read(lab)]);
    const changes = entries.filter(({ startedAt }) => startedAt >= record.at);
    const newEntries = [
      ...typed.map((one) => ({ ...one, text: keptCommand(one.text) })),
      ...changes.map(({ startedAt, title }) => ({ at: startedAt, node: null, text: title })),
    ];
    await this.#store.update(record, (stored) => withTyped(stored, newEntries));
  }

  /** Cancels the challenges that are still being set up, and waits for them. */
  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all(this.#starting);
  }

  async #setUp(subject: Subject, { lab, runId }: StartedChallenge, tasks: readonly Task[]): Promise<void> {
    const { signal } = this.#closing;
    const record = this.#store.need(lab);
    const change = (to: Partial<ChallengeRecord>) => this.#store.update(record, (stored) => ({ ...stored, ...to }));
    const backend = backendOf(subject.file, this.parts);
    // Ignore the error of a failed deploy: its run shows the cause, and what can be done.
    const isDeployed = await finished(backend, runId, signal).then(
      () => true,
      () => false,
    );
    if (!isDeployed) return this.leave(lab);
    try {
      await change({ state: 'staging' });
      const setUp = await this.#withTestedLab(record, signal, (_, tested) => stage(subject.tested, tested, tasks));
      await change({ state: 'running', at: Date.now(), setUp, goals: goalsOf(setUp.before) });
      if (setUp.noticeBy !== undefined) await this.parts.noticeLater(lab);
    } catch (error) {
      await change(toFailedState(error));
    }
  }

  async #end(lab: string, state: 'solved' | 'given-up'): Promise<void> {
    await this.keepTyped(lab);
    const record = this.#store.need(lab);
    if (record.state !== 'running') return;
    const ended = { ...record, state, endedAt: Date.now() };
    // Store the result first: if the process is killed in between, the challenge is still running and can end again.
    await this.parts.results.keep('challenge', resultOf(ended, state), { typed: ended.typed });
    await this.#store.update(record, () => ended);
  }

  async #withTestedLab<T>(
    record: ChallengeRecord,
    signal: AbortSignal,
    work: (subject: Subject, lab: TestedLab) => Promise<T>,
  ): Promise<T> {
    const { engine, recipes } = this.parts;
    const subject = subjectOf(recipes, recipeOf(recipes, record, await engine.list(record.lab)));
    if (subject === null) throw new LabError('internal', `${record.recipe} has no client.`);
    const lab = await TestedLab.open(backendOf(subject.file, this.parts), record.lab, signal);
    try {
      return await work(subject, lab);
    } finally {
      lab.close();
    }
  }
}

function toFailedState(error: unknown): Pick<ChallengeRecord, 'state' | 'error' | 'setUp'> {
  const { message, detail, fix } = toWireError(error);
  return { state: 'failed', error: [message, detail?.trim(), fix].filter(Boolean).join('\n'), setUp: null };
}
