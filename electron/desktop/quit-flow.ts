import { toWireError } from '../../shared/errors.ts';
import type { DesktopNotice } from '../../shared/model/desktop-notice.ts';
import type { Work, WorkChange } from '../backend/work-in-progress.ts';
import type { LabsOnQuit } from './preferences.ts';
import type { Ask } from './question.ts';
import { buildLabsQuestion, buildProblemsQuestion, buildWorkQuestion, quitNotices } from './quit-texts.ts';

/** What a {@link QuitFlow} needs of the backend and the window. */
export interface QuitDeps {
  listWork(): readonly Work[];
  /** Lists this user's labs that have running nodes. */
  listRunningLabs(): Promise<readonly string[]>;
  /** Stops a lab. @throws LabError if the guard refuses, because data would be lost */
  stopLab(lab: string): Promise<void>;
  /** Cancels and rolls back all work. The backend then accepts no further runs. @returns why it failed, or null */
  rollBack(): Promise<string | null>;
  /** Ends the backend, which first rolls back any work. */
  endBackend(): Promise<void>;
  readonly ask: Ask;
  getLabsOnQuit(): LabsOnQuit;
  setLabsOnQuit(choice: LabsOnQuit): void;
  /** Shows the progress on the page. Null removes it. */
  showNotice(notice: DesktopNotice | null): void;
  log(line: string): void;
  /** Exits the app without further questions. */
  exit(): void;
}

type State =
  | { readonly name: 'idle' | 'asking' | 'ending' }
  | { readonly name: 'waiting'; readonly labsToStop: readonly string[] }
  /** `problems` collects the work that fails during the rollback. */
  | { readonly name: 'finishing'; readonly problems: string[] };

/**
 * Decides what happens between the request to quit and the exit:
 * 1. With work in progress, it asks whether to wait, to cancel and roll back, or to stay.
 * 2. If labs would keep running, it asks whether to stop them. Both questions come first, so that the user can leave.
 * 3. It waits or rolls back, stops the labs, reports any problems, and ends the backend.
 */
export class QuitFlow {
  #state: State = { name: 'idle' };
  /** Aborted when nobody can be asked any more. */
  readonly #unattended = new AbortController();

  constructor(private readonly deps: QuitDeps) {}

  /** Handles the user's request to quit. While the app waits for work, a second request asks again. */
  async request(): Promise<void> {
    if (this.#state.name !== 'idle' && this.#state.name !== 'waiting') return;
    this.#state = { name: 'asking' };
    this.deps.showNotice(null);
    const { signal } = this.#unattended;
    const work = this.deps.listWork();
    const workChoice = work.length === 0 ? 'wait' : (await this.deps.ask(buildWorkQuestion(work), signal)).choice;
    const labsToStop = workChoice === 'stay' ? null : await this.#chooseLabsToStop(workChoice);
    if (signal.aborted) return;
    if (labsToStop === null) this.#state = { name: 'idle' };
    else if (workChoice === 'roll-back') await this.#finish(labsToStop, true);
    else await this.#waitForWork(labsToStop);
  }

  /** Quits without questions, as the system demands at a logout. Work is rolled back, and labs keep running. */
  async quitUnattended(): Promise<void> {
    this.#unattended.abort();
    const work = this.deps.listWork();
    if (work.length > 0) this.deps.showNotice(quitNotices.rollingBack(work));
    await this.#end();
  }

  /** Withdraws a request that is waiting for work to end, and removes its notice. */
  stay(): void {
    if (this.#state.name !== 'waiting' && this.#state.name !== 'idle') return;
    this.#state = { name: 'idle' };
    this.deps.showNotice(null);
  }

  /** Must be called whenever work begins or ends. */
  async handleWorkChange({ ended }: WorkChange): Promise<void> {
    const state = this.#state;
    if (state.name === 'finishing' && ended?.outcome.state === 'failed')
      state.problems.push(`${ended.work.title}: ${ended.outcome.message}`);
    if (state.name !== 'waiting') return;
    if (ended?.outcome.state !== 'failed') return this.#waitForWork(state.labsToStop);
    // Only this backend can retry or undo a failed run, so quitting would take that choice from the user.
    this.#state = { name: 'idle' };
    this.deps.showNotice(quitNotices.failed(ended.work));
  }

  /** Returns the labs to stop, or null if the user wants to stay. */
  async #chooseLabsToStop(workChoice: 'wait' | 'roll-back'): Promise<readonly string[] | null> {
    const preference = this.deps.getLabsOnQuit();
    if (preference === 'keep') return [];
    const labs = listRemainingLabs(await this.deps.listRunningLabs(), this.deps.listWork(), workChoice);
    const { signal } = this.#unattended;
    if (preference === 'stop' || labs.length === 0 || signal.aborted) return labs;
    const { choice, isChecked } = await this.deps.ask(buildLabsQuestion(labs), signal);
    if (choice === 'stay') return null;
    if (isChecked) this.deps.setLabsOnQuit(choice);
    return choice === 'stop' ? labs : [];
  }

  async #waitForWork(labsToStop: readonly string[]): Promise<void> {
    const work = this.deps.listWork();
    if (work.length === 0) return this.#finish(labsToStop, false);
    this.#state = { name: 'waiting', labsToStop };
    this.deps.showNotice(quitNotices.waiting(work));
  }

  async #finish(labsToStop: readonly string[], rollsBack: boolean): Promise<void> {
    const { signal } = this.#unattended;
    const problems: string[] = [];
    this.#state = { name: 'finishing', problems };
    if (rollsBack) {
      const work = this.deps.listWork();
      if (work.length > 0) this.deps.showNotice(quitNotices.rollingBack(work));
      const error = await this.deps.rollBack();
      if (error !== null) problems.push(error);
    }
    if (signal.aborted) return;
    // Stopping a lab is work too, whose failure must not be reported twice.
    this.#state = { name: 'finishing', problems: [] };
    problems.push(...(await this.#stopLabs(labsToStop)));
    for (const problem of problems) this.deps.log(problem);
    if (problems.length > 0 && !signal.aborted) {
      this.deps.showNotice(null);
      const { choice } = await this.deps.ask(buildProblemsQuestion(problems, !rollsBack), signal);
      if (choice === 'stay' && !signal.aborted) {
        this.#state = { name: 'idle' };
        return;
      }
    }
    await this.#end();
  }

  /** Stops the labs. @returns a sentence for each one that was not stopped */
  async #stopLabs(labs: readonly string[]): Promise<readonly string[]> {
    if (labs.length === 0) return [];
    this.deps.showNotice(quitNotices.stopping(labs));
    const describeFailure = (lab: string, error: unknown) => {
      const { code, message, fix = '' } = toWireError(error);
      // A lab that has been destroyed since the question needs no stop.
      return code === 'input/unknown' ? [] : [`${lab} was not stopped. ${message} ${fix}`.trim()];
    };
    const stopLab = (lab: string) =>
      this.deps.stopLab(lab).then(
        () => [],
        (error: unknown) => describeFailure(lab, error),
      );
    return (await Promise.all(labs.map(stopLab))).flat();
  }

  async #end(): Promise<void> {
    if (this.#state.name === 'ending') return;
    this.#state = { name: 'ending' };
    await this.deps.endBackend();
    this.deps.exit();
  }
}

/** Lists the labs that will be running when the work has ended, or has been rolled back. */
function listRemainingLabs(
  runningLabs: readonly string[],
  work: readonly Work[],
  workChoice: 'wait' | 'roll-back',
): readonly string[] {
  const listLabsWith = (wanted: Work['effect']) => work.filter(({ effect }) => effect === wanted).map(({ lab }) => lab);
  const created = listLabsWith('creates-lab');
  const [added, removed] = workChoice === 'wait' ? [created, listLabsWith('removes-lab')] : [[], created];
  return [...new Set([...runningLabs, ...added])].filter((lab) => !removed.includes(lab));
}
