import { LabError, toWireError, type WireError } from '../../shared/errors.ts';
import type { LabRecipe, RecipeCard } from '../../shared/model/recipe-card.ts';
import type { Images } from '../engines/images/images.ts';
import type { Labs } from '../core/labs/labs.ts';
import { readRequestOrGuess } from '../core/labs/lab-view.ts';
import { getRecipeListing } from '../products/index.ts';
import type { RecipeStore } from '../core/recipe-folders/recipe-store.ts';
import { getLabRecipe } from '../core/recipes/catalogue.ts';
import type { Recipe } from '../core/recipes/recipe.ts';
import type { NeedConsents } from '../core/runs/need-consents.ts';

/** How often the recipe folder of a watched lab is polled for changes. */
const folderPollIntervalMs = 5000;

/**
 * Provides recipe cards: the descriptions of recipes that the app and the command line show. They can be fetched once
 * or subscribed to.
 */
export class RecipeCards {
  constructor(
    private readonly deps: {
      readonly recipes: RecipeStore;
      readonly needConsents: Pick<NeedConsents, 'isAllowed' | 'onChange'>;
      readonly images: Pick<Images, 'state'>;
      readonly labs: Pick<Labs, 'requireResources' | 'watchList'>;
    },
  ) {}

  /** @param asksEngine if false, the list never waits for an engine, and the state of each image is `unknown` */
  list(asksEngine = true): Promise<readonly RecipeCard[]> {
    return Promise.all(this.deps.recipes.values().map((recipe) => this.#buildCardWithVersion(recipe, asksEngine)));
  }

  /**
   * Returns the card of the recipe that a lab was deployed with, or the reason why that is unavailable.
   * @throws LabError 'input/unknown' if there is no such lab
   */
  async getLabRecipe(lab: string): Promise<LabRecipe> {
    const { labs, recipes } = this.deps;
    const labListing = await labs.requireResources(lab);
    let recipe: Recipe;
    try {
      recipe = getLabRecipe(recipes, readRequestOrGuess(lab, labListing), labListing);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return { card: null, problem: [error.message, error.fix ?? []].flat().join(' ') };
    }
    const changeSinceDeploy = recipes.describeChangeSinceDeploy(recipe);
    return {
      card: await this.#buildCardWithVersion(recipe),
      ...(changeSinceDeploy === undefined ? {} : { changed: changeSinceDeploy }),
    };
  }

  /**
   * Passes the cards to `onValue` now and after each change, without the states of their images.
   * @returns a function that unsubscribes
   */
  watchList(onValue: (cards: readonly RecipeCard[]) => void, onFailure: (error: WireError) => void): () => void {
    const cards = new LatestValue(() => this.list(/* asksEngine */ false), onValue, onFailure);
    const unsubscribers = [this.deps.recipes.onChange(cards.refresh), this.deps.needConsents.onChange(cards.refresh)];
    return () => {
      for (const unsubscribe of unsubscribers) unsubscribe();
      cards.close();
    };
  }

  /**
   * Passes the result of {@link getLabRecipe} to `onValue` now and after each change. It is read again when the recipe
   * store changes and when a new lab takes the name. A recipe from a folder is also polled, since the user can edit its
   * files.
   * @returns a function that unsubscribes
   */
  watchLab(lab: string, onValue: (recipe: LabRecipe) => void, onFailure: (error: WireError) => void): () => void {
    let folderPollTimer: NodeJS.Timeout | undefined;
    const publishAndPollFolder = (value: LabRecipe) => {
      clearInterval(folderPollTimer);
      const isFromFolder = value.card?.version?.folder !== undefined;
      if (isFromFolder) folderPollTimer = setInterval(latestRecipe.refresh, folderPollIntervalMs).unref();
      onValue(value);
    };
    const latestRecipe = new LatestValue(() => this.getLabRecipe(lab), publishAndPollFolder, onFailure);
    let lastCreatedAt: number | null | undefined;
    const unsubscribers = [
      this.deps.recipes.onChange(latestRecipe.refresh),
      // A new lab with the same name may use another version of the recipe.
      this.deps.labs.watchList((labs) => {
        const createdAt = labs.find(({ name }) => name === lab)?.createdAt;
        if (typeof createdAt === 'number' && createdAt !== lastCreatedAt) latestRecipe.refresh();
        lastCreatedAt = createdAt;
      }),
    ];
    return () => {
      for (const unsubscribe of unsubscribers) unsubscribe();
      clearInterval(folderPollTimer);
      latestRecipe.close();
    };
  }

  async #buildCardWithVersion(recipe: Recipe, asksEngine = true): Promise<RecipeCard> {
    const version = this.deps.recipes.describeVersion(recipe);
    const imageState = asksEngine ? this.deps.images.state(recipe.image) : Promise.resolve('unknown' as const);
    const card = await buildRecipeCard(recipe, imageState);
    if (version !== undefined) return { ...card, version };
    const need = recipe.needToAllow;
    if (need === undefined) return card;
    return { ...card, consent: { need, isGiven: await this.deps.needConsents.isAllowed({ recipe: card.kind, need }) } };
  }
}

/**
 * Builds the card of a recipe: its description, whether it supports drills and loading data, and the state of its
 * image. That state is `unknown` while there is no engine.
 */
export async function buildRecipeCard(
  { info, canary, data }: Recipe,
  imageState: ReturnType<Images['state']>,
): Promise<RecipeCard> {
  // A drill needs a canary.
  const drillFields = canary === undefined ? {} : { drills: { database: canary.database } };
  const dataFields = data === undefined ? {} : ({ loadsData: true, addsData: data.accepts.includes('add') } as const);
  return {
    ...info,
    ...getRecipeListing(info.kind),
    ...drillFields,
    ...dataFields,
    image: await imageState.catch(() => 'unknown' as const),
  };
}

/**
 * Reads a value at once and on each `refresh`, and passes it to `onValue` if it has changed. The results of superseded
 * reads are dropped. A failure is only passed to `onFailure` if there has been no value yet.
 */
class LatestValue<T> {
  #latestReadId = 0;
  #lastJson: string | null = null;

  constructor(
    private readonly read: () => Promise<T>,
    private readonly onValue: (value: T) => void,
    private readonly onFailure: (error: WireError) => void,
  ) {
    this.refresh();
  }

  readonly refresh = (): void => {
    const readId = ++this.#latestReadId;
    const publishIfChanged = (value: T) => {
      const json = JSON.stringify(value);
      if (readId !== this.#latestReadId || json === this.#lastJson) return;
      this.#lastJson = json;
      this.onValue(value);
    };
    // Ignore a failure after the first value: a lab is briefly unavailable while it is replaced, or while the engine
    // restarts.
    const handleReadError = (error: unknown) => {
      const hasPublishedValue = this.#lastJson !== null;
      if (readId === this.#latestReadId && !hasPublishedValue) this.onFailure(toWireError(error));
    };
    Promise.resolve().then(this.read).then(publishIfChanged, handleReadError);
  };

  close(): void {
    this.#latestReadId++; // Supersedes any read that is in progress.
  }
}
