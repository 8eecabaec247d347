import { isIPv4 } from 'node:net';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';
import type { FoundNode } from '../../../../engines/found.ts';
import { addressOn, detachedAddresses } from '../../../../engines/nodes/addresses.ts';
import type { NodeSources } from '../../../../core/observers/node-sources.ts';
import type { ObservedLab, Part } from '../../../../core/observers/observed-lab.ts';
import { allRemotes } from '../../client/probe.ts';
import { FaultDelays } from '../daemons/delays.ts';
import type { FindQuote } from '../daemons/log-quotes.ts';
import type { OvnSources } from '../sources.ts';
import type { OvnDatabase } from '../ovsdb/database-server.ts';
import type { Backlog } from './backlog.ts';
import { judgeNorthd, type NorthdFacts } from './judge.ts';
import { NorthdSource } from './source.ts';
import { northdDaemon, northdWarnings } from './warnings.ts';
import { FailedCommits } from './failed-commits.ts';

export interface NorthdResult {
  /** The Northbound has its `parts`. */
  readonly databases: readonly DatabaseView[];
  readonly warnings: readonly Warning[];
}

/** What is needed to tell where a remote leads. */
interface RemoteFacts {
  /** The node of the client. */
  readonly node: string;
  readonly database: OvnDatabase;
  readonly nodeAt: (address: string) => string | null;
  /** An address that no node has can lead to the servers, e.g. a virtual one. */
  readonly hasSharedAddress: boolean;
}

/** Those of the other database and of Raft. Any further port can be a listener that the user has added. */
const wrongPorts: Readonly<Record<string, readonly string[]>> = {
  nb: ['6642', '6643', '6644'],
  sb: ['6641', '6643', '6644'],
};
const plainPath = (path: string) => path.replace(/^\/var\/run\//, '/run/').replaceAll('//', '/');

/** The ovn-northd of all nodes: only it passes changes from the Northbound to the Southbound. */
export class NorthdWatch implements Part {
  readonly #sources: NodeSources<NorthdSource>;
  readonly #delays: FaultDelays;
  readonly #commits = new FailedCommits();
  #hasWorked = false;
  #leaders = '';

  constructor(
    private readonly lab: ObservedLab,
    private readonly ovn: OvnSources,
  ) {
    this.#sources = lab.sources(
      (options) => new NorthdSource(options, northdDaemon(ovn.northd)),
      ({ node }) => ovn.isClient?.(node) !== true,
    );
    this.#delays = new FaultDelays(lab);
  }

  get waiting(): boolean {
    return this.#delays.waiting;
  }

  /** Whether it has a process on this node. */
  runs(node: string): boolean {
    return this.#sources.of(node)?.runs === true;
  }

  versionOn(node: string): string | null {
    return this.#sources.of(node)?.version ?? null;
  }

  /** @param contents `revision` changes with the databases */
  look(
    databases: readonly DatabaseView[],
    contents: { readonly backlog: Backlog | null; readonly revision: unknown },
    find: FindQuote,
  ): NorthdResult {
    const [nb, sb] = ['nb', 'sb'].map((id) => databases.find((one) => one.id === id));
    if (nb === undefined || sb === undefined) return { databases, warnings: [] };
    this.#followLeaders(nb, sb);
    const instances = this.#instances(nb);
    const active = instances.find(({ state }) => typeof state === 'object' && state?.role === 'active')?.node;
    const logged = (patterns: readonly RegExp[]) =>
      active === undefined ? null : find(active, this.ovn.northd.log, patterns);
    const failing = this.#commits.look(this.lab.now(), contents.revision, logged);
    // While commits fail, what is missing changes with every write, and none of that is progress.
    const backlog = failing === null ? contents.backlog : { ...(contents.backlog ?? failing), key: failing.key };
    const picture = { instances, databases: { nb, sb }, backlog };
    const judged = this.#delays.round((isDue) => judgeNorthd(picture, isDue));
    // Without a server that takes writes it is not known where it should run.
    if (!instances.some(({ isMeant }) => isMeant)) return { databases, warnings: [] };
    const { part, predictions } = judged;
    this.#hasWorked ||= instances.some(({ hasRun }) => hasRun);
    const { northd: setup } = this.ovn;
    // Whoever promotes another copy starts it there, so it adds nothing to what the loss of that node means.
    const followsPromotion = setup.startedBy !== 'runit' && part.nodes.includes(quorumOf(nb).leader ?? '');
    const withPart: DatabaseView = {
      ...nb,
      ...(followsPromotion ? {} : { parts: [{ ...part, ...(this.#hasWorked ? {} : { initial: true }) }] }),
      ...(predictions.length === 0 ? {} : { predictions: [...(nb.predictions ?? []), ...predictions] }),
    };
    const { clients } = this.ovn;
    const rightSetting = (id: 'nb' | 'sb') =>
      clients?.usesOvnNb === true ? allRemotes(this.lab, clients, picture.databases[id]) : null;
    const isNew = ({ node }: Warning) => this.#sources.of(node ?? '')?.hasRun === false;
    return {
      databases: databases.map((one) => (one === nb ? withPart : one)),
      warnings: northdWarnings(judged, { lab: this.lab.request.name, setup, find, rightSetting }).map((warning) =>
        isNew(warning) ? { ...warning, unfinished: true } : warning,
      ),
    };
  }

  close(): void {
    this.#delays.close();
  }

  #followLeaders(...databases: readonly DatabaseView[]): void {
    const leaders = databases.map((one) => quorumOf(one).leader).join();
    if (leaders !== this.#leaders) for (const source of this.#sources.all) source.news();
    this.#leaders = leaders;
  }

  #instances(nb: DatabaseView): readonly NorthdFacts[] {
    const { nodes } = this.lab;
    const { leader, members } = quorumOf(nb);
    const isEverywhere = this.ovn.northd.startedBy === 'runit';
    return nodes.all.flatMap((found): readonly NorthdFacts[] => {
      const { node, since, timeoutFactor = 1 } = found;
      const source = this.#sources.of(node);
      if (source === undefined || found.state !== 'running' || this.#isCut(found)) return [];
      const { state, hasRun } = source;
      const reach = (id: 'nb' | 'sb') => {
        const database = this.ovn.databases.find((one) => one.id === id);
        if (database === undefined || state === null || typeof state === 'string') return null;
        const hasSharedAddress = this.ovn.clients === undefined;
        return serversAt(state.remotes[id], { node, database, nodeAt: (host) => nodes.at(host), hasSharedAddress });
      };
      const isMeant = isEverywhere ? members.includes(node) : node === leader;
      return [{ node, since, timeoutFactor, state, hasRun, isMeant, reaches: { nb: reach('nb'), sb: reach('sb') } }];
    });
  }

  /** It does not need the network of the tunnels. */
  #isCut(node: FoundNode): boolean {
    return detachedAddresses(node).includes(addressOn(node, 'mgmt') ?? '');
  }
}

/** The nodes whose server of a database these remotes lead to. Null if that cannot be told, e.g. for a host name. */
export function serversAt(remotes: readonly string[], facts: RemoteFacts): readonly string[] | null {
  const each = remotes.map((remote) => serverAt(remote, facts));
  return each.length === 0 || each.includes(null) ? null : each.flatMap((nodes) => nodes ?? []);
}

function serverAt(remote: string, { node, database, nodeAt, hasSharedAddress }: RemoteFacts): readonly string[] | null {
  const [protocol, host = '', port = ''] = remote.split(':');
  if (protocol === 'unix')
    return host.startsWith('/') ? (plainPath(host) === plainPath(database.socket) ? [node] : []) : null;
  if (!isIPv4(host)) return null;
  if (wrongPorts[database.id]?.includes(port) === true) return [];
  const server = host.startsWith('127.') ? node : nodeAt(host);
  return server !== null ? [server] : hasSharedAddress ? null : [];
}
