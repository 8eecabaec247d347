import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import type { DraftRequest } from '../../shared/model/request.ts';
import { createContext, untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { LabError, toWireError, type WireError } from '../../shared/errors.ts';
import type { RunKind } from '../../shared/model/run.ts';
import type { CallInput, CallName, CallOutput } from '../../shared/rpc/rpc.ts';
import { PaletteActions } from './actions.svelte.ts';
import type { BackendConnection } from './connection.svelte.ts';
import type { DesktopBridge } from './dial.ts';
import { LabDialogs } from './lab-dialogs.svelte.ts';
import { askToAllowNeed } from './need-consent.ts';
import { ConfirmationDialogs } from './questions.svelte.ts';
import { RecipeDialogs } from './recipe-dialogs.svelte.ts';
import { RemedyHandover } from './remedy-handover.svelte.ts';
import type { Router } from './route.svelte.ts';
import { SnapshotDialogs } from './snapshot-dialogs.svelte.ts';
import { BackendStores } from './stores.svelte.ts';
import type { Theme } from './theme.svelte.ts';
import { Toasts } from './toasts.svelte.ts';
import { WalkthroughDialogs } from './walkthrough-dialogs.svelte.ts';

interface DialogDeploy {
  readonly lab: string;
  readonly recipe: RecipeCard;
  readonly request: DraftRequest;
}

/** A run that changes a lab. Its kind is null while only its id is known. */
export interface FollowedRun {
  readonly id: string;
  readonly kind: RunKind | null;
}

/**
 * The application context that all screens share: the backend connection, the latest values from the backend, the
 * router, and the page's singletons such as toasts, dialogs and the command palette.
 */
export class Shell {
  readonly stores: BackendStores;
  readonly toasts = new Toasts();
  readonly questions = new ConfirmationDialogs();
  readonly actions = new PaletteActions();
  readonly remedyHandover = new RemedyHandover();
  readonly labDialogs = new LabDialogs();
  readonly recipeDialogs = new RecipeDialogs();
  readonly snapshotDialogs = new SnapshotDialogs();
  readonly walkthroughDialogs = new WalkthroughDialogs();
  isChallengeDialogOpen = $state(false);
  /** What the deploy dialog has last started, so that the user can correct it after a failure. */
  lastDialogDeploy = $state.raw<DialogDeploy | null>(null);
  /** Set to open the deploy dialog with these values. */
  deployToEdit = $state.raw<DialogDeploy | null>(null);
  /** The manual page that is open, or null while the manual is closed. */
  manualPage = $state<string | null>(null);
  /** The heading at which the manual opens, or `''` for the top of the page. */
  manualAnchor = $state('');

  /** The runs that this page started, by lab. They are shown even while the backend does not list them. */
  readonly #followedRuns = new SvelteMap<string, FollowedRun>();
  readonly #panelRunIds = new SvelteMap<string, string | null>();

  constructor(
    readonly client: BackendConnection,
    readonly router: Router,
    readonly theme: Theme,
    /** The desktop app's bridge, or null in a browser. */
    readonly desktop: Pick<DesktopBridge, 'pathOf' | 'saving'> | null = null,
  ) {
    this.stores = new BackendStores(client);
  }

  /** Whether the backend is connected and its engine is ready. Reactive. */
  get canDeploy(): boolean {
    return this.client.state === 'open' && this.stores.engine?.state === 'ready';
  }

  /** Opens a page of the manual, e.g. `docs/faults.md`, at a heading. */
  openManual(page: string, anchor: string): void {
    this.manualPage = page;
    this.manualAnchor = anchor;
  }

  /** Remembers the run that changes a lab, so that its screen shows the steps immediately. */
  followRun(lab: string, id: string, kind: RunKind | null = null): void {
    // The read is untracked. Otherwise `dismissRun` would rerun an effect that calls this method, and the run would be
    // followed again.
    const previous = untrack(() => this.#followedRuns.get(lab));
    if (untrack(() => this.#panelRunIds.get(lab)) === null) this.#panelRunIds.set(lab, id);
    if (previous?.id !== id || previous.kind !== kind) this.#followedRuns.set(lab, { id, kind });
  }

  /**
   * Returns the run to show for a lab: the one that the backend lists, or else the one that this page follows. Null if
   * there is neither. Reactive.
   */
  findRun(lab: string): FollowedRun | null {
    const listedRun = this.stores.runs?.find((run) => run.lab === lab);
    return listedRun === undefined ? (this.#followedRuns.get(lab) ?? null) : { id: listedRun.id, kind: listedRun.kind };
  }

  /** Shows the lab again instead of its run, after the user has seen the run finish. */
  dismissRun(lab: string): void {
    this.#followedRuns.delete(lab);
    this.#panelRunIds.delete(lab);
  }

  /**
   * Shows a run beside the canvas of the lab screen, although its kind has a page of its own.
   * @param id null for the run that is about to start
   */
  showRunAsPanel(lab: string, id: string | null): void {
    this.#panelRunIds.set(lab, id);
  }

  isRunShownAsPanel(lab: string, id: string): boolean {
    return this.#panelRunIds.has(lab) && (this.#panelRunIds.get(lab) ?? id) === id;
  }

  /**
   * Makes a backend call that creates nodes. If their recipe or layer is not approved, or a need is not allowed, asks
   * the user, and retries the call.
   * @throws LabError 'cancelled' if the user does not approve it
   */
  async callWithRecipeApproval<N extends CallName>(name: N, input: CallInput<N>): Promise<CallOutput<N>> {
    try {
      return await this.#callWithFolderApproval(name, input);
    } catch (thrown) {
      const { layerToApprove: layer } = toWireError(thrown);
      if (layer === undefined) throw thrown;
      const review = await this.client.call('layer.look', layer);
      if (!(await this.recipeDialogs.reviewLayer(review))) throw new LabError('cancelled', 'Cancelled.');
      await this.client.call('layer.approve', { ...layer, layerVersion: review.layerVersion });
      return this.callWithNeedConsent(name, input);
    }
  }

  async #callWithFolderApproval<N extends CallName>(name: N, input: CallInput<N>): Promise<CallOutput<N>> {
    try {
      return await this.callWithNeedConsent(name, input);
    } catch (thrown) {
      const { code, recipeVersion: hash } = toWireError(thrown);
      if (code !== 'input/unapproved' || hash === undefined) throw thrown;
      if (!(await this.recipeDialogs.review({ source: { hash }, purpose: 'approve' })))
        throw new LabError('cancelled', 'Cancelled.');
      return this.callWithNeedConsent(name, input);
    }
  }

  /**
   * Makes a backend call that can deploy a lab. For each privilege that is not allowed, asks the user, and retries.
   * @throws LabError 'cancelled' if the user does not allow it
   */
  async callWithNeedConsent<N extends CallName>(name: N, input: CallInput<N>): Promise<CallOutput<N>> {
    try {
      return await this.client.call(name, input);
    } catch (thrown) {
      const { needToAllow } = toWireError(thrown);
      if (needToAllow === undefined) throw thrown;
      if (!(await askToAllowNeed(this, needToAllow))) throw new LabError('cancelled', 'Cancelled.');
      return this.callWithNeedConsent(name, input);
    }
  }

  /**
   * Waits for an operation that the user has started. On failure, shows the error as a toast and resolves to undefined.
   * To show an error elsewhere, catch it before.
   */
  async awaitOrShowError<T>(work: Promise<T>): Promise<T | undefined> {
    try {
      return await work;
    } catch (thrown) {
      this.showError(toWireError(thrown));
      return undefined;
    }
  }

  /** Shows an error in a toast, unless it only says that the user has cancelled. @returns the toast's id, or null */
  showError({ code, message, fix }: WireError): number | null {
    if (code === 'cancelled') return null;
    return this.toasts.show({ mark: 'danger', title: message, ...(fix === undefined ? {} : { note: fix }) });
  }
}

/** The Svelte context for the shell. `app.svelte` sets it, and all components below can call `getShell()`. */
export const [getShell, setShell] = createContext<Shell>();
