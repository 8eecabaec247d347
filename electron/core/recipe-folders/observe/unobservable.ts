import { posix } from 'node:path';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { NodeAccess } from '../../../engines/node-access.ts';
import type { FileDatabase, RecipeFile } from '../format/recipe-file.ts';
import { readListenersProgram } from '../listeners-program.ts';
import type { StatusFailure, StatusResponse } from './query-status.ts';

// A status script looks for its server where the recipe has deployed it. If a user has since moved the server, or has
// started it by hand, the script fails or reports it as stopped, although clients may well work.

/** A listening socket, as `node-listeners` prints it. */
interface ServerSocket {
  readonly isTls: boolean;
  readonly address: string;
  readonly port: number;
}

const searchTimeoutMs = 5000;

/** How long the result of a search is reused while the script's response stays the same. */
const reuseMs = 3000;

/** Errors that a hanging server causes. Its sockets still listen, so they say nothing about it. */
const timeoutPattern = /no response|timed? ?out|deadline exceeded/i;
const loginPattern = /password|authenticat|unauthori[sz]ed|credentials/i;

/** Runs the remaining arguments as a command, unless runit runs the service that the first one names. */
const unlessServiceRunsScript = 'sv status "/etc/service/$1" 2>/dev/null | grep -q ^run || { shift; exec "$@"; }';

/** Returns the name of a database's server program: `writtenBy`, or else the program that its service executes. */
function findServerProgram({ services }: RecipeFile, { writtenBy, service }: FileDatabase): string | null {
  const serviceScript = services.find(({ name }) => name === service)?.run ?? '';
  const program = writtenBy ?? /\bexec +(?:as-user +\S+ +)?([\w./-]+)[^\n]*\s*$/.exec(serviceScript)?.[1];
  return program === undefined ? null : posix.basename(program);
}

/** Finds out whether a server that its status script does not find runs nevertheless, in one node. */
export class UnobservableServerFinder {
  readonly #program: string | null;
  #lastSearch: { readonly at: number; readonly isStopped: boolean; readonly sockets: readonly ServerSocket[] } | null =
    null;

  constructor(
    file: RecipeFile,
    private readonly database: FileDatabase,
    private readonly node: { readonly id: string; readonly timeoutFactor: number },
    private readonly lab: { readonly engine: Pick<NodeAccess, 'exec'>; readonly now: () => number },
  ) {
    this.#program = findServerProgram(file, database);
  }

  /**
   * Returns the response of a status script, or a failure with an `obstacle` if the server runs where or how the script
   * cannot query it. It only runs a command if the script has failed, or reports the server as stopped.
   * @throws LabError 'node/not-running' | 'engine/*'
   */
  async review(response: StatusResponse): Promise<StatusResponse> {
    const { hasMemberMarker } = response;
    if ('failure' in response) {
      const { failure } = response;
      if (failure.hasExited !== true || timeoutPattern.test(failure.stderrLine)) return response;
      const obstacle = explainFailure(failure, await this.#listSockets(/* isStopped */ false), this.database);
      return obstacle === null ? response : { hasMemberMarker, failure: { ...failure, obstacle } };
    }
    const { role } = response.status;
    const isStopped = role === 'stopped' || (role === 'none' && hasMemberMarker === true);
    if (!isStopped) this.#lastSearch = null;
    const sockets = isStopped && this.database.service !== null ? await this.#listSockets(isStopped) : [];
    if (sockets.length === 0) return response;
    const obstacle = `it runs outside the service ${this.database.service ?? ''}, and listens on ${formatSockets(sockets)}`;
    return { hasMemberMarker, failure: { problem: 'does not find the server', stderrLine: '', obstacle } };
  }

  /** @param isStopped if set, a server under its service is left out: it is starting, and the script is right */
  async #listSockets(isStopped: boolean): Promise<readonly ServerSocket[]> {
    if (this.#program === null) return [];
    const { engine, now } = this.lab;
    const last = this.#lastSearch;
    if (last?.isStopped === isStopped && now() - last.at < reuseMs) return last.sockets;
    const condition = isStopped ? ['sh', '-c', unlessServiceRunsScript, 'sh', this.database.service ?? ''] : [];
    // The source is passed along, because the nodes of older labs do not have the program.
    const argv = [...condition, 'perl', '-e', readListenersProgram(), this.#program];
    const timeoutMs = searchTimeoutMs * this.node.timeoutFactor;
    const { stdout } = await engine.exec(this.node.id, argv, { timeoutMs, isPoll: true });
    const sockets = [...stdout.matchAll(/^(tcp|tls):\/\/([\d.]+):(\d+)$/gm)].map(
      ([, protocol, address = '', port]) => ({ isTls: protocol === 'tls', address, port: Number(port) }),
    );
    this.#lastSearch = { at: now(), isStopped, sockets };
    return sockets;
  }
}

const formatSockets = (sockets: readonly ServerSocket[]) =>
  formatList(sockets.map(({ address, port }) => `${address}:${port}`));

/** Says why a script cannot query a server with these sockets, without a full stop. Null if they do not explain it. */
function explainFailure(
  { stderrLine }: StatusFailure,
  sockets: readonly ServerSocket[],
  { ports }: FileDatabase,
): string | null {
  if (sockets.length === 0) return null;
  if (loginPattern.test(stderrLine)) return 'it asks for a login that the status script does not have';
  const tlsSockets = sockets.filter(({ isTls }) => isTls);
  if (tlsSockets.length > 0) return `it uses TLS on ${formatSockets(tlsSockets)}`;
  const declaredPorts = [ports?.peers ?? [], ports?.clients ?? []].flat();
  const hasMoved =
    declaredPorts.some((declared) => sockets.every(({ port }) => port !== declared)) &&
    sockets.some(({ port }) => !declaredPorts.includes(port));
  if (hasMoved) return `it listens on ${formatSockets(sockets)}, which are not the ports of the recipe`;
  const listensLocally = sockets.some(({ address }) => address === '0.0.0.0' || address === '127.0.0.1');
  return listensLocally ? null : `it only listens on ${formatSockets(sockets)}, and not on 127.0.0.1`;
}
