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

/** The built-in recipes and the paths that a `RecipeStore` works with. */
export interface RecipeStoreParts {
  readonly builtIn: ReadonlyMap<string, Recipe>;
  /** The folder that contains the recipe folders shipped with Quorate, or null for none. */
  readonly shipped: string | null;
  /** The folder in which approvals and copies of recipe folders are stored. */
  readonly state: string;
  /** The path of the file with the results of trials. */
  readonly results: string;
}

/**
 * The catalogue of all recipes: the built-in ones, and the recipe folders that are shipped with Quorate, added by the
 * user, named by their path, or embedded in the labels of a lab. It also reviews, approves and removes recipe folders.
 */
export class RecipeStore implements Catalogue {
  readonly #builtIn: ReadonlyMap<string, Recipe>;
  readonly #versions: Versions;
  readonly #approvals: Approvals;
  readonly #tests: TestResults;
  readonly #listeners = new Set<() => void>();

  constructor({ builtIn, shipped, state, results }: RecipeStoreParts) {
    this.#builtIn = builtIn;
    const approvalStore = new ApprovalStore(state);
    this.#tests = new TestResults(results, approvalStore);
    this.#versions = new Versions([...builtIn.keys()], shipped, approvalStore, this.#tests);
    this.#approvals = new Approvals(this.#versions);
  }

  readonly folders: RecipeFolders = {
    withHash: (...args) => this.#versions.ofLab(...args).recipe,
    inFolder: (path) => this.#versions.needInFolder(path).recipe,
    refuseUnapproved: (...args) => this.#approvals.refuseUnapproved(...args),
  };

  readonly images: OtherImages = {
    find: (name) => recipeImage(name, (...args) => this.#approvals.filesToBuild(...args)),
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
   * Calls the listener when any process has added, removed, approved or tested a recipe.
   * @returns a function that unsubscribes
   */
  onChange(listener: () => void): () => void {
    const stops = [this.#versions.kept.watch(listener), this.#tests.watch(listener)];
    this.#listeners.add(listener);
    return () => {
      for (const stop of stops) stop();
      this.#listeners.delete(listener);
    };
  }

  /** Describes the version and origin of a recipe folder. Returns undefined for a built-in recipe. */
  versionOf({ version }: Pick<Recipe, 'version'>): RecipeVersion | undefined {
    return version === undefined ? undefined : this.#versions.describe(this.#requireByHash(version));
  }

  /** Returns the parsed `recipe.yaml` of a recipe folder, or null for a built-in recipe. */
  fileOf({ version }: Pick<Recipe, 'version'>): RecipeFile | null {
    return version === undefined ? null : this.#requireByHash(version).file;
  }

  /** Describes how a lab's recipe has changed since the lab was deployed. Returns undefined if it has not. */
  changeOf(recipe: Pick<Recipe, 'version'>): string | undefined {
    if (recipe.version === undefined) return undefined;
    const version = this.#requireByHash(recipe.version);
    const { name } = version.file;
    const { origin, folder } = this.#versions.describe(version);
    const keepsVersionText = `This lab keeps version ${shortHash(version.hash)}.`;
    const current = this.#versions.named(name);
    // A folder that only shares its name with a shipped recipe is not a version of that recipe.
    const isReplaced = current !== undefined && current !== version && !(folder && this.#versions.isShipped(current));
    if (isReplaced) return `New labs of ${name} get another version of the recipe. ${keepsVersionText}`;
    if (folder === undefined)
      return origin === 'lab' ? `Its recipe is not on this machine. ${keepsVersionText}` : undefined;
    const folderHash = this.#versions.hashIn(folder);
    if (folderHash === null) return `The folder ${folder} is gone. ${keepsVersionText}`;
    return folderHash === version.hash ? undefined : `The recipe in ${folder} has changed. ${keepsVersionText}`;
  }

  /**
   * Reads and validates a recipe folder for the user's review, without running any of its code.
   * @throws LabError 'input/*' if there is no such recipe, or it is built in
   */
  look(source: RecipeSource): LookedAtRecipe {
    const { version, problems, warnings } = this.#read(source);
    return { review: version && reviewOf(version, this.#versions, this.#approvals), problems, warnings };
  }

  /** Records the user's approval of a version, and returns its updated review. @throws LabError 'input/*' */
  async approve({ hash, ...options }: RecipeApproval): Promise<RecipeReview> {
    const version = this.#requireByHash(hash);
    await this.#approvals.approve(version, options);
    this.#notifyListeners();
    return reviewOf(version, this.#versions, this.#approvals);
  }

  /** Removes a recipe that the user has added. @throws LabError 'input/*' */
  async remove(name: string): Promise<void> {
    await this.#approvals.remove(name);
    this.#notifyListeners();
  }

  async keepTest(hash: string, result: RecipeTestResult): Promise<void> {
    await this.#tests.keep(hash, result);
  }

  #read(source: RecipeSource): Compiled {
    if ('path' in source) return this.#versions.inFolder(source.path);
    if ('files' in source) return this.#versions.uploaded(source.files);
    const version = 'hash' in source ? this.#requireByHash(source.hash) : this.#requireByName(source.name);
    return { version, problems: [], warnings: [] };
  }

  #requireByHash(hash: string): Version {
    const version = this.#versions.byHash(hash);
    if (version !== undefined) return version;
    const fix = 'Open its folder again.';
    throw new LabError('input/unknown', `There is no recipe with the hash ${shortHash(hash)}.`, { field: 'hash', fix });
  }

  #requireByName(name: string): Version {
    const version = this.#versions.named(name);
    if (version !== undefined) return version;
    const why = this.#builtIn.has(name) ? `${name} is built in, and has no folder.` : `There is no recipe "${name}".`;
    const fix = `Recipes that are folders: ${this.#versions.names().join(', ')}. A path begins with \`./\`.`;
    throw new LabError('input/unknown', why, { field: 'recipe', fix });
  }

  /** Notifies the listeners directly. The file watcher does so too, but does not work on every file system. */
  #notifyListeners(): void {
    for (const listener of this.#listeners) listener();
  }
}
