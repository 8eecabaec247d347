import { randomInt } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import { hasMachines } from '../../../../shared/model/request.ts';
import type { ExecResult } from '../../../engines/node-access.ts';
import {
  timeoutsOf,
  type ClientNode,
  type Connection,
  type Remote,
  type TestClient,
} from '../../recipes/test-client.ts';
import { isOwnSeries } from '../../recipes/series.ts';
import type { FileCanary, Script } from '../format/recipe-file.ts';
import { foreignText } from '../foreign-text.ts';
import { addressOf, scriptWords, valuesOfNodes } from '../run-script.ts';
import { causeLine } from '../../../../shared/text/cause-line.ts';

/**
 * Numbers from this one on stand for the mark of a series. A mark is written more than once, and each time with another
 * number, so that a table can have a unique key. They all fit into 31 bits.
 */
const firstMark = 1_000_000_000;

/** How many times as long as usual the other scripts may take, and a write of a slow client. */
const slower = 4;

/**
 * The time limits of one client, in ms. A client that starts slowly, or a busy machine, must not look like a cluster
 * that does not respond.
 */
class Limits {
  readonly #took: number[] = [];

  constructor(private readonly usual: number) {}

  get longest(): number {
    return slower * this.usual;
  }

  /** Several times as long as its median write of late. */
  get write(): number {
    const median = this.#took.toSorted((a, b) => a - b)[this.#took.length >> 1] ?? Infinity;
    const fitting = Math.ceil((slower * median) / 1000) * 1000;
    return Math.min(this.longest, Math.max(this.usual, fitting));
  }

  /** Measures a write. */
  async time(write: Promise<unknown>): Promise<void> {
    const startedAt = Date.now();
    await write;
    if (this.#took.push(Date.now() - startedAt) > 10) this.#took.shift();
  }
}

/**
 * A test client that runs the scripts of a recipe's canary. It keeps no connection: each write is a process on the
 * client's node, which finds the server itself. The servers of all nodes are only read, each on its own node.
 */
export function scriptClient(canary: FileCanary, from: ClientNode): TestClient {
  const entry: Remote = { address: `the recipe's client on ${from.node}`, node: null };
  const copies = from.nodes.map((node): Remote => ({ address: addressOf(node, from.subnets), node }));
  const limits = new Limits(timeoutsOf(from).request);
  return {
    remotes: [entry, ...copies],
    local: entry,
    isCostly: true,
    connect: ({ node }, events) => {
      queueMicrotask(() => events.serves(node === null ? 'forwarder' : 'copy'));
      return connectionOn(node ?? from.node, canary, from, limits);
    },
  };
}

function connectionOn(node: string, canary: FileCanary, from: ClientNode, limits: Limits): Connection {
  const run = async (script: Script, values: Record<string, string>, timeout: number): Promise<ExecResult> => {
    const environment = { ...valuesOfNodes(from.nodes, from.subnets), ...values };
    // Emulated machines get more time than this.
    const words = scriptWords(script, canary.user, timeout * (hasMachines(from.request) ? 10 : 1));
    const result = await from.exec(node, words, { timeout, environment }).catch((error: unknown) => {
      if (!(error instanceof LabError)) throw error;
      throw new LabError(error.code === 'node/not-running' ? 'source/unreadable' : 'source/silent', error.message, {
        cause: error,
      });
    });
    if (result.timedOut) throw new LabError('source/silent', `No response within ${timeout / 1000} s.`);
    return result;
  };
  const succeed = async (script: Script, values: Record<string, string>, timeout = limits.longest) => {
    const result = await run(script, values, timeout);
    if (result.exitCode !== 0) throw failureOf(result, canary.refused);
    return result.stdout;
  };
  return {
    mark: async (drill) => {
      if (canary.prepare !== null) await succeed(canary.prepare, {});
      await limits.time(succeed(canary.write, { drill, n: String(randomInt(firstMark, 2 * firstMark)) }));
    },
    write: async (drill, n) => {
      await limits.time(succeed(canary.write, { drill, n: String(n) }, limits.write));
      return true;
    },
    read: async (drill, n) => {
      const result = await run(canary.has, { drill, n: String(n) }, limits.write);
      // `grep` says no without a word. A client that cannot connect has something to say.
      if (result.exitCode !== 0 && result.stderr.trim() !== '') throw failureOf(result, []);
      return result.exitCode === 0;
    },
    list: async () => readList(await succeed(canary.list, {})),
    cleanUp: async (all) => {
      for (const drill of all) await succeed(canary.remove, { drill });
    },
    close: () => {},
  };
}

/** A client that fails may have reached the server before. Only the recipe knows the words that prove a refusal. */
function failureOf({ exitCode, stdout, stderr }: ExecResult, refusals: readonly string[]): LabError {
  const refusal = `${stdout}\n${stderr}`.split('\n').findLast((line) => refusals.some((text) => line.includes(text)));
  const said = foreignText(refusal ?? (causeLine(stderr) || causeLine(stdout)));
  const message = said || `The client ended with exit code ${exitCode}.`;
  return new LabError(refusal === undefined ? 'source/silent' : 'source/unreadable', message);
}

/**
 * Parses what the canary's `list` has printed, e.g. `3fa2b1c09d4e.1/17`. Other lines are the user's own rows with the
 * same prefix.
 * @throws LabError 'source/unreadable' if one of them has the name of a series: a write that is overlooked would count
 *   as lost
 */
export function readList(output: string): ReadonlyMap<string, ReadonlySet<number>> {
  const found = new Map<string, Set<number>>();
  for (const line of output.split('\n').map((one) => one.trim())) {
    const [, drill, n] = /^([a-z0-9.]+)[\s/:|]+(\d+)$/.exec(line) ?? [];
    if (drill !== undefined) {
      const numbers = found.get(drill) ?? new Set();
      found.set(drill, Number(n) >= firstMark ? numbers : numbers.add(Number(n)));
    } else if (line.split(/[^0-9a-f]+/).some(isOwnSeries))
      throw new LabError(
        'source/unreadable',
        `The canary's list printed "${foreignText(line, 80)}" instead of a drill and a number.`,
      );
  }
  return found;
}
