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

/** Seconds in which a follower has to get what its primary has. */
const catchUp = 5;

/** The recipe's `canary.digest`. Undefined if it has none. */
export function digestOf({ canary }: RecipeFile): Digest | undefined {
  const { digest = null, user = null } = canary ?? {};
  if (digest === null) return undefined;
  return async (operator, node) => {
    const printed = await operator.read(scriptOn(node, digest, user));
    // Otherwise a script that fails silently would make all copies look the same.
    if (printed === '') throw new LabError('source/unreadable', 'canary.digest has printed nothing.');
    return createHash('sha256').update(printed).digest('hex');
  };
}

/**
 * Compares the copies of a recipe folder by what its scripts say: their `index`, their digest, or a write of the
 * canary.
 */
export class FolderCopies implements Copies {
  readonly startsEmpty?: NonNullable<Copies['startsEmpty']>;
  readonly givenUp?: NonNullable<Copies['givenUp']>;
  readonly isDiskUnknown?: true;
  readonly #seconds: number;

  /** @param trustsConnected a follower that is connected passes if the recipe has no way to compare it */
  constructor(
    private readonly file: RecipeFile,
    private readonly lab: Lab,
    private readonly trustsConnected = false,
  ) {
    this.#seconds = catchUp * (hasMachines(lab.request) ? 10 : 1);
    if (canStartEmpty(file))
      this.startsEmpty = (operator, database, node) =>
        whyNotOnDisk(operator, this.#described(database), database, node);
    else this.isDiskUnknown = true;
    if (file.databases.some(({ givenUp }) => givenUp !== null)) this.givenUp = this.#givenUp;
  }

  async #givenUp(operator: Operator, database: DatabaseView, node: string): Promise<string | null> {
    const { givenUp: script, user } = this.#described(database);
    if (script === null) return null;
    const { exitCode, stdout, stderr } = await operator.attempt(scriptOn(node, script, user));
    if (exitCode === 0) return foreignText(stdout.trim()) || null;
    return `its manager could not be asked: ${foreignText(causeLine(stderr)) || `exit code ${exitCode}`}`;
  }

  lacks(operator: Operator, pair: Pair): Promise<string | null> {
    const isPrimary = replicaOn(pair.database, pair.keeper)?.leads === true;
    return isPrimary ? this.#primaryLacks(operator, pair) : this.#followerLacks(operator, pair);
  }

  async unreplicated(operator: Operator, database: DatabaseView, node: string): Promise<Loss | null> {
    const { unreplicated: script, user } = this.#described(database);
    // A script needs its server. Erasing a copy that does not respond needs `force` anyway.
    if (script === null || replicaOn(database, node)?.answers !== true) return null;
    const { exitCode, stdout, stderr } = await operator.attempt(scriptOn(node, script, user));
    const all = stdout.split('\n').flatMap((line) => (line.trim() === '' ? [] : foreignText(line, 80)));
    if (all.length === 0 && exitCode === 0) return null;
    const some = all.length > 5 ? [...all.slice(0, 4), `${all.length - 4} more`] : all;
    const what =
      all.length === 0
        ? `${node} may have data that is not replicated: ${foreignText(causeLine(stderr)) || `exit code ${exitCode}`}`
        : `${node} has the only copy of ${listed(some)}`;
    return { what, instead: 'Save it first, or store it so that it is replicated.' };
  }

  async isEmpty(operator: Operator, database: DatabaseView, node: string): Promise<boolean> {
    const { empty, user } = this.#described(database);
    return empty !== null && (await operator.attempt(scriptOn(node, empty, user))).exitCode === 0;
  }

  async unsaved(operator: Operator, database: DatabaseView, node: string): Promise<Loss | null> {
    const users = [null, this.#described(database).user, ...this.file.services.map(({ user }) => user)];
    const isSaved = await this.#testWrite(database)?.changesFile(operator, node, users);
    if (isSaved !== false) return null;
    return {
      what: `${database.short} on ${node} keeps its writes only in memory, so it would start again without any of them`,
      instead: 'Let it store them on disk first.',
    };
  }

  async #followerLacks(operator: Operator, pair: Pair): Promise<string | null> {
    const { database, source, keeper } = pair;
    const follows = inSync(database).some(({ node }) => node === keeper);
    const newest = await this.#index(operator, database, source);
    if (newest !== null && follows) await this.#awaitIndex(operator, pair, newest);
    const own = newest === null ? null : await this.#index(operator, database, keeper);
    if (newest !== null && own !== null) return own >= newest ? null : this.#gap(pair, Math.max(0, own), newest);
    const arrives = follows ? await this.#testWrite(database)?.reaches(operator, source, keeper, this.#seconds) : null;
    if (arrives === false)
      return `${keeper} has not got a new write of ${source} within ${this.#seconds} s, and may lack any number of earlier ones`;
    if (arrives === true || (follows && this.trustsConnected) || (await this.#areSame(operator, pair))) return null;
    return `It is unknown which writes of ${source} are missing on ${keeper}, because the status of ${database.short} has no \`index\``;
  }

  /** Indexes only compare within one term: after a promotion, the same number stands for other writes. */
  async #primaryLacks(operator: Operator, pair: Pair): Promise<string | null> {
    const { database, source, keeper } = pair;
    const [own, primary] = [replicaOn(database, source), replicaOn(database, keeper)];
    const isSameTerm = own?.leads === false && own.term !== null && own.term === primary?.term;
    if (isSameTerm && (own.index ?? Infinity) <= (primary.index ?? -1)) return null;
    if (await this.#areSame(operator, pair)) return null;
    const why = own?.leads === true ? `has taken writes of ${database.short}` : `does not replicate from ${keeper}`;
    return `${source} ${why}, and it is unknown how many of its writes ${keeper} lacks`;
  }

  #gap({ database, source, keeper }: Pair, own: number, newest: number): string {
    const amount = this.#described(database).indexCounts === 'bytes' ? logSize(newest - own) : String(newest - own);
    return `${keeper} is ${amount} behind ${source} in ${database.short} (index ${own} of ${newest})`;
  }

  /** Asked anew, because the nodes of a view were asked at different times. Null if the status has none. */
  async #index(operator: Operator, database: DatabaseView, node: string): Promise<number | null> {
    if ((replicaOn(database, node)?.index ?? null) === null) return null;
    const read = readStatusLine((await operator.attempt(on(node, 'node-status', database.id))).stdout);
    return 'status' in read ? (read.status.index ?? null) : null;
  }

  async #awaitIndex(operator: Operator, { database, keeper }: Pair, index: number): Promise<void> {
    const has = `node-status ${database.id} | sed -n '/^\\s*{/,$p' | jq -en 'input.index >= ${index}' >/dev/null`;
    await operator.attempt(
      on(keeper, 'timeout', String(this.#seconds), 'sh', '-c', `until ${has}; do sleep 0.2; done`),
    );
  }

  async #areSame(operator: Operator, { database, source, keeper }: Pair): Promise<boolean> {
    const digest = database.id === this.file.canary?.database ? digestOf(this.file) : undefined;
    return digest !== undefined && (await hasOnlyTestRows(digest, operator, { source, keeper }, null)) === true;
  }

  #testWrite({ id }: DatabaseView): TestWrite | undefined {
    const { canary } = this.file;
    return canary?.database === id ? new TestWrite(canary, this.lab) : undefined;
  }

  #described({ id }: DatabaseView): FileDatabase {
    const database = this.file.databases.find((one) => one.id === id);
    if (database === undefined) throw new LabError('internal', `The recipe has no database ${id}.`);
    return database;
  }
}
