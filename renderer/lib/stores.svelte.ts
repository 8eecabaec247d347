import type { DamagedFile } from '../../shared/model/damaged-file.ts';
import type { EngineHealth } from '../../shared/model/engine.ts';
import { toWireError, type WireError } from '../../shared/errors.ts';
import type { LabSummary } from '../../shared/model/lab.ts';
import type { ImageState } from '../../shared/model/recipe.ts';
import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';
import type { ResultEntry } from '../../shared/model/result.ts';
import type { RunView } from '../../shared/model/run.ts';
import type { WalkthroughCard } from '../../shared/walkthrough/walkthrough.ts';

/**
 * Reactive copies of the backend's topics that all screens need: the engine, labs, runs, results, recipes and
 * walkthroughs. Most are null until their first value arrives.
 */
export class BackendStores {
  #engine = $state.raw<EngineHealth | null>(null);
  #labs = $state.raw<readonly LabSummary[] | null>(null);
  #runs = $state.raw<readonly RunView[] | null>(null);
  #results = $state.raw<readonly ResultEntry[] | null>(null);
  #recipes = $state.raw<readonly RecipeCard[] | null>(null);
  #imageStateByRecipe = $state.raw<Readonly<Record<string, ImageState | WireError>>>({});
  /** The recipes, each with the latest state of its node image. */
  readonly #recipesWithImageState = $derived(
    this.#recipes?.map((recipe): RecipeCard => {
      const stateOrError = this.#imageStateByRecipe[recipe.kind] ?? recipe.image;
      const hasBuildFailed = typeof stateOrError !== 'string';
      return hasBuildFailed
        ? { ...recipe, image: 'to-build', imageError: stateOrError }
        : { ...recipe, image: stateOrError };
    }) ?? null,
  );
  #walkthroughs = $state.raw<readonly WalkthroughCard[]>([]);
  #recipesError = $state.raw<WireError | null>(null);
  #damagedFiles = $state.raw<readonly DamagedFile[] | null>(null);
  #onFileDamaged: (file: DamagedFile) => void = () => undefined;

  constructor(private readonly client: BackendClient) {
    client.subscribe('engine', {}, (value) => (this.#engine = value));
    client.subscribe('images', {}, (value) => (this.#imageStateByRecipe = value));
    client.subscribe('recipes', {}, (value) => (this.#recipes = value));
    client.subscribe('labs', {}, (value) => (this.#labs = value));
    client.subscribe('runs', {}, (value) => (this.#runs = value));
    client.subscribe('results', {}, (value) => (this.#results = value));
    client.subscribe('walkthroughs', {}, (value) => (this.#walkthroughs = value));
    client.subscribe('damaged', {}, (files) => {
      // Announce only newly damaged files. The first update lists files that were damaged before the app was opened, so
      // all of those count as known.
      const knownFiles = this.#damagedFiles ?? files;
      this.#damagedFiles = files;
      for (const file of files) if (!knownFiles.some(({ path }) => path === file.path)) this.#onFileDamaged(file);
    });
    void this.loadRecipes();
  }

  /** The files of the state folder that were found damaged, and have been moved aside. */
  get damagedFiles(): readonly DamagedFile[] {
    return this.#damagedFiles ?? [];
  }

  /** Sets the callback for a file that is found damaged while the app is open. */
  onFileDamaged(callback: (file: DamagedFile) => void): void {
    this.#onFileDamaged = callback;
  }

  get engine(): EngineHealth | null {
    return this.#engine;
  }

  get labs(): readonly LabSummary[] | null {
    return this.#labs;
  }

  /** The runs that are in progress, or that have failed and wait for the user's decision. */
  get runs(): readonly RunView[] | null {
    return this.#runs;
  }

  /** The results of all labs, newest first. */
  get results(): readonly ResultEntry[] | null {
    return this.#results;
  }

  /** The walkthroughs, with the user's progress. Empty until the backend responds. */
  get walkthroughs(): readonly WalkthroughCard[] {
    return this.#walkthroughs;
  }

  /**
   * Finds the run that is taking a snapshot of a lab. That run has paused the nodes, and resuming one would corrupt the
   * snapshot.
   */
  findSnapshotRun(lab: string): RunView | undefined {
    return this.#runs?.find((run) => run.lab === lab && run.kind === 'take-snapshot' && run.state === 'running');
  }

  get recipes(): readonly RecipeCard[] | null {
    return this.#recipesWithImageState;
  }

  get recipesError(): WireError | null {
    return this.#recipesError;
  }

  lab(name: string): LabSummary | undefined {
    return this.#labs?.find((lab) => lab.name === name);
  }

  recipe(kind: string): RecipeCard | undefined {
    return this.#recipesWithImageState?.find((recipe) => recipe.kind === kind);
  }

  async recheckEngine(): Promise<void> {
    if (this.#engine?.notes?.some(({ isFromPreflight }) => isFromPreflight))
      await this.client.call('engine.preflight', {});
    this.#engine = await this.client.call('engine.look', {});
    await this.loadRecipes();
  }

  async loadRecipes(): Promise<void> {
    try {
      this.#recipes = await this.client.call('recipe.list', {});
      this.#recipesError = null;
    } catch (error) {
      this.#recipesError = toWireError(error);
    }
  }
}
