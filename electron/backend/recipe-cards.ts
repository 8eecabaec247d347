import { LabError, toWireError, type WireError } from '../../shared/errors.ts';
import type { LabRecipe, RecipeCard } from '../../shared/model/recipe-card.ts';
import type { Images } from '../engines/images/images.ts';
import type { Labs } from '../core/labs/labs.ts';
import { readRequestOrGuess } from '../core/labs/lab-view.ts';
import { getRecipeListing } from '../products/index.ts';
import type { RecipeStore } from '../core/recipe-folders/recipe-store.ts';
import { getLabRecipe } from '../core/recipes/catalogue.ts';
import type { Recipe } from '../core/recipes/recipe.ts';

/** How often the recipe folder of a watched lab is polled for changes. */
const folderPollIntervalMs = 5000;

/**
 * Provides recipe cards, the descriptions of recipes that the app's screens and the command line show, once or as
 * subscriptions.
 */
export class RecipeCards {
  constructor(
    private readonly deps: {
      readonly recipes: RecipeStore;
      readonly images: Pick<Images, 'state'>;
      readonly labs: Pick<Labs, 'find' | 'watchList'>;
    },
  ) {}

  list(): Promise<readonly RecipeCard[]> {
    return Promise.all(this.deps.recipes.values().map((recipe) => this.#card(recipe)));
  }

  /**
   * Returns the card of the recipe that a lab was deployed with, or the reason why that is unavailable.
   * @throws LabError 'input/unknown' if there is no such lab
   */
  async getLabRecipe(lab: string): Promise<LabRecipe> {
    const { labs, recipes } = this.deps;
    const labListing = await labs.find(lab);
    let recipe: Recipe;
    try {
      recipe = getLabRecipe(recipes, readRequestOrGuess(lab, labListing), labListing);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return { card: null, problem: [error.message, error.fix ?? []].flat().join(' ') };
    }
    const changeSinceDeploy = recipes.describeChangeSinceDeploy(recipe);
    return {
      card: await this.#card(recipe),
      ...(changeSinceDeploy === undefined ? {} : { changed: changeSinceDeploy }),
    };
  }

  /** Pushes the result of {@link list} now and after each change. @returns a function that unsubscribes */
  watchList(push: (cards: readonly RecipeCard[]) => void, end: (error: WireError) => void): () => void {
    const cards = new LatestValue(() => this.list(), push, end);
    const stop = this.deps.recipes.onChange(cards.update);
    return () => {
      stop();
      cards.close();
    };
  }

  /**
   * Pushes the result of {@link getLabRecipe} now and after each change. It is read again when the recipe store
   * changes, when a new lab takes the name, and every few seconds if the recipe comes from a folder, whose files the
   * user can edit.
   * @returns a function that unsubscribes
   */
  watchLab(lab: string, push: (recipe: LabRecipe) => void, end: (error: WireError) => void): () => void {
    let timer: NodeJS.Timeout | undefined;
    const pushAndPollFolder = (value: LabRecipe) => {
      clearInterval(timer);
      if (value.card?.version?.folder !== undefined)
        timer = setInterval(latestRecipe.update, folderPollIntervalMs).unref();
      push(value);
    };
    const latestRecipe = new LatestValue(() => this.getLabRecipe(lab), pushAndPollFolder, end);
    let lastCreatedAt: number | null | undefined;
    const stops = [
      this.deps.recipes.onChange(latestRecipe.update),
      // A new lab with the same name may use another version of the recipe.
      this.deps.labs.watchList((labs) => {
        const createdAt = labs.find(({ name }) => name === lab)?.createdAt;
        if (typeof createdAt === 'number' && createdAt !== lastCreatedAt) latestRecipe.update();
        lastCreatedAt = createdAt;
      }),
    ];
    return () => {
      for (const stop of stops) stop();
      clearInterval(timer);
      latestRecipe.close();
    };
  }

  async #card(recipe: Recipe): Promise<RecipeCard> {
    const version = this.deps.recipes.describeVersion(recipe);
    const card = await buildRecipeCard(recipe, this.deps.images.state(recipe.image));
    return version === undefined ? card : { ...card, version };
  }
}

/**
 * Builds the card of a recipe: its description, whether it supports drills (it has a canary) and loading data, and the
 * state of its image. That state is `unknown` while there is no engine.
 */
export async function buildRecipeCard(
  { info, canary, data }: Recipe,
  state: ReturnType<Images['state']>,
): Promise<RecipeCard> {
  const drillFields = canary === undefined ? {} : { drills: { database: canary.database } };
  const dataFields = data === undefined ? {} : ({ loadsData: true, addsData: data.accepts.includes('add') } as const);
  return {
    ...info,
    ...getRecipeListing(info.kind),
    ...drillFields,
    ...dataFields,
    image: await state.catch(() => 'unknown' as const),
  };
}

/**
 * Reads a value at once and after each `update`, and pushes it if it has changed. The results of superseded reads are
 * dropped. Only a failure before the first value ends the subscription.
 */
class LatestValue<T> {
  #latestReadId = 0;
  #lastJson: string | null = null;

  constructor(
    private readonly read: () => Promise<T>,
    private readonly push: (value: T) => void,
    private readonly end: (error: WireError) => void,
  ) {
    this.update();
  }

  readonly update = (): void => {
    const readId = ++this.#latestReadId;
    const pushIfChanged = (value: T) => {
      const text = JSON.stringify(value);
      if (readId !== this.#latestReadId || text === this.#lastJson) return;
      this.#lastJson = text;
      this.push(value);
    };
    // Ignore a failure after the first value: a lab is briefly gone while it is replaced, and so is an engine that
    // restarts.
    const fail = (error: unknown) => {
      const hasPushedValue = this.#lastJson !== null;
      if (readId === this.#latestReadId && !hasPushedValue) this.end(toWireError(error));
    };
    Promise.resolve().then(this.read).then(pushIfChanged, fail);
  };

  close(): void {
    this.#latestReadId++; // Supersedes any read that is in progress.
  }
}
