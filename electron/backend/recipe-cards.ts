import { LabError, toWireError, type WireError } from '../../shared/errors.ts';
import type { LabRecipe, RecipeCard } from '../../shared/model/recipe-card.ts';
import type { Images } from '../engines/images/images.ts';
import type { Labs } from '../core/labs/labs.ts';
import { labelledRequest } from '../core/labs/lab-view.ts';
import { listingOf } from '../products/index.ts';
import type { RecipeStore } from '../core/recipe-folders/recipe-store.ts';
import { recipeOf } from '../core/recipes/catalogue.ts';
import type { Recipe } from '../core/recipes/recipe.ts';

/** Milliseconds between two looks at the folder of a watched lab's recipe. */
const folderInterval = 5000;

/** What screens and the command line get to know about recipes. */
export class RecipeCards {
  constructor(
    private readonly parts: {
      readonly recipes: RecipeStore;
      readonly images: Pick<Images, 'state'>;
      readonly labs: Pick<Labs, 'find' | 'watchList'>;
    },
  ) {}

  list(): Promise<readonly RecipeCard[]> {
    return Promise.all(this.parts.recipes.values().map((recipe) => this.#card(recipe)));
  }

  /** @throws LabError 'input/unknown' if there is no such lab */
  async ofLab(lab: string): Promise<LabRecipe> {
    const { labs, recipes } = this.parts;
    const found = await labs.find(lab);
    let recipe: Recipe;
    try {
      recipe = recipeOf(recipes, labelledRequest(lab, found), found);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return { card: null, problem: [error.message, error.fix ?? []].flat().join(' ') };
    }
    const changed = recipes.changeOf(recipe);
    return { card: await this.#card(recipe), ...(changed === undefined ? {} : { changed }) };
  }

  /** Passes on {@link list} now and after each change. @returns a function that stops this */
  watchList(push: (cards: readonly RecipeCard[]) => void, end: (error: WireError) => void): () => void {
    const cards = new Newest(() => this.list(), push, end);
    const stop = this.parts.recipes.onChange(cards.update);
    return () => {
      stop();
      cards.close();
    };
  }

  /** The same for {@link ofLab}. */
  watchLab(lab: string, push: (recipe: LabRecipe) => void, end: (error: WireError) => void): () => void {
    let timer: NodeJS.Timeout | undefined;
    const pushAndWait = (value: LabRecipe) => {
      clearInterval(timer);
      if (value.card?.version?.folder !== undefined) timer = setInterval(recipe.update, folderInterval).unref();
      push(value);
    };
    const recipe = new Newest(() => this.ofLab(lab), pushAndWait, end);
    let made: number | null | undefined;
    const stops = [
      this.parts.recipes.onChange(recipe.update),
      // A new lab with this name can bring another version.
      this.parts.labs.watchList((labs) => {
        const now = labs.find(({ name }) => name === lab)?.createdAt;
        if (typeof now === 'number' && now !== made) recipe.update();
        made = now;
      }),
    ];
    return () => {
      for (const stop of stops) stop();
      clearInterval(timer);
      recipe.close();
    };
  }

  async #card(recipe: Recipe): Promise<RecipeCard> {
    const version = this.parts.recipes.versionOf(recipe);
    const card = await cardOf(recipe, this.parts.images.state(recipe.image));
    return version === undefined ? card : { ...card, version };
  }
}

/** The card of a recipe. The state of its image is `unknown` while there is no engine. */
export async function cardOf({ info, canary, data }: Recipe, state: ReturnType<Images['state']>): Promise<RecipeCard> {
  const drills = canary === undefined ? {} : { drills: { database: canary.database } };
  const loads = data === undefined ? {} : ({ loadsData: true, addsData: data.accepts.includes('add') } as const);
  return { ...info, ...listingOf(info.kind), ...drills, ...loads, image: await state.catch(() => 'unknown' as const) };
}

/**
 * Reads a value at once and after each `update`, and passes it on if it differs. Only a failure of the first reading
 * ends it.
 */
class Newest<T> {
  #asked = 0;
  #last: string | null = null;

  constructor(
    private readonly read: () => Promise<T>,
    private readonly push: (value: T) => void,
    private readonly end: (error: WireError) => void,
  ) {
    this.update();
  }

  readonly update = (): void => {
    const asked = ++this.#asked;
    const pass = (value: T) => {
      const text = JSON.stringify(value);
      if (asked !== this.#asked || text === this.#last) return;
      this.#last = text;
      this.push(value);
    };
    // A lab is gone for a moment while it is replaced, and so is an engine that restarts.
    const fail = (error: unknown) => asked === this.#asked && this.#last === null && this.end(toWireError(error));
    Promise.resolve().then(this.read).then(pass, fail);
  };

  close(): void {
    this.#asked++;
  }
}
