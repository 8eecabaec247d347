import { LabError } from '../../../shared/errors.ts';
import {
  shortHash,
  type LookedAtRecipe,
  type RecipeApproval,
  type RecipeReview,
  type RecipeSource,
  type RecipeTestResult,
  type RecipeVersion,
} from '../../../shared/model/recipe-folder.ts';
import type { OtherImages } from '../../engines/images/build-source.ts';
import type { Catalogue, RecipeFolders } from '../recipes/catalogue.ts';
import type { Recipe } from '../recipes/recipe.ts';
import type { RecipeFile } from './format/recipe-file.ts';
import { Approvals } from './storage/approvals.ts';
import type { Compiled, Version } from './storage/compile.ts';
import { ApprovalStore } from './storage/approval-store.ts';
import { imageName, previousImage, recipeImage } from './storage/recipe-images.ts';
import { TestResults } from './storage/test-results.ts';
import { reviewOf } from './storage/review.ts';
import { Versions } from './storage/versions.ts';

export interface RecipeStoreParts {
  readonly builtIn: ReadonlyMap<string, Recipe>;
  /** The folder with the shipped recipes; null for none. */
  readonly shipped: string | null;
  /** Where approvals and copies are kept. */
  readonly state: string;
  /** The file with the results of trials. */
  readonly results: string;
}

/** All recipes: the built-in ones, and the folders that are shipped, added, named by their path, or carried by labs. */
export class RecipeStore implements Catalogue {
  readonly #builtIn: ReadonlyMap<string, Recipe>;
  readonly #versions: Versions;
  readonly #approvals: Approvals;
  readonly #tests: TestResults;
  readonly #listeners = new Set<() => void>();

  constructor({ builtIn, shipped, state, results }: RecipeStoreParts) {
    this.#builtIn = builtIn;
    const kept = new ApprovalStore(state);
    this.#tests = new TestResults(results, kept);
    this.#versions = new Versions([...builtIn.keys()], shipped, kept, this.#tests);
    this.#approvals = new Approvals(this.#versions);
  }

  readonly folders: RecipeFolders = {
    withHash: (...asked) => this.#versions.ofLab(...asked).recipe,
    inFolder: (path) => this.#versions.needInFolder(path).recipe,
    refuseUnapproved: (...asked) => this.#approvals.refuseUnapproved(...asked),
  };

  readonly images: OtherImages = {
    find: (name) => recipeImage(name, (...asked) => this.#approvals.filesToBuild(...asked)),
    wanted: () => {
      const { approvals } = this.#versions.kept.records();
      const newest = new Map(approvals.map(({ name, build }) => [name, imageName(name, build)]));
      return [...this.values().flatMap(({ version, image }) => (version ? image : [])), ...newest.values()].flatMap(
        (name) => [name, previousImage(name)],
      );
    },
  };

  get(name: string): Recipe | undefined {
    return this.#builtIn.get(name) ?? this.#versions.named(name)?.recipe;
  }

  keys(): readonly string[] {
    return [...this.#builtIn.keys(), ...this.#versions.names()];
  }

  values(): readonly Recipe[] {
    return this.keys().flatMap((name) => this.get(name) ?? []);
  }

  /**
   * Calls back when any process has added, removed, approved or tested a recipe.
   * @returns a function that stops this
   */
  onChange(listener: () => void): () => void {
    const stops = [this.#versions.kept.watch(listener), this.#tests.watch(listener)];
    this.#listeners.add(listener);
    return () => {
      for (const stop of stops) stop();
      this.#listeners.delete(listener);
    };
  }

  /** Undefined for a built-in recipe. */
  versionOf({ version }: Pick<Recipe, 'version'>): RecipeVersion | undefined {
    return version === undefined ? undefined : this.#versions.describe(this.#need(version));
  }

  /** Null for a built-in recipe. */
  fileOf({ version }: Pick<Recipe, 'version'>): RecipeFile | null {
    return version === undefined ? null : this.#need(version).file;
  }

  /** Says what has become of a lab's recipe since its deploy. Undefined if nothing has. */
  changeOf(recipe: Pick<Recipe, 'version'>): string | undefined {
    if (recipe.version === undefined) return undefined;
    const version = this.#need(recipe.version);
    const { name } = version.file;
    const { origin, folder } = this.#versions.describe(version);
    const keeps = `This lab keeps version ${shortHash(version.hash)}.`;
    const listed = this.#versions.named(name);
    // A folder with the name of a shipped recipe is no version of that.
    const isReplaced = listed !== undefined && listed !== version && !(folder && this.#versions.isShipped(listed));
    if (isReplaced) return `New labs of ${name} get another version of the recipe. ${keeps}`;
    if (folder === undefined) return origin === 'lab' ? `Its recipe is not on this machine. ${keeps}` : undefined;
    const now = this.#versions.hashIn(folder);
    if (now === null) return `The folder ${folder} is gone. ${keeps}`;
    return now === version.hash ? undefined : `The recipe in ${folder} has changed. ${keeps}`;
  }

  /** Runs nothing. @throws LabError 'input/*' if there is no such recipe, or it is built in */
  look(source: RecipeSource): LookedAtRecipe {
    const { version, problems, warnings } = this.#read(source);
    return { review: version && reviewOf(version, this.#versions, this.#approvals), problems, warnings };
  }

  /** @throws LabError 'input/*' */
  async approve({ hash, ...how }: RecipeApproval): Promise<RecipeReview> {
    const version = this.#need(hash);
    await this.#approvals.approve(version, how);
    this.#changed();
    return reviewOf(version, this.#versions, this.#approvals);
  }

  /** @throws LabError 'input/*' */
  async remove(name: string): Promise<void> {
    await this.#approvals.remove(name);
    this.#changed();
  }

  async keepTest(hash: string, result: RecipeTestResult): Promise<void> {
    await this.#tests.keep(hash, result);
  }

  #read(source: RecipeSource): Compiled {
    if ('path' in source) return this.#versions.inFolder(source.path);
    if ('files' in source) return this.#versions.uploaded(source.files);
    const version = 'hash' in source ? this.#need(source.hash) : this.#needNamed(source.name);
    return { version, problems: [], warnings: [] };
  }

  #need(hash: string): Version {
    const version = this.#versions.byHash(hash);
    if (version !== undefined) return version;
    const fix = 'Open its folder again.';
    throw new LabError('input/unknown', `There is no recipe with the hash ${shortHash(hash)}.`, { field: 'hash', fix });
  }

  #needNamed(name: string): Version {
    const version = this.#versions.named(name);
    if (version !== undefined) return version;
    const why = this.#builtIn.has(name) ? `${name} is built in, and has no folder.` : `There is no recipe "${name}".`;
    const fix = `Recipes that are folders: ${this.#versions.names().join(', ')}. A path begins with \`./\`.`;
    throw new LabError('input/unknown', why, { field: 'recipe', fix });
  }

  /** The watch of the file also tells it, but not on every file system. */
  #changed(): void {
    for (const listener of this.#listeners) listener();
  }
}
