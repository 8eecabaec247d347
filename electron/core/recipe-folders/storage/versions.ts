import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { LabError } from '../../../../shared/errors.ts';
import { shortenHash, type FolderProblem, type RecipeVersion } from '../../../../shared/model/recipe-folder.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { labelKeys } from '../../../engines/labels.ts';
import type { TarFile } from '../../../lib/tar.ts';
import type { RecipeNetworks } from '../../recipes/catalogue.ts';
import { checkRecipeFile } from '../format/check-recipe-file.ts';
import { readRecipeCached } from './read-cached.ts';
import {
  compileRecipe,
  compileFolder,
  type CompileResult,
  type RecipeTextParser,
  type CompiledVersion,
} from './compile.ts';
import {
  readRecipeFolder,
  readUpload,
  resolveRecipeFolder,
  fingerprintFolder,
  type FolderFiles,
} from './folder-files.ts';
import type { ApprovalStore } from './approval-store.ts';
import { supersededVersionHashes, adaptRecipeToOldImage, readHelperPrograms } from './superseded-versions.ts';
import { buildRecipeManifest, computeVersionHash, parseRecipeManifest, type RecipeManifest } from './version.ts';
import type { RecipeTestResults } from './test-results.ts';

/** The maximum number of uploaded recipes that are held in memory while they await approval. */
const maxPendingUploads = 8;

/**
 * Finds the versions of recipe folders by name, hash or path, and compiles (parses) them lazily. None of their code
 * runs.
 * A *version* is the content of a folder at one time, identified by its hash. Its *manifest* is its recipe.yaml with
 * the digests of its other files. A version comes from one of these places:
 * - The recipes that are shipped with Quorate.
 * - A folder, or an upload from a browser.
 * - The labels of a lab's networks, which hold only the manifest.
 * - The approval store, which records each version that the user has allowed to run. An approval is marked as `added`
 *   if the user has also added that version to the list of recipes, so that the recipe's name stands for it.
 */
export class RecipeFolderVersions {
  /** One object for each hash, so that callers can compare recipes by identity. */
  readonly #versionsByHash = new Map<string, CompiledVersion>();
  readonly #shippedByName = new Map<string, CompiledVersion>();
  /** The folder in which this process last saw each version, by hash. */
  readonly #foldersByHash = new Map<string, string>();
  readonly #uploads = new Map<string, readonly TarFile[]>();
  /**
   * The cached hash of each folder, which is valid while the folder's fingerprint is unchanged. A screen polls the
   * hash, and a folder can be large.
   */
  readonly #hashesByFolder = new Map<string, { readonly fingerprint: string; readonly hash: string }>();
  #shippedNames: readonly string[] | undefined;

  /**
   * @param builtInNames the names of the built-in recipes, which no folder may take
   * @param shippedRecipesPath null if no recipes are shipped
   */
  constructor(
    private readonly builtInNames: readonly string[],
    private readonly shippedRecipesPath: string | null,
    readonly approvalStore: ApprovalStore,
    private readonly testResults: Pick<RecipeTestResults, 'find'>,
  ) {}

  listShippedNames(): readonly string[] {
    this.#shippedNames ??= listRecipeFolders(this.shippedRecipesPath);
    return this.#shippedNames;
  }

  /** Lists the names of the shipped recipe folders, followed by those that the user has added. */
  listNames(): readonly string[] {
    const added = this.approvalStore
      .readRecords()
      .approvals.flatMap(({ name, added: isAdded }) => (isAdded ? name : []));
    return [...new Set([...this.listShippedNames(), ...added.toSorted()])].filter(
      (name) => !this.builtInNames.includes(name),
    );
  }

  /**
   * Returns the version that a new lab of this name gets. A recipe that the user has added takes precedence over a
   * shipped recipe of the same name.
   */
  findByName(name: string): CompiledVersion | undefined {
    const added = this.approvalStore.readRecords().approvals.find((one) => one.added && one.name === name);
    return added === undefined ? this.findShipped(name) : this.findByHash(added.hash);
  }

  /** Returns the shipped version of a recipe, if there is one. @throws LabError 'internal' if it is invalid */
  findShipped(name: string): CompiledVersion | undefined {
    if (this.shippedRecipesPath === null || !this.listShippedNames().includes(name)) return undefined;
    const known = this.#shippedByName.get(name);
    if (known !== undefined) return known;
    const { version, problems } = this.#intern(
      compileFolder(readRecipeFolder(resolveRecipeFolder(join(this.shippedRecipesPath, name)))),
    );
    if (version === null)
      throw new LabError('internal', `Quorate's recipe ${name} is damaged: ${problems.map(formatProblem).join(' ')}`);
    this.#shippedByName.set(name, version);
    return version;
  }

  isShipped({ hash, file }: CompiledVersion): boolean {
    return this.findShipped(file.name)?.hash === hash;
  }

  /** Finds a version that this process has seen, or that is stored with an approval. */
  findByHash(hash: string): CompiledVersion | undefined {
    const known = this.#versionsByHash.get(hash);
    if (known !== undefined) return known;
    const approval = this.approvalStore.readRecords().approvals.find((one) => one.hash === hash);
    const manifest = approval === undefined ? null : this.approvalStore.readManifest(approval);
    if (approval === undefined || manifest === null) return undefined;
    return this.#intern(compileRecipe(manifest, this.#chooseParser(approval.name, manifest))).version ?? undefined;
  }

  /**
   * Returns the version that a lab was deployed with. It tries the versions that this process has seen, the lab's
   * labels, the approval store, and the shipped recipe of that name. The result must have the lab's hash and name.
   * @param networks the lab's networks, whose labels hold the manifest
   * @throws LabError 'source/unreadable'
   */
  getLabVersion(name: string, hash: string, networks: RecipeNetworks): CompiledVersion {
    const version =
      this.#versionsByHash.get(hash) ??
      this.#compileFromLabels(name, hash, networks) ??
      this.findByHash(hash) ??
      this.findShipped(name);
    if (version?.hash === hash && version.file.name === name) return version;
    throw unreadableRecipeError(
      name,
      'the label of its network is missing or damaged.',
      `If you have the folder of version ${shortenHash(String(hash))}, add it.`,
    );
  }

  /**
   * Compiles the manifest in the labels of a lab's networks. Returns null if no label has an intact one with this hash.
   * @throws LabError 'source/unreadable' if its recipe.yaml is invalid
   */
  #compileFromLabels(name: string, hash: string, networks: RecipeNetworks): CompiledVersion | null {
    const manifest = networks
      .map(({ labels }) => parseRecipeManifest(labels[labelKeys.recipeFile], hash))
      .find(Boolean);
    if (!manifest) return null;
    const { version, problems } = this.#intern(compileRecipe(manifest, this.#chooseParser(name, manifest)));
    const [problem] = problems;
    if (problem !== undefined)
      throw unreadableRecipeError(name, formatProblem(problem), 'Another version of Quorate may have deployed it.');
    return version;
  }

  /**
   * Reads and compiles the recipe in a folder.
   * @param path an absolute path
   * @throws LabError 'input/invalid' if it is not a recipe at all
   */
  loadFolder(path: string): CompileResult {
    const folder = resolveRecipeFolder(path);
    const compiled = this.#compileWithAllChecks(readRecipeFolder(folder));
    if (compiled.version !== null) this.#foldersByHash.set(compiled.version.hash, folder);
    return compiled;
  }

  /**
   * Like {@link loadFolder}, but returns only a valid version.
   * @throws LabError 'input/invalid', also for validation errors
   */
  requireValidFolder(path: string): CompiledVersion {
    const { version, problems } = this.loadFolder(path);
    if (version !== null) return version;
    const [firstProblem, ...otherProblems] = problems.map(formatProblem);
    throw new LabError('input/invalid', `The recipe in ${path} has a mistake: ${firstProblem}`, {
      field: 'recipe',
      ...(otherProblems.length === 0 ? {} : { detail: otherProblems.join('\n') }),
      fix: `\`${formatShellLine(['quorate', 'validate', path])}\` explains all of them.`,
    });
  }

  /**
   * Compiles the files that a browser has uploaded, and holds the latest valid uploads in memory for their approval.
   */
  loadUpload(files: Parameters<typeof readUpload>[0]): CompileResult {
    const upload = readUpload(files);
    const compiled = this.#compileWithAllChecks(upload);
    if (compiled.version === null) return compiled;
    // Delete first, so that a repeated upload moves to the end of the map, where the newest are.
    this.#uploads.delete(compiled.version.hash);
    this.#uploads.set(compiled.version.hash, upload.files);
    for (const oldestHash of [...this.#uploads.keys()].slice(0, -maxPendingUploads)) this.#uploads.delete(oldestHash);
    return compiled;
  }

  /** Returns the folder in which this process has seen a version, if any. */
  findFolder({ hash }: CompiledVersion): string | undefined {
    return this.#foldersByHash.get(hash);
  }

  /** Whether this process has seen the version's files, and not just the manifest in a lab's labels. */
  hasSeenFiles({ hash }: CompiledVersion): boolean {
    return this.#foldersByHash.has(hash) || this.#uploads.has(hash);
  }

  /**
   * Returns the files of this version: from its upload, from the copy stored with its approval, or from its folder (for
   * a shipped version, the one inside Quorate). Returns null if none of these is available, or the folder has changed.
   */
  findFiles(version: CompiledVersion): readonly TarFile[] | null {
    const { hash, file } = version;
    const isShipped = this.shippedRecipesPath !== null && this.isShipped(version);
    const savedFiles = this.#uploads.get(hash) ?? this.approvalStore.readFiles(hash);
    const folder = isShipped ? resolveRecipeFolder(join(this.shippedRecipesPath, file.name)) : this.findFolder(version);
    if (savedFiles !== null) return savedFiles;
    if (folder === undefined) return null;
    const currentFiles = readRecipeFolder(folder).files;
    return computeVersionHash(buildRecipeManifest(currentFiles)) === hash ? currentFiles : null;
  }

  /** Returns the hash of a folder's current content, even if that is invalid. Returns null if the folder is gone. */
  hashFolder(folder: string): string | null {
    const fingerprint = fingerprintFolder(folder);
    if (fingerprint === null) return null;
    const known = this.#hashesByFolder.get(folder);
    const hash =
      known?.fingerprint === fingerprint
        ? known.hash
        : computeVersionHash(buildRecipeManifest(readRecipeFolder(folder).files));
    this.#hashesByFolder.set(folder, { fingerprint, hash });
    return hash;
  }

  /**
   * Describes a version: the result of its last test, and its origin. The origin is `shipped`, `added` to the catalogue
   * by the user, read from a `folder`, or only known from the labels of a `lab`.
   */
  describe(version: CompiledVersion): RecipeVersion {
    const { hash } = version;
    const { approvals } = this.approvalStore.readRecords();
    const approval = approvals.find((one) => one.hash === hash);
    const test = this.testResults.find(hash);
    const testField = test === undefined ? {} : { test };
    if (this.isShipped(version)) return { hash, origin: 'shipped', ...testField };
    const folder = this.findFolder(version) ?? approval?.folder;
    // An approval is `partial` if the user has approved only the manifest from a lab's labels.
    const wasApprovedWithFiles = approval !== undefined && approval.partial !== true;
    const hasFiles = this.hasSeenFiles(version) || wasApprovedWithFiles;
    const originIfNotAdded = hasFiles ? 'folder' : 'lab';
    const origin = approval?.added ? 'added' : originIfNotAdded;
    return { hash, origin, ...(folder === undefined ? {} : { folder }), ...testField };
  }

  /**
   * Chooses the function that parses a version's recipe.yaml, which is normally `readRecipeCached`. The exception is a
   * *superseded* version, which an older lab may still use: an earlier version of a shipped recipe whose scripts can
   * lose data. Its parser substitutes the current scripts, adapted to the old image that the lab's nodes run.
   */
  #chooseParser(name: string, manifest: RecipeManifest): RecipeTextParser {
    const { shippedRecipesPath } = this;
    const isSuperseded = supersededVersionHashes.includes(computeVersionHash(manifest));
    const shippedVersion = isSuperseded ? this.findShipped(name) : undefined;
    if (shippedVersion === undefined || shippedRecipesPath === null) return readRecipeCached;
    return (text) => {
      const supersededResult = readRecipeCached(text);
      const oldRecipe = supersededResult.recipe;
      const programs = readHelperPrograms(name, shippedRecipesPath);
      return {
        ...supersededResult,
        recipe: oldRecipe === null ? null : adaptRecipeToOldImage(shippedVersion.file, oldRecipe, programs),
      };
    };
  }

  /** Compiles files that the user has supplied, with the full validation that also refuses the built-in names. */
  #compileWithAllChecks(files: FolderFiles): CompileResult {
    return this.#intern(compileFolder(files, (text) => checkRecipeFile(text, { reservedNames: this.builtInNames })));
  }

  /** Registers a compiled version. If its hash is already known, the result has the known object instead. */
  #intern(compiled: CompileResult): CompileResult {
    if (compiled.version === null) return compiled;
    const version = this.#versionsByHash.get(compiled.version.hash) ?? compiled.version;
    this.#versionsByHash.set(version.hash, version);
    return { ...compiled, version };
  }
}

const unreadableRecipeError = (name: string, reason: string, fix: string): LabError =>
  new LabError('source/unreadable', `The lab's recipe ${name} cannot be read: ${reason}`, {
    fix: `${fix} Terminals, faults and destroy still work.`,
  });

const formatProblem = ({ file, line, message }: FolderProblem): string => `${file}:${line}: ${message}`;

function listRecipeFolders(folder: string | null): readonly string[] {
  if (folder === null || !existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((name) => existsSync(join(folder, name, 'recipe.yaml')))
    .toSorted();
}
