import { createContext, untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { LabError, toWireError, type WireError } from '../../shared/errors.ts';
import type { RunKind } from '../../shared/model/run.ts';
import type { CallInput, CallName, CallOutput } from '../../shared/rpc/rpc.ts';
import { Actions } from './actions.svelte.ts';
import type { Connection } from './connection.svelte.ts';
import type { Bridge } from './dial.ts';
import { Questions } from './questions.svelte.ts';
import { RecipeDialogs } from './recipe-dialogs.svelte.ts';
import { RemedyHandover } from './wanted-remedy.svelte.ts';
import type { Router } from './route.svelte.ts';
import { SnapshotDialogs } from './snapshot-dialogs.svelte.ts';
import { Stores } from './stores.svelte.ts';
import type { Theme } from './theme.svelte.ts';
import { Toasts } from './toasts.svelte.ts';
import { WalkthroughDialogs } from './walkthrough-dialogs.svelte.ts';

/** A run that changes a lab. Its kind is null while only its id is known. */
export interface FollowedRun {
  readonly id: string;
  readonly kind: RunKind | null;
}

/** What all screens share: the client, the values from the backend, and everything that a page has only one of. */
export class Shell {
  readonly stores: Stores;
  readonly toasts = new Toasts();
  readonly questions = new Questions();
  readonly actions = new Actions();
  readonly remedyHandover = new RemedyHandover();
  readonly recipeDialogs = new RecipeDialogs();
  readonly snapshotDialogs = new SnapshotDialogs();
  readonly walkthroughDialogs = new WalkthroughDialogs();
  /** Whether the dialog that starts a challenge is open. */
  asksForChallenge = $state(false);

  /** Runs that this page started, by lab. The backend lists them a moment later. */
  readonly #followed = new SvelteMap<string, FollowedRun>();

  constructor(
    readonly client: Connection,
    readonly router: Router,
    readonly theme: Theme,
    /** Null in a browser. */
    readonly desktop: Pick<Bridge, 'pathOf'> | null = null,
  ) {
    this.stores = new Stores(client);
  }

  /** Whether there is an engine. Reactive. */
  get canDeploy(): boolean {
    return this.client.state === 'open' && this.stores.engine?.state === 'ready';
  }

  /** Remembers the run that changes a lab, so that its screen shows the steps immediately. */
  follow(lab: string, id: string, kind: RunKind | null = null): void {
    // Not a dependency, because an effect that calls this must not run again after `leave`.
    const known = untrack(() => this.#followed.get(lab));
    if (known?.id !== id || known.kind !== kind) this.#followed.set(lab, { id, kind });
  }

  /** The run to show for a lab. Null if there is none, or after {@link leave}. Reactive. */
  runOf(lab: string): FollowedRun | null {
    const listed = this.stores.runs?.find((run) => run.lab === lab);
    return listed === undefined ? (this.#followed.get(lab) ?? null) : { id: listed.id, kind: listed.kind };
  }

  /** Shows the lab again instead of its run, after the user has seen the end of the run. */
  leave(lab: string): void {
    this.#followed.delete(lab);
  }

  /**
   * For calls that create nodes. If their recipe is not approved, it is shown to the user, and the call is made again.
   * @throws LabError 'cancelled' if the user does not approve it
   */
  async callApproved<N extends CallName>(name: N, input: CallInput<N>): Promise<CallOutput<N>> {
    try {
      return await this.client.call(name, input);
    } catch (thrown) {
      const { code, recipeVersion: hash } = toWireError(thrown);
      if (code !== 'input/unapproved' || hash === undefined) throw thrown;
      if (!(await this.recipeDialogs.review({ source: { hash }, purpose: 'approve' })))
        throw new LabError('cancelled', 'Cancelled.');
      return this.client.call(name, input);
    }
  }

  /**
   * Waits for the work of a button, and shows a failure as a toast. Failures that are shown elsewhere have to be caught
   * before.
   */
  async attempt<T>(work: Promise<T>): Promise<T | undefined> {
    try {
      return await work;
    } catch (thrown) {
      this.fail(toWireError(thrown));
      return undefined;
    }
  }

  fail(error: WireError): void {
    if (error.code === 'cancelled') return;
    this.toasts.show({ mark: 'danger', title: error.message, ...(error.fix === undefined ? {} : { note: error.fix }) });
  }
}

/** `app.svelte` sets it, and all components below can use `getShell()`. */
export const [getShell, setShell] = createContext<Shell>();
