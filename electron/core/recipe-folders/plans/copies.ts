import { createHash } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { hasMachines } from '../../../../shared/model/request.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { inSync } from '../../../../shared/verdict/activity.ts';
import { logSize } from '../../../../shared/verdict/copy-words.ts';
import { on } from '../../recipes/commands.ts';
import type { Copies, Digest, Loss, Pair } from '../../recipes/guard/copies.ts';
import { hasOnlyTestRows } from '../../recipes/guard/own-data.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { Lab } from '../../recipes/lab.ts';
import type { Operator } from '../../steps/step.ts';
import { TestWrite } from '../client/test-write.ts';
import type { FileDatabase, RecipeFile } from '../format/recipe-file.ts';
import { foreignText } from '../foreign-text.ts';
import { readStatusLine } from '../observe/status-line.ts';
import { scriptOn } from '../run-script.ts';
import { canStartEmpty, whyNotOnDisk } from './on-disk.ts';
import { causeLine } from '../../../../shared/text/cause-line.ts';

/** How long a follower has to catch up with its primary. */
const catchUpSeconds = 5;

/**
 * Returns a function that computes the checksum of a replica with the recipe's `canary.digest` script, or undefined if
 * the recipe has none.
 */
export function digestOf({ canary }: RecipeFile): Digest | undefined {
  const { digest = null, user = null } = canary ?? {};
  if (digest === null) return undefined;
  return async (operator, node) => {
    const printed = await operator.read(scriptOn(node, digest, user));
    // Refuse empty output, or a script that fails silently would make all replicas look identical.
    if (printed === '') throw new LabError('source/unreadable', 'canary.digest has printed nothing.');
    return createHash('sha256').update(printed).digest('hex');
  };
}

/**
 * Lets the data-loss guard compare the replicas of a recipe folder's databases, using what the recipe's scripts offer:
 * the `index` of the status line, a digest, or a test write with the canary.
 */
export class FolderCopies implements Copies {
  readonly startsEmpty?: NonNullable<Copies['startsEmpty']>;
  readonly givenUp?: NonNullable<Copies['givenUp']>;
  readonly isDiskUnknown?: true;
  readonly #catchUpSeconds: number;

  /**
   * @param trustsConnected whether a connected follower counts as up to date if the recipe offers no way to compare it
   */
  constructor(
    private readonly file: RecipeFile,
    private readonly lab: Lab,
    private readonly trustsConnected = false,
  ) {
    this.#catchUpSeconds = catchUpSeconds * (hasMachines(lab.request) ? 10 : 1);
    if (canStartEmpty(file))
      this.startsEmpty = (operator, database, node) =>
        whyNotOnDisk(operator, this.#getDeclaration(database), database, node);
    else this.isDiskUnknown = true;
    if (file.databases.some(({ givenUp }) => givenUp !== null)) this.givenUp = this.#givenUp;
  }

  async #givenUp(operator: Operator, database: DatabaseView, node: string): Promise<string | null> {
    const { givenUp: script, user } = this.#getDeclaration(database);
    if (script === null) return null;
    const { exitCode, stdout, stderr } = await operator.attempt(scriptOn(node, script, user));
    if (exitCode === 0) return foreignText(stdout.trim()) || null;
    return `its manager could not be asked: ${foreignText(causeLine(stderr)) || `exit code ${exitCode}`}`;
  }

  lacks(operator: Operator, pair: Pair): Promise<string | null> {
    const isPrimary = replicaOn(pair.database, pair.keeper)?.leads === true;
    return isPrimary ? this.#findMissingOnPrimary(operator, pair) : this.#findMissingOnFollower(operator, pair);
  }

  async unreplicated(operator: Operator, database: DatabaseView, node: string): Promise<Loss | null> {
    const { unreplicated: script, user } = this.#getDeclaration(database);
    // The script needs a running server. Erasing a replica that does not respond needs `force` anyway.
    if (script === null || replicaOn(database, node)?.answers !== true) return null;
    const { exitCode, stdout, stderr } = await operator.attempt(scriptOn(node, script, user));
    const items = stdout.split('\n').flatMap((line) => (line.trim() === '' ? [] : foreignText(line, 80)));
    if (items.length === 0 && exitCode === 0) return null;
    const shownItems = items.length > 5 ? [...items.slice(0, 4), `${items.length - 4} more`] : items;
    const what =
      items.length === 0
        ? `${node} may have data that is not replicated: ${foreignText(causeLine(stderr)) || `exit code ${exitCode}`}`
        : `${node} has the only copy of ${listed(shownItems)}`;
    return { what, instead: 'Save it first, or store it so that it is replicated.' };
  }

  async isEmpty(operator: Operator, database: DatabaseView, node: string): Promise<boolean> {
    const { empty, user } = this.#getDeclaration(database);
    return empty !== null && (await operator.attempt(scriptOn(node, empty, user))).exitCode === 0;
  }

  async unsaved(operator: Operator, database: DatabaseView, node: string): Promise<Loss | null> {
    const users = [null, this.#getDeclaration(database).user, ...this.file.services.map(({ user }) => user)];
    const isSaved = await this.#createTestWrite(database)?.changesFile(operator, node, users);
    if (isSaved !== false) return null;
    return {
      what: `${database.short} on ${node} keeps its writes only in memory, so it would start again without any of them`,
      instead: 'Let it store them on disk first.',
    };
  }

  /** Describes the writes of `source` that the surviving follower may lack, or returns null if it has them all. */
  async #findMissingOnFollower(operator: Operator, pair: Pair): Promise<string | null> {
    const { database, source, keeper } = pair;
    const follows = inSync(database).some(({ node }) => node === keeper);
    const sourceIndex = await this.#queryIndex(operator, database, source);
    if (sourceIndex !== null && follows) await this.#awaitIndex(operator, pair, sourceIndex);
    const survivorIndex = sourceIndex === null ? null : await this.#queryIndex(operator, database, keeper);
    if (sourceIndex !== null && survivorIndex !== null)
      return survivorIndex >= sourceIndex ? null : this.#describeGap(pair, Math.max(0, survivorIndex), sourceIndex);
    const arrives = follows
      ? await this.#createTestWrite(database)?.reaches(operator, source, keeper, this.#catchUpSeconds)
      : null;
    if (arrives === false)
      return `${keeper} has not got a new write of ${source} within ${this.#catchUpSeconds} s, and may lack any number of earlier ones`;
    if (arrives === true || (follows && this.trustsConnected) || (await this.#haveSameDigest(operator, pair)))
      return null;
    return `It is unknown which writes of ${source} are missing on ${keeper}, because the status of ${database.short} has no \`index\``;
  }

  /**
   * Describes the writes of `source` that the surviving primary may lack, or returns null if it has them all. Indexes
   * are comparable only within one term: after a promotion, the same number stands for other writes.
   */
  async #findMissingOnPrimary(operator: Operator, pair: Pair): Promise<string | null> {
    const { database, source, keeper } = pair;
    const [sourceReplica, primary] = [replicaOn(database, source), replicaOn(database, keeper)];
    const isSameTerm =
      sourceReplica?.leads === false && sourceReplica.term !== null && sourceReplica.term === primary?.term;
    if (isSameTerm && (sourceReplica.index ?? Infinity) <= (primary.index ?? -1)) return null;
    if (await this.#haveSameDigest(operator, pair)) return null;
    const why =
      sourceReplica?.leads === true ? `has taken writes of ${database.short}` : `does not replicate from ${keeper}`;
    return `${source} ${why}, and it is unknown how many of its writes ${keeper} lacks`;
  }

  #describeGap({ database, source, keeper }: Pair, survivorIndex: number, sourceIndex: number): string {
    const amount =
      this.#getDeclaration(database).indexCounts === 'bytes'
        ? logSize(sourceIndex - survivorIndex)
        : String(sourceIndex - survivorIndex);
    return `${keeper} is ${amount} behind ${source} in ${database.short} (index ${survivorIndex} of ${sourceIndex})`;
  }

  /**
   * Queries a node's current index, because the nodes in a view were polled at different times. Returns null if its
   * status has no index.
   */
  async #queryIndex(operator: Operator, database: DatabaseView, node: string): Promise<number | null> {
    if ((replicaOn(database, node)?.index ?? null) === null) return null;
    const parsed = readStatusLine((await operator.attempt(on(node, 'node-status', database.id))).stdout);
    return 'status' in parsed ? (parsed.status.index ?? null) : null;
  }

  async #awaitIndex(operator: Operator, { database, keeper }: Pair, index: number): Promise<void> {
    const hasReachedIndex = `node-status ${database.id} | sed -n '/^\\s*{/,$p' | jq -en 'input.index >= ${index}' >/dev/null`;
    await operator.attempt(
      on(keeper, 'timeout', String(this.#catchUpSeconds), 'sh', '-c', `until ${hasReachedIndex}; do sleep 0.2; done`),
    );
  }

  async #haveSameDigest(operator: Operator, { database, source, keeper }: Pair): Promise<boolean> {
    const digest = database.id === this.file.canary?.database ? digestOf(this.file) : undefined;
    return digest !== undefined && (await hasOnlyTestRows(digest, operator, { source, keeper }, null)) === true;
  }

  #createTestWrite({ id }: DatabaseView): TestWrite | undefined {
    const { canary } = this.file;
    return canary?.database === id ? new TestWrite(canary, this.lab) : undefined;
  }

  #getDeclaration({ id }: DatabaseView): FileDatabase {
    const database = this.file.databases.find((one) => one.id === id);
    if (database === undefined) throw new LabError('internal', `The recipe has no database ${id}.`);
    return database;
  }
}
