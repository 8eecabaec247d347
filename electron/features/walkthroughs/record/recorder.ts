import type { WireError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Client } from '../../../../shared/rpc/client.ts';
import type { Engine } from '../../../engines/engine.ts';
import { draftOf } from './draft.ts';
import { typedSince } from '../../terminals/shell-history.ts';
import { Recording } from './recording.ts';
import type { Recipe } from '../../../core/recipes/recipe.ts';
import { knownRecipeOf, type Catalogue } from '../../../core/recipes/catalogue.ts';

export interface RecorderDeps {
  readonly client: Pick<Client, 'subscribe'>;
  readonly engine: Pick<Engine, 'list' | 'copyEndFrom'>;
  readonly recipes: Catalogue<Pick<Recipe, 'info' | 'version'>>;
}

/** Records what is typed and done in a lab, from its creation until {@link close}. */
export class Recorder {
  /** Milliseconds since 1970. */
  readonly since = Date.now();
  readonly #recording = new Recording();
  readonly #unsubscribe: () => void;

  /**
   * @param onBegin called once the state of the lab is known: later changes are recorded
   * @param onEnd called if the lab no longer exists, or with an error if there is no such lab
   */
  constructor(
    private readonly lab: string,
    private readonly deps: RecorderDeps,
    onBegin: () => void,
    onEnd: (error: WireError | null) => void,
  ) {
    const take = (view: LabView) => {
      const isFirst = this.#recording.request === null;
      this.#recording.add(view);
      if (isFirst && this.#recording.request !== null) onBegin();
    };
    this.#unsubscribe = deps.client.subscribe('lab', { lab }, take, onEnd);
  }

  /**
   * Everything until now, as the draft of a walkthrough. Can be asked again.
   * @throws LabError 'engine/*' if the commands cannot be read from the nodes
   */
  async draft(): Promise<string> {
    await this.#look();
    const { request } = this.#recording;
    const recipe = (request && knownRecipeOf(this.deps.recipes, request))?.info ?? null;
    const minutes = Math.max(1, Math.round((Date.now() - this.since) / 60_000));
    return draftOf(this.#recording, await typedSince(this.deps.engine, this.lab, this.since), recipe, minutes);
  }

  close(): void {
    this.#unsubscribe();
  }

  /** Takes the present state of the lab, since views arrive with a delay. Does nothing if the lab no longer exists. */
  #look(): Promise<void> {
    return new Promise((resolve) => {
      const take = (view: LabView) => {
        this.#recording.add(view);
        resolve();
        // It can be called before `subscribe` returns.
        queueMicrotask(() => unsubscribe());
      };
      const unsubscribe = this.deps.client.subscribe('lab', { lab: this.lab }, take, () => resolve());
    });
  }
}
