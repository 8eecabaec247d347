import { LabError } from '../../../shared/errors.ts';
import type { LabSummary } from '../../../shared/model/lab.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { WalkthroughView } from '../../../shared/walkthrough/view.ts';
import {
  listWalkthroughLabs,
  explainUnsuitableLab,
  type Walkthrough,
  type WalkthroughFile,
} from '../../../shared/walkthrough/walkthrough.ts';
import { isOfEarlierLab, readLabId } from '../../engines/lab-id.ts';
import type { WalkthroughsDeps } from './deps.ts';
import { enforceConfirmedRights } from './session/host-rights.ts';
import { WalkthroughSession, type SessionStart } from './session/session.ts';
import { formerWalkthroughLabs } from './storage/course.ts';
import type { WalkthroughProgress } from './storage/progress-store.ts';
import { migrateProgress } from './storage/shipped-progress.ts';
import { findOlderImageError } from './older-images.ts';

/**
 * The registry of open walkthroughs (sessions), at most one per lab. A session reloads when its file changes, and
 * closes when its lab is destroyed.
 */
export class WalkthroughSessions {
  readonly #sessionsByLab = new Map<string, WalkthroughSession>();
  readonly #unwatchFileByLab = new Map<string, () => void>();
  readonly #listeners = new Set<{
    readonly lab: string;
    readonly onSessionChange: (session: WalkthroughSession | null) => void;
  }>();
  /**
   * The labs of sessions that have appeared in the list of labs. Only these count as destroyed when they are missing
   * from the list, because a new lab takes a moment to appear.
   */
  readonly #labsOnceListed = new Set<string>();
  #unwatchLabs: (() => void) | null = null;

  constructor(private readonly deps: WalkthroughsDeps) {}

  /** Returns the session of a lab, if one is open. */
  get(lab: string): WalkthroughSession | undefined {
    return this.#sessionsByLab.get(lab);
  }

  closeAll(): void {
    this.#unwatchLabs?.();
    for (const lab of [...this.#sessionsByLab.keys()]) this.close(lab);
  }

  /**
   * Calls `onView` with the view of a lab's walkthrough, or null if it has none, and again after each change. Returns a
   * function that unsubscribes.
   */
  watch(lab: string, onView: (view: WalkthroughView | null) => void): () => void {
    let unwatchSession = () => {};
    let isSubscribed = true;
    // Switches the subscription to the lab's new session, or to none.
    const switchToSession = (session: WalkthroughSession | null) => {
      if (!isSubscribed) return;
      unwatchSession();
      unwatchSession = session?.watch(onView) ?? (() => undefined);
      if (session === null) onView(null);
    };
    const listener = { lab, onSessionChange: switchToSession };
    this.#listeners.add(listener);
    void this.#findOrResume(lab).then(switchToSession, () => switchToSession(null));
    return () => {
      isSubscribed = false;
      this.#listeners.delete(listener);
      unwatchSession();
    };
  }

  /**
   * Opens a session in a lab, replacing any other there. Returns null if the file has errors, or if its labs need
   * privileges on this machine that the user has not confirmed.
   * @param userConsents what the user has allowed this file to do. The list has the text of each condition that may run
   *   a command to check the user's progress, and one special entry if the file may use privileges on this machine. A
   *   file that is shipped with Quorate needs no consent
   */
  open(
    walkthroughName: string,
    { lab, labId }: Pick<SessionStart, 'lab' | 'labId'>,
    file: WalkthroughFile,
    progress: WalkthroughProgress | null,
    userConsents: readonly string[],
  ): WalkthroughSession | null {
    // For a file that lacks consent to its privileges, `walkthrough` is null, just as for a file with errors.
    const { walkthrough, shipped } = enforceConfirmedRights(file, userConsents);
    if (walkthrough === null) return null;
    this.close(lab);
    const saveProgress = (newProgress: WalkthroughProgress) => this.deps.progress.save(walkthroughName, newProgress);
    const session = new WalkthroughSession(
      { ...this.deps, saveProgress },
      {
        name: walkthroughName,
        lab,
        labId,
        walkthrough,
        shipped,
        progress: progress === null ? null : migrateProgress(walkthroughName, progress),
        // Null means that all conditions may run.
        approvedConditions: shipped ? null : userConsents,
      },
    );
    this.#sessionsByLab.set(lab, session);
    // Reload the session when its file changes. The edited file may ask for more privileges, so check it again.
    this.#unwatchFileByLab.set(
      lab,
      this.deps.fileReader.watch(walkthroughName, (changedFile) => {
        const reloaded = enforceConfirmedRights(changedFile, userConsents);
        session.replaceWalkthrough(reloaded.walkthrough, reloaded.problems);
      }),
    );
    // All sessions share one subscription to the list of labs, which the first session starts.
    this.#unwatchLabs ??= this.deps.client.subscribe('labs', {}, (listedLabs) =>
      this.#closeSessionsOfDestroyedLabs(listedLabs),
    );
    this.#notify(lab, session);
    return session;
  }

  /**
   * Closes the sessions whose labs were destroyed. A busy session stays open, because a jump to another step can
   * destroy its lab and deploy it again. But no session stays open beside a lab that is not its own.
   */
  #closeSessionsOfDestroyedLabs(listedLabs: readonly LabSummary[]): void {
    for (const [lab, session] of this.#sessionsByLab) {
      const listed = listedLabs.find(({ name }) => name === lab);
      if (session.binding.isOther(listed?.labId)) void this.closeIfReplaced(session);
      else if (listed !== undefined) this.#labsOnceListed.add(lab);
      else if (this.#labsOnceListed.has(lab) && !session.isOperationRunning) this.close(lab);
    }
  }

  /** Closes a session if the engine confirms that another lab has the name of its own. The list of labs can lag. */
  async closeIfReplaced(session: WalkthroughSession): Promise<void> {
    const { lab, binding } = session;
    // If the engine does not respond, the session stays, and its binding still protects the other lab.
    const isReplaced = binding.isOther(await this.deps.engine.list(lab).then(readLabId, () => null));
    if (isReplaced && this.#sessionsByLab.get(lab) === session) this.close(lab);
  }

  /**
   * Returns the session of a lab, resuming it if necessary.
   * @throws LabError 'input/unknown' if the lab has no walkthrough
   */
  async require(lab: string): Promise<WalkthroughSession> {
    const session = await this.#findOrResume(lab);
    if (session !== null) return session;
    throw new LabError('input/unknown', `${lab} has no walkthrough.`, { field: 'lab', fix: 'Start one first.' });
  }

  /**
   * Returns the session of a lab, or null. After a restart of Quorate, the session is resumed from the stored progress,
   * which includes the user's consents (`confirmed`). The lab must be the same, and must still suit the walkthrough,
   * whose file may have changed.
   */
  async #findOrResume(lab: string): Promise<WalkthroughSession | null> {
    const existing = this.#sessionsByLab.get(lab);
    if (existing !== undefined) return existing;
    const entry = Object.entries(await this.deps.progress.readAll()).find(([, progress]) => progress.lab === lab);
    if (entry === undefined) return null;
    const [walkthroughName, progress] = entry;
    const file = await this.deps.fileReader.read(walkthroughName);
    const [request, resources] = await Promise.all([this.deps.findLabRequest(lab), this.deps.engine.list(lab)]);
    const labId = readLabId(resources);
    const isSuitable =
      request !== null &&
      !isOfEarlierLab(progress.labId, labId) &&
      file.walkthrough !== null &&
      canContinueInLab(walkthroughName, file.walkthrough, request) &&
      (await findOlderImageError(this.deps.engine, lab, walkthroughName, file)) === null;
    // A concurrent call may have resumed the session in the meantime.
    const resumedMeanwhile = this.#sessionsByLab.get(lab);
    if (resumedMeanwhile !== undefined) return resumedMeanwhile;
    return isSuitable
      ? this.open(
          walkthroughName,
          { lab, labId: labId ?? progress.labId ?? null },
          file,
          progress,
          progress.confirmed ?? [],
        )
      : null;
  }

  close(lab: string): void {
    this.#unwatchFileByLab.get(lab)?.();
    this.#unwatchFileByLab.delete(lab);
    this.#labsOnceListed.delete(lab);
    this.#sessionsByLab.get(lab)?.close();
    if (this.#sessionsByLab.delete(lab)) this.#notify(lab, null);
  }

  #notify(lab: string, session: WalkthroughSession | null): void {
    for (const listener of this.#listeners) if (listener.lab === lab) listener.onSessionChange(session);
  }
}

/** Whether a lab with this request is one of the labs that the walkthrough uses, or used in an earlier release. */
export const canContinueInLab = (name: string, walkthrough: Walkthrough, request: LabRequest): boolean =>
  [...listWalkthroughLabs(walkthrough), ...(formerWalkthroughLabs[name] ?? [])].some(
    (requirements) => explainUnsuitableLab(requirements, request) === null,
  );
