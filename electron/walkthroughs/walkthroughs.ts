import { LabError } from '../../shared/errors.ts';
import type { RecipeInfo } from '../../shared/model/recipe.ts';
import type { LabRequest } from '../../shared/model/request.ts';
import type { CallInput, CallOutput } from '../../shared/rpc/rpc.ts';
import type { WalkthroughView } from '../../shared/walkthrough/view.ts';
import {
  labsOf,
  whyUnfit,
  type Walkthrough,
  type WalkthroughCard,
  type WalkthroughFile,
} from '../../shared/walkthrough/walkthrough.ts';
import { jumpTo } from './session/change-lab.ts';
import type { Engine } from '../engines/engine.ts';
import { hostRightsMark, refuseHostRights, withinRights } from './session/host-rights.ts';
import type { KeptFiles } from './storage/kept-files.ts';
import type { KeptProgress, Progress } from './storage/kept-progress.ts';
import { Recorders } from './record/recorders.ts';
import { Session, type SessionDeps } from './session/session.ts';
import { currentProgress } from './storage/shipped-progress.ts';
import { solveStep } from './session/solve-step.ts';
import { waitForRun } from './session/wait-for-run.ts';
import { checksOf } from './tasks.ts';
import { watchCards } from './watch-cards.ts';
import type { WalkthroughFiles } from './storage/walkthrough-files.ts';

export interface WalkthroughsDeps extends Omit<SessionDeps, 'keep'> {
  readonly engine: Pick<Engine, 'exec' | 'list' | 'copyFrom'>;
  readonly files: WalkthroughFiles;
  /** Files that are kept for the user. */
  readonly kept: KeptFiles;
  readonly progress: KeptProgress;
  readonly recipes: ReadonlyMap<string, { readonly info: RecipeInfo }>;
  /** What a lab was deployed with; null if there is no such lab. */
  readonly requestOf: (lab: string) => Promise<LabRequest | null>;
}

/** The walkthroughs of this user: one at a time in each lab. */
export class Walkthroughs {
  readonly #sessions = new Map<string, Session>();
  /** By lab: ends the watch of the session's file. */
  readonly #unwatch = new Map<string, () => void>();
  readonly #followers = new Set<{ readonly lab: string; readonly follow: (session: Session | null) => void }>();
  /** Labs of sessions that were in the list of labs. */
  readonly #existing = new Set<string>();
  #unwatchLabs: (() => void) | null = null;
  readonly #closing = new AbortController();
  readonly recorders: Recorders;

  constructor(private readonly deps: WalkthroughsDeps) {
    this.recorders = new Recorders(deps, deps.kept);
  }

  /** @throws LabError 'input/*' if the walkthrough has mistakes, is not confirmed, or does not fit the lab */
  async start({
    name,
    lab,
    confirmed,
    hostRights,
  }: CallInput<'walkthrough.start'>): Promise<CallOutput<'walkthrough.start'>> {
    const file = await this.deps.files.read(name);
    const { walkthrough, problems } = file;
    if (walkthrough === null) {
      const detail = problems.map(({ line, message }) => `line ${line}: ${message}`).join('\n');
      throw new LabError('input/invalid', 'This walkthrough has mistakes.', { field: 'name', detail });
    }
    if (!file.shipped && confirmed !== true)
      throw new LabError('input/invalid', 'This walkthrough is not part of Quorate.', {
        field: 'confirmed',
        fix: 'Look at the commands that it runs, then confirm.',
      });
    const before = (await this.deps.progress.all())[name] ?? null;
    const used = lab ?? before?.lab ?? null;
    const request = used === null ? null : await this.deps.requestOf(used);
    const isOwn = request !== null && used === before?.lab && fits(walkthrough, request);
    const why = request === null ? 'it does not exist' : isOwn ? null : whyUnfit(walkthrough.needs, request);
    if (lab !== undefined && why !== null)
      throw new LabError('input/invalid', `${lab} cannot be used for this walkthrough: ${why}.`, { field: 'lab' });
    if (hostRights !== true) refuseHostRights(file, lab === undefined ? null : request);
    const { client } = this.deps;
    const deploy = why === null ? null : await client.call('lab.deploy', walkthrough.needs);
    const place = deploy?.lab ?? used ?? '';
    const progress = deploy === null && before?.lab === place ? before : null;
    const open = this.#sessions.get(place);
    // A new session would lose the saved values, and what the open one is doing. A file of the user can have new commands to confirm.
    if (progress !== null && open?.name === name && (file.shipped || open.isWorking))
      return { lab: place, runId: null };
    const session = this.#open(name, place, file, progress, [
      ...conditionsOf(walkthrough),
      ...(hostRights === true ? [hostRightsMark] : []),
    ]);
    if (session === null) throw new LabError('internal', 'The walkthrough could not be opened.');
    if (progress === null) {
      session.show(0);
      void this.#begin(session, deploy?.runId ?? null);
    }
    return { lab: place, runId: deploy?.runId ?? null };
  }

  async show({ lab, step }: CallInput<'walkthrough.show'>): Promise<void> {
    (await this.#find(lab)).show(step);
  }

  /** Only the end of Quorate interrupts it: half of a jump leaves a lab that fits no step. */
  async jump({ lab, step }: CallInput<'walkthrough.jump'>): Promise<void> {
    await jumpTo(await this.#find(lab), step, this.deps.client, this.#closing.signal);
  }

  async solve(lab: string): Promise<void> {
    await solveStep(await this.#find(lab), this.deps.client);
  }

  async stop(lab: string): Promise<void> {
    (await this.#find(lab)).stopSolving();
  }

  /** @throws LabError 'input/invalid' if it needs an output that is not known */
  async fill({ lab, command: id }: CallInput<'walkthrough.fill'>): Promise<CallOutput<'walkthrough.fill'>> {
    const session = await this.#find(lab);
    await session.ready(this.#closing.signal);
    const command = session.commands.withId(id);
    if (command.node === null)
      throw new LabError('input/invalid', 'This is a command of Quorate.', { field: 'command' });
    session.commands.refuseLacking(command);
    await session.commands.shared();
    const busy = this.deps.terminals.busyOn(lab, command.node);
    return { node: command.node, text: session.shell.fill(command), ...(busy.length === 0 ? {} : { busy }) };
  }

  /** The view says how it went. Does nothing while it runs or once it is done: a second drill would break a second node. */
  async run({ lab, command: id }: CallInput<'walkthrough.run'>): Promise<void> {
    const { signal } = this.#closing;
    const session = await this.#find(lab);
    await session.ready(signal);
    const { commands } = session;
    const command = session.commands.withId(id);
    if (command.action === null)
      throw new LabError('input/invalid', 'This command belongs in a terminal.', { field: 'command' });
    if (['running', 'done'].includes(commands.states.of(command).state)) return;
    // While a session works, it does not end with its lab.
    if (command.action.verb === 'deploy')
      await session.work('deploy', async (onRun) => void (await commands.run(command, signal, { onRun })));
    else await commands.run(command, signal);
  }

  async finish(lab: string): Promise<void> {
    (await this.#find(lab)).finish();
  }

  async answer({ lab, question, choice }: CallInput<'walkthrough.answer'>): Promise<void> {
    (await this.#find(lab)).answer(question, choice);
  }

  /** A new lab has this name, so the progress in an earlier one does not apply to it. An open walkthrough has replaced its lab itself. */
  async deployed(lab: string): Promise<void> {
    if (this.#sessions.has(lab)) return;
    const { progress } = this.deps;
    for (const [name, kept] of Object.entries(await progress.all()))
      if (kept.lab === lab) await progress.keep(name, { ...kept, lab: null });
  }

  async leave(lab: string): Promise<void> {
    const session = await this.#find(lab);
    const { [session.name]: progress } = await this.deps.progress.all();
    this.#close(lab);
    // After its end, the walkthrough can have been started again in another lab.
    if (progress?.lab === lab) await this.deps.progress.keep(session.name, { ...progress, lab: null });
  }

  /** The walkthrough of a lab, or null, then each new view. Returns a function that stops this. */
  watch(lab: string, onView: (view: WalkthroughView | null) => void): () => void {
    let unwatch = () => {};
    let isOpen = true;
    const follow = (session: Session | null) => {
      if (!isOpen) return;
      unwatch();
      unwatch = session?.watch(onView) ?? (() => undefined);
      if (session === null) onView(null);
    };
    const listener = { lab, follow };
    this.#followers.add(listener);
    void this.#restore(lab).then(follow, () => follow(null));
    return () => {
      isOpen = false;
      this.#followers.delete(listener);
      unwatch();
    };
  }

  /** Keeps a copy of a file that only a browser can read. @throws LabError 'input/invalid' if it is not Markdown */
  async keepFile({ fileName, base64 }: CallInput<'walkthrough.keepFile'>): Promise<CallOutput<'walkthrough.keepFile'>> {
    return { name: await this.deps.kept.keep(fileName, Buffer.from(base64, 'base64')) };
  }

  watchFile(name: string, onFile: (file: WalkthroughFile) => void): () => void {
    return this.deps.files.watch(name, onFile);
  }

  /** All shipped walkthroughs, then again after each change of their progress or of the labs. Returns a function that stops this. */
  watchCards(onCards: (cards: readonly WalkthroughCard[]) => void): () => void {
    return watchCards(this.deps, onCards);
  }

  /** Resolves when all progress is stored. */
  async close(): Promise<void> {
    this.#closing.abort();
    this.#unwatchLabs?.();
    this.recorders.close();
    for (const lab of [...this.#sessions.keys()]) this.#close(lab);
    await this.deps.progress.written();
  }

  /** @param confirmed conditions whose commands the user has confirmed, if the file is not part of Quorate */
  #open(
    name: string,
    lab: string,
    file: WalkthroughFile,
    progress: Progress | null,
    confirmed: readonly string[],
  ): Session | null {
    const { walkthrough, shipped } = withinRights(file, confirmed);
    if (walkthrough === null) return null;
    this.#close(lab);
    const keep = (next: Progress) => this.deps.progress.keep(name, next);
    const session = new Session(
      { ...this.deps, keep },
      {
        name,
        lab,
        walkthrough,
        shipped,
        progress: progress && currentProgress(name, progress),
        confirmed: shipped ? null : confirmed,
      },
    );
    this.#sessions.set(lab, session);
    // Shipped files do not change while Quorate runs, except for their authors.
    this.#unwatch.set(
      lab,
      this.deps.files.watch(name, (read) => {
        const changed = withinRights(read, confirmed);
        session.replace(changed.walkthrough, changed.problems);
      }),
    );
    this.#unwatchLabs ??= this.deps.client.subscribe('labs', {}, (labs) => this.#endGone(labs.map((one) => one.name)));
    this.#tell(lab, session);
    return session;
  }

  /** Ends the walkthroughs of labs that were destroyed. A jump can destroy a lab and deploy it again. */
  #endGone(labs: readonly string[]): void {
    for (const [lab, session] of this.#sessions) {
      if (labs.includes(lab)) this.#existing.add(lab);
      else if (this.#existing.has(lab) && !session.isWorking) this.#close(lab);
    }
  }

  /** Waits until a new lab is deployed, and saves it, so that the learner can return to the start. */
  async #begin(session: Session, runId: string | null): Promise<void> {
    const { signal } = this.#closing;
    try {
      await session.work('deploy', async (say) => {
        say(`Deploying ${session.lab}`, runId ?? undefined);
        if (runId !== null) await waitForRun(this.deps.client, runId, signal);
        say('Saving the start of step 1');
        await session.snapshots.take(0, signal);
      });
    } catch {
      // The session shows the error. If the lab was removed, its walkthrough ends.
      if ((await this.deps.requestOf(session.lab).catch(() => undefined)) === null) this.#close(session.lab);
    }
  }

  /** @throws LabError 'input/unknown' if the lab has no walkthrough */
  async #find(lab: string): Promise<Session> {
    const session = await this.#restore(lab);
    if (session !== null) return session;
    throw new LabError('input/unknown', `${lab} has no walkthrough.`, { field: 'lab', fix: 'Start one first.' });
  }

  /** The session of a lab. After a restart of Quorate it is created again from the stored progress. */
  async #restore(lab: string): Promise<Session | null> {
    const open = this.#sessions.get(lab);
    if (open !== undefined) return open;
    const found = Object.entries(await this.deps.progress.all()).find(([, progress]) => progress.lab === lab);
    if (found === undefined) return null;
    const [name, progress] = found;
    const file = await this.deps.files.read(name);
    const request = await this.deps.requestOf(lab);
    const isSuitable = request !== null && file.walkthrough !== null && fits(file.walkthrough, request);
    // Somebody else may have asked meanwhile.
    return (
      this.#sessions.get(lab) ?? (isSuitable ? this.#open(name, lab, file, progress, progress.confirmed ?? []) : null)
    );
  }

  #close(lab: string): void {
    this.#unwatch.get(lab)?.();
    this.#unwatch.delete(lab);
    this.#existing.delete(lab);
    this.#sessions.get(lab)?.close();
    if (this.#sessions.delete(lab)) this.#tell(lab, null);
  }

  #tell(lab: string, session: Session | null): void {
    for (const follower of this.#followers) if (follower.lab === lab) follower.follow(session);
  }
}

/** Whether a lab is one of those that the walkthrough uses. */
const fits = (walkthrough: Walkthrough, request: LabRequest): boolean =>
  labsOf(walkthrough).some((needs) => whyUnfit(needs, request) === null);

const conditionsOf = ({ steps }: Walkthrough): readonly string[] =>
  steps.flatMap(({ blocks }) => checksOf(blocks).map(({ condition }) => condition));
