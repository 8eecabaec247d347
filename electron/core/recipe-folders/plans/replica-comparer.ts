import { createHash } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { usesVirtualMachines } from '../../../../shared/model/request.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { listReplicatingStandbys } from '../../../../shared/verdict/activity.ts';
import { formatLogSize } from '../../../../shared/verdict/role-phrases.ts';
import { nodeCommand } from '../../recipes/commands.ts';
import type { ReplicaComparer, ReplicaDigester, DataLoss, ReplicaPair } from '../../recipes/guard/replica-comparer.ts';
import { describeUnheldWrites, hasOnlyTestRows } from '../../recipes/guard/test-rows.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import type { LabContext } from '../../recipes/lab.ts';
import type { Operator } from '../../steps/step.ts';
import { TestWrite } from '../client/test-write.ts';
import type { FileDatabase, RecipeFile } from '../format/recipe-file.ts';
import { sanitiseScriptText } from '../../../../shared/text/sanitise-script-text.ts';
import { parseStatusLine } from '../observe/status-line.ts';
import { scriptCommand } from '../run-script.ts';
import { canStartEmpty, explainMissingPersistence } from './on-disk.ts';
import { findCauseLine } from '../../../../shared/text/cause-line.ts';

/** How long a follower has to catch up with its primary. */
const baseCatchUpSeconds = 5;

/**
 * Returns a function that computes the checksum of a replica with the recipe's `canary.digest` script, or undefined if
 * the recipe has none.
 */
export function createCanaryDigester({ canary }: RecipeFile): ReplicaDigester | undefined {
  const { digest = null, user = null } = canary ?? {};
  if (digest === null) return undefined;
  return async (operator, node) => {
    const output = await operator.runWithLargeOutput(scriptCommand(node, digest, user));
    // Refuse empty output. Otherwise a script that fails silently would make all replicas look identical.
    if (output === '') throw new LabError('source/unreadable', 'canary.digest has printed nothing.');
    return createHash('sha256').update(output).digest('hex');
  };
}

interface FolderComparerOptions {
  /**
   * Whether a replicating follower counts as up to date if neither an index nor a test write can show that. It is set
   * for actions whose `effect` the recipe does not declare, and which therefore may promote nothing at all.
   */
  readonly trustsReplicatingFollower?: boolean;
  /** The primary whose writes the plan holds back from before the comparison until it has been erased. */
  readonly heldNode?: string | null;
}

/**
 * Lets the guard compare the replicas of a recipe folder's databases. In a pair of replicas, `source` is the one whose
 * writes are at risk, and `survivor` is the one that must have them all. Depending on the recipe's scripts, it compares
 * log positions (the `index` that the status script prints), makes a test write, or compares digests (checksums of the
 * data).
 */
export class FolderReplicaComparer implements ReplicaComparer {
  /**
   * Says why a server would start without its data. Only set if the recipe says whether its servers store their writes
   * on disk (`onDisk`).
   */
  readonly explainEmptyStart?: NonNullable<ReplicaComparer['explainEmptyStart']>;
  /** Says why the failover manager is about to replace a primary. Only set if the recipe has a `givenUp` script. */
  readonly explainPendingFailover?: NonNullable<ReplicaComparer['explainPendingFailover']>;
  /** Set if the recipe has no `onDisk`, so that it is unknown whether a restarted server still has its writes. */
  readonly isPersistenceUnknown?: true;
  readonly #catchUpSeconds: number;

  constructor(
    private readonly file: RecipeFile,
    private readonly lab: LabContext,
    private readonly options: FolderComparerOptions = {},
  ) {
    // Emulated virtual machines are slow.
    this.#catchUpSeconds = baseCatchUpSeconds * (usesVirtualMachines(lab.request) ? 10 : 1);
    // Only a recipe with `onDisk` tells how to find out whether a server would start without its data.
    if (canStartEmpty(file))
      this.explainEmptyStart = (operator, database, node) =>
        explainMissingPersistence(operator, this.#getDatabaseDefinition(database), database, node);
    else this.isPersistenceUnknown = true;
    if (file.databases.some(({ givenUp }) => givenUp !== null)) this.explainPendingFailover = this.#runGivenUpScript;
  }

  /** Runs the recipe's `givenUp` script, which prints why the failover manager intends to replace this primary. */
  async #runGivenUpScript(operator: Operator, database: DatabaseView, node: string): Promise<string | null> {
    const { givenUp: script, user } = this.#getDatabaseDefinition(database);
    if (script === null) return null;
    const { exitCode, stdout, stderr } = await operator.attempt(scriptCommand(node, script, user));
    if (exitCode === 0) return sanitiseScriptText(stdout.trim()) || null;
    return `its failover manager could not be queried: ${sanitiseScriptText(findCauseLine(stderr)) || `exit code ${exitCode}`}`;
  }

  /** Describes the writes of `source` that `survivor` may lack, or returns null if it has them all. */
  findMissingWrites(operator: Operator, pair: ReplicaPair): Promise<string | null> {
    const isSurvivorPrimary = findReplica(pair.database, pair.survivor)?.leads === true;
    return isSurvivorPrimary ? this.#findMissingOnPrimary(operator, pair) : this.#findMissingOnFollower(operator, pair);
  }

  /**
   * Runs the recipe's `unreplicated` script, which prints one line for each part of the data that only this node has. A
   * failed script counts as a possible loss.
   */
  async findUnreplicatedData(operator: Operator, database: DatabaseView, node: string): Promise<DataLoss | null> {
    const { unreplicated: script, user } = this.#getDatabaseDefinition(database);
    // The script needs a running server. Erasing a replica that does not respond needs `force` anyway.
    if (script === null || findReplica(database, node)?.answers !== true) return null;
    const { exitCode, stdout, stderr } = await operator.attempt(scriptCommand(node, script, user));
    const items = stdout.split('\n').flatMap((line) => (line.trim() === '' ? [] : sanitiseScriptText(line, 80)));
    if (items.length === 0 && exitCode === 0) return null;
    const shownItems = items.length > 5 ? [...items.slice(0, 4), `${items.length - 4} more`] : items;
    const description =
      items.length === 0
        ? `${node} may have data that is not replicated: ${sanitiseScriptText(findCauseLine(stderr)) || `exit code ${exitCode}`}`
        : `${node} has the only copy of ${formatList(shownItems)}`;
    return { description, advice: 'Save it first, or store it so that it is replicated.' };
  }

  async isEmpty(operator: Operator, database: DatabaseView, node: string): Promise<boolean> {
    const { empty: script, user } = this.#getDatabaseDefinition(database);
    return script !== null && (await operator.attempt(scriptCommand(node, script, user))).exitCode === 0;
  }

  /**
   * Reports a loss if a test write changes no file on the node, because the server then keeps its writes only in
   * memory.
   */
  async findUnsavedData(operator: Operator, database: DatabaseView, node: string): Promise<DataLoss | null> {
    const rootUser = null;
    const possibleFileOwners = [
      rootUser,
      this.#getDatabaseDefinition(database).user,
      ...this.file.services.map(({ user }) => user),
    ];
    const isSaved = await this.#createTestWrite(database)?.changesFile(operator, node, possibleFileOwners);
    if (isSaved !== false) return null; // Either the write has changed a file, or no test write was possible.
    return {
      description: `${database.short} on ${node} keeps its writes only in memory, so it would start again without any of them`,
      advice: 'Let it store them on disk first.',
    };
  }

  /**
   * Describes the writes of `source` that the surviving follower may lack, or returns null if it has them all. The
   * first method that applies decides:
   * 1. If both replicas have an index, compare these.
   * 2. If the follower replicates, see whether a test write reaches it.
   * 3. If it replicates and `trustsReplicatingFollower` is set, assume that it has all writes.
   * 4. Compare the digests.
   */
  async #findMissingOnFollower(operator: Operator, pair: ReplicaPair): Promise<string | null> {
    const { database, source, survivor } = pair;
    const isReplicating = listReplicatingStandbys(database).some(({ node }) => node === survivor);
    const sourceIndex = await this.#queryIndex(operator, database, source);
    if (sourceIndex !== null) {
      if (isReplicating) await this.#awaitIndex(operator, pair, sourceIndex);
      const survivorIndex = await this.#queryIndex(operator, database, survivor);
      // A status line may give -1 as the index, which the message shows as 0.
      if (survivorIndex !== null)
        return survivorIndex >= sourceIndex ? null : this.#describeGap(pair, Math.max(0, survivorIndex), sourceIndex);
    }

    if (isReplicating) {
      // Writes replicate in order, so a follower that gets a new write has all earlier ones.
      const testWrite = this.#createTestWrite(database);
      const hasArrived = await testWrite?.isReplicated(operator, source, survivor, this.#catchUpSeconds);
      if (hasArrived === true) return null;
      if (hasArrived === false)
        return `${survivor} has not got a new write of ${source} within ${this.#catchUpSeconds} s, and may lack any number of earlier ones`;
      // No test write was possible.
      if (this.options.trustsReplicatingFollower === true) return null;
    }

    if (await this.#haveSameDigest(operator, pair)) return null;
    return `It is unknown which writes of ${source} are missing on ${survivor}, because the status of ${database.short} has no \`index\``;
  }

  /**
   * Describes the writes of `source` that the surviving primary may lack, or returns null if it has them all. Indexes
   * are comparable only within one term: after a promotion, the same number stands for other writes.
   */
  async #findMissingOnPrimary(operator: Operator, pair: ReplicaPair): Promise<string | null> {
    const { database, source, survivor } = pair;
    const [sourceReplica, primary] = [findReplica(database, source), findReplica(database, survivor)];
    const isSameTerm =
      sourceReplica?.leads === false && sourceReplica.term !== null && sourceReplica.term === primary?.term;
    // The fallbacks make this false if either index is unknown.
    const hasPrimaryAllWrites = isSameTerm && (sourceReplica.index ?? Infinity) <= (primary.index ?? -1);
    if (hasPrimaryAllWrites) return null;
    const staysWritable = sourceReplica?.leads === true && source !== this.options.heldNode;
    if (await this.#haveSameDigest(operator, pair)) return staysWritable ? describeUnheldWrites(source) : null;
    const sourceSituation =
      sourceReplica?.leads === true ? `has taken writes of ${database.short}` : `does not replicate from ${survivor}`;
    return `${source} ${sourceSituation}, and it is unknown how many of its writes ${survivor} lacks`;
  }

  #describeGap({ database, source, survivor }: ReplicaPair, survivorIndex: number, sourceIndex: number): string {
    const amount =
      this.#getDatabaseDefinition(database).indexCounts === 'bytes'
        ? formatLogSize(sourceIndex - survivorIndex)
        : String(sourceIndex - survivorIndex);
    return `${survivor} is ${amount} behind ${source} in ${database.short} (index ${survivorIndex} of ${sourceIndex})`;
  }

  /**
   * Queries a node's current index, because the nodes in a view were polled at different times. Returns null if its
   * status has no index.
   */
  async #queryIndex(operator: Operator, database: DatabaseView, node: string): Promise<number | null> {
    const lastPolledIndex = findReplica(database, node)?.index ?? null;
    if (lastPolledIndex === null) return null;
    const parsed = parseStatusLine((await operator.attempt(nodeCommand(node, 'node-status', database.id))).stdout);
    return 'status' in parsed ? (parsed.status.index ?? null) : null;
  }

  /** Waits until the survivor has reached an index, or its time to catch up is over. A timeout is not an error. */
  async #awaitIndex(operator: Operator, { database, survivor }: ReplicaPair, index: number): Promise<void> {
    // `sed` drops whatever the status script prints before its JSON object.
    const indexTestScript = `node-status ${database.id} | sed -n '/^\\s*{/,$p' | jq -en 'input.index >= ${index}' >/dev/null`;
    await operator.attempt(
      nodeCommand(
        survivor,
        'timeout',
        String(this.#catchUpSeconds),
        'sh',
        '-c',
        `until ${indexTestScript}; do sleep 0.2; done`,
      ),
    );
  }

  /**
   * Whether both replicas have the same data, apart from the canary's writes. False if the recipe has no digest for
   * this database.
   */
  async #haveSameDigest(operator: Operator, { database, source, survivor }: ReplicaPair): Promise<boolean> {
    const readDigest = database.id === this.file.canary?.database ? createCanaryDigester(this.file) : undefined;
    if (readDigest === undefined) return false;
    // Without an earlier digest, `hasOnlyTestRows` just tests whether the digests of the two replicas are equal.
    return (await hasOnlyTestRows(readDigest, operator, { source, survivor }, /* digestBeforeFault */ null)) === true;
  }

  /** Prepares a write with the recipe's `canary` scripts. Undefined if the canary does not write to this database. */
  #createTestWrite({ id }: DatabaseView): TestWrite | undefined {
    const { canary } = this.file;
    return canary?.database === id ? new TestWrite(canary, this.lab) : undefined;
  }

  #getDatabaseDefinition({ id }: DatabaseView): FileDatabase {
    const database = this.file.databases.find((one) => one.id === id);
    if (database === undefined) throw new LabError('internal', `The recipe has no database ${id}.`);
    return database;
  }
}
