import type { WireError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { Engine } from '../../../engines/engine.ts';
import { buildWalkthroughDraft } from './draft.ts';
import { readCommandsTypedSince } from '../../terminals/shell-history.ts';
import { LabRecording } from './recording.ts';
import type { Recipe } from '../../../core/recipes/recipe.ts';
import { findLabRecipe, type Catalogue } from '../../../core/recipes/catalogue.ts';

export interface RecorderDeps {
  readonly client: Pick<BackendClient, 'subscribe'>;
  readonly engine: Pick<Engine, 'list' | 'copyTailFrom'>;
  readonly recipes: Catalogue<Pick<Recipe, 'info' | 'version'>>;
}

/**
 * Records the commands and changes in one lab, from the recorder's creation until {@link close}, to draft a walkthrough
 * from them.
 */
export class WalkthroughRecorder {
  readonly startedAt = Date.now();
  readonly #recording = new LabRecording();
  readonly #unsubscribe: () => void;

  /**
   * @param onBegin called once the state of the lab is known, so that later changes are recorded
   * @param onEnd called with null when the lab is destroyed, or with an error if there is no such lab
   */
  constructor(
    private readonly lab: string,
    private readonly deps: RecorderDeps,
    onBegin: () => void,
    onEnd: (error: WireError | null) => void,
  ) {
    const onView = (view: LabView) => {
      const hadBegun = this.#hasBegun();
      this.#recording.add(view);
      if (!hadBegun && this.#hasBegun()) onBegin();
    };
    this.#unsubscribe = deps.client.subscribe('lab', { lab }, onView, onEnd);
  }

  /**
   * Returns everything recorded so far as the draft of a walkthrough. It can be called repeatedly.
   * @throws LabError 'engine/*' if the typed commands cannot be read from the nodes
   */
  async buildDraft(): Promise<string> {
    await this.#captureCurrentView();
    const { request } = this.#recording;
    const recipe = request === null ? null : (findLabRecipe(this.deps.recipes, request)?.info ?? null);
    const durationMinutes = Math.max(1, Math.round((Date.now() - this.startedAt) / 60_000));
    return buildWalkthroughDraft(
      this.#recording,
      await readCommandsTypedSince(this.deps.engine, this.lab, this.startedAt),
      recipe,
      durationMinutes,
    );
  }

  close(): void {
    this.#unsubscribe();
  }

  /** The recording begins with the first view from which it learns the lab's request. */
  #hasBegun(): boolean {
    return this.#recording.request !== null;
  }

  /**
   * Adds the lab's current view to the recording, because the views of the subscription arrive with a delay. Does
   * nothing if the lab no longer exists.
   */
  #captureCurrentView(): Promise<void> {
    return new Promise((resolve) => {
      const onView = (view: LabView) => {
        this.#recording.add(view);
        resolve();
        // Unsubscribe later, because this callback can be called before `subscribe` returns.
        queueMicrotask(() => unsubscribe());
      };
      const unsubscribe = this.deps.client.subscribe('lab', { lab: this.lab }, onView, () => resolve());
    });
  }
}
