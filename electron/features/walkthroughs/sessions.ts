import { LabError } from '../../../shared/errors.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { WalkthroughView } from '../../../shared/walkthrough/view.ts';
import { labsOf, whyUnfit, type Walkthrough, type WalkthroughFile } from '../../../shared/walkthrough/walkthrough.ts';
import type { WalkthroughsDeps } from './deps.ts';
import { withinRights } from './session/host-rights.ts';
import { Session } from './session/session.ts';
import type { Progress } from './storage/progress-store.ts';
import { currentProgress } from './storage/shipped-progress.ts';

/** The open walkthroughs, at most one in each lab. Each follows its file, and ends with its lab. */
export class Sessions {
  readonly #byLab = new Map<string, Session>();
  /** By lab: ends the watch of the session's file. */
  readonly #unwatch = new Map<string, () => void>();
  readonly #followers = new Set<{ readonly lab: string; readonly follow: (session: Session | null) => void }>();
  /** Labs of sessions that were in the list of labs. */
  readonly #existing = new Set<string>();
  #unwatchLabs: (() => void) | null = null;

  constructor(private readonly deps: WalkthroughsDeps) {}

  /** The session of a lab, if it is open. */
  of(lab: string): Session | undefined {
    return this.#byLab.get(lab);
  }

  closeAll(): void {
    this.#unwatchLabs?.();
    for (const lab of [...this.#byLab.keys()]) this.close(lab);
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

  /** @param confirmed conditions whose commands the user has confirmed, if the file is not part of Quorate */
  open(
    name: string,
    lab: string,
    file: WalkthroughFile,
    progress: Progress | null,
    confirmed: readonly string[],
  ): Session | null {
    const { walkthrough, shipped } = withinRights(file, confirmed);
    if (walkthrough === null) return null;
    this.close(lab);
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
    this.#byLab.set(lab, session);
    // Shipped files do not change while Quorate runs, except for their authors.
    this.#unwatch.set(
      lab,
      this.deps.files.watch(name, (read) => {
        const changed = withinRights(read, confirmed);
        session.replace(changed.walkthrough, changed.problems);
      }),
    );
    this.#unwatchLabs ??= this.deps.client.subscribe('labs', {}, (labs) => this.#endGone(labs.map((one) => one.name)));
    this.#notify(lab, session);
    return session;
  }

  /** Ends the walkthroughs of labs that were destroyed. A jump can destroy a lab and deploy it again. */
  #endGone(labs: readonly string[]): void {
    for (const [lab, session] of this.#byLab) {
      if (labs.includes(lab)) this.#existing.add(lab);
      else if (this.#existing.has(lab) && !session.isWorking) this.close(lab);
    }
  }

  /** @throws LabError 'input/unknown' if the lab has no walkthrough */
  async find(lab: string): Promise<Session> {
    const session = await this.#restore(lab);
    if (session !== null) return session;
    throw new LabError('input/unknown', `${lab} has no walkthrough.`, { field: 'lab', fix: 'Start one first.' });
  }

  /** The session of a lab. After a restart of Quorate it is created again from the stored progress. */
  async #restore(lab: string): Promise<Session | null> {
    const open = this.#byLab.get(lab);
    if (open !== undefined) return open;
    const found = Object.entries(await this.deps.progress.all()).find(([, progress]) => progress.lab === lab);
    if (found === undefined) return null;
    const [name, progress] = found;
    const file = await this.deps.files.read(name);
    const request = await this.deps.requestOf(lab);
    const isSuitable = request !== null && file.walkthrough !== null && fits(file.walkthrough, request);
    // Somebody else may have asked meanwhile.
    return this.#byLab.get(lab) ?? (isSuitable ? this.open(name, lab, file, progress, progress.confirmed ?? []) : null);
  }

  close(lab: string): void {
    this.#unwatch.get(lab)?.();
    this.#unwatch.delete(lab);
    this.#existing.delete(lab);
    this.#byLab.get(lab)?.close();
    if (this.#byLab.delete(lab)) this.#notify(lab, null);
  }

  #notify(lab: string, session: Session | null): void {
    for (const follower of this.#followers) if (follower.lab === lab) follower.follow(session);
  }
}

/** Whether a lab is one of those that the walkthrough uses. */
export const fits = (walkthrough: Walkthrough, request: LabRequest): boolean =>
  labsOf(walkthrough).some((needs) => whyUnfit(needs, request) === null);
