import { LabError, toWireError } from '../../shared/errors.ts';
import {
  hintKinds,
  type ChallengeInput,
  type ChallengeOffer,
  type ChallengeView,
} from '../../shared/model/challenge.ts';
import type { Engines } from '../engines/engine.ts';
import { thisProcess } from '../lib/is-alive.ts';
import type { RecipeStore } from '../recipe-folders/recipe-store.ts';
import { recipeOf } from '../recipes/catalogue.ts';
import { readRequest } from '../requests/request.ts';
import type { History } from '../runs/history/history.ts';
import type { ResultLines } from '../state/result-lines.ts';
import { keptCommand } from '../terminals/command-event.ts';
import { typedSince } from '../terminals/shell-history.ts';
import { backendOf } from '../trials/recipe-test/lab/backend-of.ts';
import { finished, type Backend } from '../trials/recipe-test/lab/backend.ts';
import { shapeOf } from '../trials/recipe-test/lab/shape.ts';
import { TestedLab } from '../trials/recipe-test/lab/tested-lab.ts';
import { User } from '../trials/recipe-test/troubles/user.ts';
import type { Results } from '../trials/results.ts';
import { check, goalsOf } from './check.ts';
import { choose, taskKey, tasksOf, type Task } from './choose.ts';
import { repairOf, warningsAbout } from './diagnose.ts';
import { withTyped, type ChallengeRecord, type SetUp } from './record.ts';
import { stage } from './stage.ts';
import { subjectOf, type Subject } from './subject.ts';
import { conceals, isStarting, resultOf, viewOf } from './view.ts';

export interface ChallengeParts extends Pick<Backend, 'client' | 'openTrials'> {
  readonly engine: Engines;
  readonly recipes: RecipeStore;
  readonly records: ResultLines<ChallengeRecord>;
  readonly results: Results;
  readonly history: Pick<History, 'read'>;
}

type Started = { readonly lab: string; readonly runId: string };
type Playable = ChallengeRecord & { readonly setUp: SetUp };

/** Milliseconds between two looks at whether the process that sets up a challenge still exists. */
const aliveInterval = 2000;

/** Labs with a trouble that the learner has to find. Their state is in a file, so any process can go on with one. Its `client` sees labs as they are. */
export class Challenges {
  readonly #closing = new AbortController();
  readonly #starting = new Set<Promise<void>>();

  constructor(private readonly parts: ChallengeParts) {}

  list(): readonly ChallengeOffer[] {
    const { recipes } = this.parts;
    return recipes.values().flatMap((recipe) => {
      const { easy, medium, hard } = tasksOf(subjectOf(recipes, recipe)?.troubles ?? []);
      const counts = { easy: easy.length, medium: medium.length, hard: hard.length };
      return easy.length + medium.length === 0 ? [] : { recipe: recipe.info.kind, title: recipe.info.title, counts };
    });
  }

  /** Null if the lab has none. */
  of(lab: string): ChallengeView | null {
    const record = this.#find(lab);
    return record === undefined ? null : viewOf(record);
  }

  /** Whether the status of a lab is hidden now. */
  conceals(lab: string): boolean {
    const record = this.#find(lab);
    return record !== undefined && conceals(record);
  }

  /** Calls back when the challenge of any lab may have changed. @returns a function that stops this */
  onChange(listener: () => void): () => void {
    const { records } = this.parts;
    let again: NodeJS.Timeout | undefined;
    const lookLater = () => {
      clearTimeout(again);
      if (records.list().some(isStarting)) again = setTimeout(look, aliveInterval).unref();
    };
    const look = () => {
      lookLater();
      listener();
    };
    const stop = records.onChange(look);
    lookLater();
    return () => {
      clearTimeout(again);
      stop();
    };
  }

  /** Begins the deploy, and stages the trouble after it. @throws LabError 'input/*' | 'engine/*' before anything is created */
  async start({ level: askedLevel, seed: askedSeed, ...asked }: ChallengeInput): Promise<Started> {
    const { client, recipes, records, results } = this.parts;
    const { recipe, recipeVersion } = readRequest(asked, { recipes, taken: [] });
    const subject = subjectOf(recipes, recipeOf(recipes, { recipe, recipeVersion }));
    const solved = results.lines.challenge.list().filter((one) => one.recipe === recipe && one.outcome === 'solved');
    const { level, seed, tasks } = choose(
      recipe,
      subject?.troubles ?? [],
      { level: askedLevel, seed: askedSeed },
      new Set(solved.map(({ causes }) => taskKey(causes))),
    );
    if (subject === null) throw new LabError('internal', `${recipe} has challenges, but no client.`);
    const [[{ nodes, settings }]] = tasks;
    const { lab, runId } = await client.call('lab.deploy', { ...asked, ...shapeOf(subject.tested, nodes, settings) });
    await records.add({
      lab,
      recipe,
      recipeVersion,
      on: asked.on,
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

  /** Replaces the lab by a new one with the same challenge. @throws LabError 'input/*' | 'engine/*' | 'lab/busy' */
  async again(lab: string, signal: AbortSignal): Promise<Started> {
    const { client, engine } = this.parts;
    const record = this.#need(lab);
    if (isStarting(record)) throw notReady(record);
    const { recipe, recipeVersion, on, level, seed } = record;
    const request = { recipe, ...(recipeVersion && { recipeVersion }), ...(on && { on }) };
    await client.call('lab.check', request);
    // They would keep the new lab from getting the name.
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
    return this.start({ ...request, name: lab, level, seed });
  }

  /** @throws LabError 'input/*' if the lab has no challenge that is set up; 'engine/*' */
  async check(lab: string, signal: AbortSignal): Promise<ChallengeView> {
    const record = this.#needSetUp(lab);
    const goals = await this.#inLab(record, signal, (subject, tested) => check(subject, tested, record.setUp));
    await this.#update(record, (known) => ({ ...known, goals, checks: known.checks + 1, checkedAt: Date.now() }));
    if (goals.every(({ isMet }) => isMet === true)) await this.#end(lab, 'solved');
    return viewOf(this.#need(lab));
  }

  /** @throws LabError as {@link check} */
  async hint(lab: string, signal: AbortSignal): Promise<ChallengeView> {
    const record = this.#needSetUp(lab);
    const hints = Math.min(record.hints + 1, hintKinds.length);
    const isLast = hints === hintKinds.length && record.state === 'running';
    const setUp = isLast ? await this.#withRepairsNow(record, signal) : record.setUp;
    await this.#update(record, (known) => ({ ...known, hints, setUp }));
    return viewOf(this.#need(lab));
  }

  /** @throws LabError as {@link check} */
  async giveUp(lab: string): Promise<ChallengeView> {
    this.#needSetUp(lab);
    await this.#end(lab, 'given-up');
    return viewOf(this.#need(lab));
  }

  /** Forgets the challenge of a lab, if it has one. One that still runs gets a result without its cause. */
  async leave(lab: string): Promise<void> {
    const { records, results } = this.parts;
    const record = this.#find(lab);
    if (record === undefined) return;
    if (record.state === 'running') await results.keep('challenge', resultOf(record, 'left'), { typed: record.typed });
    await records.remove(lab);
  }

  /** {@link leave} for a lab that is being destroyed or deployed, which a failure here must not stop. */
  leaveOrReport(lab: string): Promise<void> {
    return this.leave(lab).catch((error: unknown) => this.parts.results.notStored(error));
  }

  /** Stores what was typed and done so far, since the history of a shell goes with its node. A failure is reported, and stops nothing. */
  keepTyped(lab: string): Promise<void> {
    return this.#keepTyped(lab).catch((error: unknown) => this.parts.results.notStored(error));
  }

  async #keepTyped(lab: string): Promise<void> {
    const { engine, history } = this.parts;
    const record = this.#find(lab);
    if (record?.state !== 'running') return;
    const [typed, { entries }] = await Promise.all([typedSince(engine, lab, record.at), history.read(lab)]);
    const changes = entries.filter(({ startedAt }) => startedAt >= record.at);
    const more = [
      ...typed.map((one) => ({ ...one, text: keptCommand(one.text) })),
      ...changes.map(({ startedAt, title }) => ({ at: startedAt, node: null, text: title })),
    ];
    await this.#update(record, (known) => withTyped(known, more));
  }

  /** Ends what is being set up. */
  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all(this.#starting);
  }

  async #setUp(subject: Subject, { lab, runId }: Started, tasks: readonly Task[]): Promise<void> {
    const { signal } = this.#closing;
    const record = this.#need(lab);
    const change = (to: Partial<ChallengeRecord>) => this.#update(record, (known) => ({ ...known, ...to }));
    const backend = backendOf(subject.file, this.parts);
    // The run tells why a deploy has failed, and what can be done then.
    const isDeployed = await finished(backend, runId, signal).then(
      () => true,
      () => false,
    );
    if (!isDeployed) return this.leave(lab);
    try {
      await change({ state: 'staging' });
      const setUp = await this.#inLab(record, signal, (_, tested) => stage(subject.tested, tested, tasks));
      await change({ state: 'running', at: Date.now(), setUp, goals: goalsOf(setUp.before) });
    } catch (error) {
      const { message, detail, fix } = toWireError(error);
      await change({ state: 'failed', error: [message, detail?.trim(), fix].filter(Boolean).join('\n') });
    }
  }

  /** The learner may have changed the lab since the start, e.g. who leads. */
  #withRepairsNow(record: Playable, signal: AbortSignal): Promise<SetUp> {
    return this.#inLab(record, signal, async (subject, lab) => {
      const { recipe } = await User.of(lab);
      const troubles = record.setUp.troubles.map((staged) => {
        const trouble = subject.troubles.find(({ name }) => name === staged.cause.name);
        const warnings = trouble === undefined ? [] : warningsAbout(lab.view, trouble, staged.about);
        const repair = warnings.length === 0 ? [] : repairOf(lab.view, warnings, staged.mend, recipe.actions);
        return { ...staged, repair: repair.length === 0 ? staged.cause.repair : repair };
      });
      return { ...record.setUp, troubles };
    });
  }

  async #end(lab: string, state: 'solved' | 'given-up'): Promise<void> {
    await this.keepTyped(lab);
    const record = this.#need(lab);
    if (record.state !== 'running') return;
    const ended = { ...record, state, endedAt: Date.now() };
    // The result comes first: a challenge that still runs after a kill can end again.
    await this.parts.results.keep('challenge', resultOf(ended, state), { typed: ended.typed });
    await this.#update(record, () => ended);
  }

  async #inLab<T>(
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

  /** Leaves a later challenge in a lab of the same name alone. */
  #update({ lab, process }: ChallengeRecord, change: (known: ChallengeRecord) => ChallengeRecord): Promise<void> {
    return this.parts.records.update(lab, (known) => (known.process.at === process.at ? change(known) : known));
  }

  #find(lab: string): ChallengeRecord | undefined {
    return this.parts.records.list().find((one) => one.lab === lab);
  }

  #need(lab: string): ChallengeRecord {
    const record = this.#find(lab);
    if (record !== undefined) return record;
    const others = this.parts.records.list().map((one) => one.lab);
    const fix =
      others.length === 0
        ? 'Start one on Home or with `quorate challenge RECIPE`.'
        : `Labs with one: ${others.join(', ')}.`;
    throw new LabError('input/unknown', `There is no challenge in "${lab}".`, { field: 'lab', fix });
  }

  #needSetUp(lab: string): Playable {
    const record = this.#need(lab);
    if (record.setUp === null) throw notReady(record);
    return { ...record, setUp: record.setUp };
  }
}

const notReady = (record: ChallengeRecord): LabError =>
  isStarting(record)
    ? new LabError('lab/busy', `The challenge in ${record.lab} is still being set up.`, { fix: 'Wait for its report.' })
    : new LabError('input/invalid', `The challenge in ${record.lab} could not be set up.`, {
        field: 'lab',
        fix: `Start it again in its pane or with \`quorate challenge --again ${record.lab}\`.`,
      });
