import { LabError } from '../../../shared/errors.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { WalkthroughView } from '../../../shared/walkthrough/view.ts';
import {
  listWalkthroughLabs,
  explainUnsuitableLab,
  type Walkthrough,
  type WalkthroughFile,
} from '../../../shared/walkthrough/walkthrough.ts';
import type { WalkthroughsDeps } from './deps.ts';
import { enforceConfirmedRights } from './session/host-rights.ts';
import { WalkthroughSession } from './session/session.ts';
import type { WalkthroughProgress } from './storage/progress-store.ts';
import { migrateProgress } from './storage/shipped-progress.ts';

/**
 * The registry of open walkthroughs (sessions), at most one per lab. A session reloads when its file changes, and
 * closes when its lab is destroyed.
 */
export class WalkthroughSessions {
  readonly #byLab = new Map<string, WalkthroughSession>();
  /** By lab: the function that stops watching the session's file. */
  readonly #unwatchFileByLab = new Map<string, () => void>();
  readonly #listeners = new Set<{
    readonly lab: string;
    readonly follow: (session: WalkthroughSession | null) => void;
  }>();
  /**
   * The labs of sessions that have appeared in the list of labs. A lab that is missing from the list only counts as
   * destroyed if it is in this set, because a new lab takes a moment to appear.
   */
  readonly #seenLabs = new Set<string>();
  #unwatchLabs: (() => void) | null = null;

  constructor(private readonly deps: WalkthroughsDeps) {}

  /** Returns the session of a lab, if one is open. */
  get(lab: string): WalkthroughSession | undefined {
    return this.#byLab.get(lab);
  }

  closeAll(): void {
    this.#unwatchLabs?.();
    for (const lab of [...this.#byLab.keys()]) this.close(lab);
  }

  /**
   * Calls `onView` with the view of a lab's walkthrough, or null if it has none, and again after each change. Returns a
   * function that unsubscribes.
   */
  watch(lab: string, onView: (view: WalkthroughView | null) => void): () => void {
    let unwatch = () => {};
    let isSubscribed = true;
    // Switches the subscription to the lab's new session, or to none.
    const follow = (session: WalkthroughSession | null) => {
      if (!isSubscribed) return;
      unwatch();
      unwatch = session?.watch(onView) ?? (() => undefined);
      if (session === null) onView(null);
    };
    const listener = { lab, follow };
    this.#listeners.add(listener);
    void this.#restore(lab).then(follow, () => follow(null));
    return () => {
      isSubscribed = false;
      this.#listeners.delete(listener);
      unwatch();
    };
  }

  /**
   * Opens a session in a lab, replacing any other there. Returns null if the file has errors.
   * @param confirmed what the user has consented to, for a file that is not shipped with Quorate: the conditions of its
   *   checks, which can run commands, and possibly a mark for privileges on this machine
   */
  open(
    name: string,
    lab: string,
    file: WalkthroughFile,
    progress: WalkthroughProgress | null,
    confirmed: readonly string[],
  ): WalkthroughSession | null {
    // `walkthrough` is also null if its labs need privileges on this machine that the user has not confirmed.
    const { walkthrough, shipped } = enforceConfirmedRights(file, confirmed);
    if (walkthrough === null) return null;
    this.close(lab);
    const saveProgress = (newProgress: WalkthroughProgress) => this.deps.progress.save(name, newProgress);
    const session = new WalkthroughSession(
      { ...this.deps, saveProgress },
      {
        name,
        lab,
        walkthrough,
        shipped,
        progress: progress && migrateProgress(name, progress),
        confirmed: shipped ? null : confirmed,
      },
    );
    this.#byLab.set(lab, session);
    // Reload the session when its file changes. Shipped files only change while their authors edit them.
    this.#unwatchFileByLab.set(
      lab,
      this.deps.files.watch(name, (changedFile) => {
        const changed = enforceConfirmedRights(changedFile, confirmed);
        session.replace(changed.walkthrough, changed.problems);
      }),
    );
    this.#unwatchLabs ??= this.deps.client.subscribe('labs', {}, (labs) =>
      this.#closeDestroyed(labs.map((one) => one.name)),
    );
    this.#notify(lab, session);
    return session;
  }

  /**
   * Closes the sessions whose labs were destroyed. A busy session stays open, because a jump to another step can
   * destroy its lab and deploy it again.
   */
  #closeDestroyed(labs: readonly string[]): void {
    for (const [lab, session] of this.#byLab) {
      if (labs.includes(lab)) this.#seenLabs.add(lab);
      else if (this.#seenLabs.has(lab) && !session.isWorking) this.close(lab);
    }
  }

  /**
   * Returns the session of a lab, restoring it if necessary.
   * @throws LabError 'input/unknown' if the lab has no walkthrough
   */
  async require(lab: string): Promise<WalkthroughSession> {
    const session = await this.#restore(lab);
    if (session !== null) return session;
    throw new LabError('input/unknown', `${lab} has no walkthrough.`, { field: 'lab', fix: 'Start one first.' });
  }

  /** Returns the session of a lab, or null. After a restart of Quorate, it is recreated from the stored progress. */
  async #restore(lab: string): Promise<WalkthroughSession | null> {
    const existing = this.#byLab.get(lab);
    if (existing !== undefined) return existing;
    const entry = Object.entries(await this.deps.progress.all()).find(([, progress]) => progress.lab === lab);
    if (entry === undefined) return null;
    const [name, progress] = entry;
    const file = await this.deps.files.read(name);
    const request = await this.deps.findLabRequest(lab);
    const isSuitable = request !== null && file.walkthrough !== null && isLabSuitable(file.walkthrough, request);
    // A concurrent call may have restored the session in the meantime.
    const restored = this.#byLab.get(lab);
    if (restored !== undefined) return restored;
    return isSuitable ? this.open(name, lab, file, progress, progress.confirmed ?? []) : null;
  }

  close(lab: string): void {
    this.#unwatchFileByLab.get(lab)?.();
    this.#unwatchFileByLab.delete(lab);
    this.#seenLabs.delete(lab);
    this.#byLab.get(lab)?.close();
    if (this.#byLab.delete(lab)) this.#notify(lab, null);
  }

  #notify(lab: string, session: WalkthroughSession | null): void {
    for (const listener of this.#listeners) if (listener.lab === lab) listener.follow(session);
  }
}

/** Whether a lab with this request is suitable as one of the labs that the walkthrough uses. */
export const isLabSuitable = (walkthrough: Walkthrough, request: LabRequest): boolean =>
  listWalkthroughLabs(walkthrough).some((needs) => explainUnsuitableLab(needs, request) === null);
