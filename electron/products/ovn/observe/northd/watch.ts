import { isIPv4 } from 'node:net';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import type { FoundNode } from '../../../../engines/found-resources.ts';
import { findNodeAddress, listDetachedAddresses } from '../../../../engines/nodes/addresses.ts';
import type { NodeSources } from '../../../../core/observers/node-sources.ts';
import type { ObservedLab, ObserverPart } from '../../../../core/observers/observed-lab.ts';
import { formatAllRemotes } from '../../client/probe.ts';
import { FaultDelays } from '../daemons/delays.ts';
import type { FindQuote } from '../daemons/log-quotes.ts';
import type { OvnSources } from '../sources.ts';
import type { ObservedOvnDatabase } from '../ovsdb/database-server.ts';
import type { NorthdBacklog } from './backlog.ts';
import { judgeNorthd, type NorthdFacts } from './judge.ts';
import { NorthdSource } from './source.ts';
import { northdDaemon, listNorthdWarnings } from './warnings.ts';
import { FailedCommitDetector } from './failed-commits.ts';

export interface NorthdResult {
  /** The lab's databases, with northd added to the Northbound's `parts`, i.e. to what it needs in order to work. */
  readonly databases: readonly DatabaseView[];
  readonly warnings: readonly Warning[];
}

/** What is needed to resolve an OVSDB remote to a node of the lab. */
interface RemoteFacts {
  /** The node of the client. */
  readonly node: string;
  readonly database: ObservedOvnDatabase;
  readonly nodeAt: (address: string) => string | null;
  /** Whether an address that belongs to no node, e.g. a virtual IP address, can lead to the servers. */
  readonly hasSharedAddress: boolean;
}

/**
 * The ports that certainly do not serve a database's clients: those of the other database and of Raft. Any other port
 * may be a listener that the user has added.
 */
const wrongPorts: Readonly<Record<string, readonly string[]>> = {
  nb: ['6642', '6643', '6644'],
  sb: ['6641', '6643', '6644'],
};
const normalisePath = (path: string) => path.replace(/^\/var\/run\//, '/run/').replaceAll('//', '/');

/**
 * Observes ovn-northd on all nodes. Only northd applies changes of the Northbound to the Southbound, so without it
 * clients' writes have no effect.
 */
export class NorthdWatch implements ObserverPart {
  readonly #sources: NodeSources<NorthdSource>;
  readonly #delays: FaultDelays;
  readonly #commits = new FailedCommitDetector();
  #hasRunAnywhere = false;
  #leaders = '';

  constructor(
    private readonly lab: ObservedLab,
    private readonly ovn: OvnSources,
  ) {
    this.#sources = lab.openSources(
      (options) => new NorthdSource(options, northdDaemon(ovn.northd)),
      ({ node }) => ovn.isClient?.(node) !== true,
    );
    this.#delays = new FaultDelays(lab);
  }

  get waiting(): boolean {
    return this.#delays.waiting;
  }

  /** Whether northd has a process on this node. */
  isRunning(node: string): boolean {
    return this.#sources.get(node)?.runs === true;
  }

  getVersion(node: string): string | null {
    return this.#sources.get(node)?.version ?? null;
  }

  /**
   * Judges the health of northd. It collects the state of each node's northd, determines the backlog (a change that
   * northd has not applied), and passes both to `judgeNorthd`. Returns the warnings, and the databases with northd's
   * effect on fault tolerance added to the Northbound.
   * @param contents the backlog that a comparison of the two databases shows, if any, and a `revision` that changes
   *   with the databases
   */
  evaluate(
    databases: readonly DatabaseView[],
    contents: { readonly backlog: NorthdBacklog | null; readonly revision: unknown },
    findLogLine: FindQuote,
  ): NorthdResult {
    const [nb, sb] = ['nb', 'sb'].map((id) => databases.find((one) => one.id === id));
    if (nb === undefined || sb === undefined) return { databases, warnings: [] };
    this.#pollOnLeaderChange(nb, sb);
    const instances = this.#collectInstances(nb);
    // A `state` is northd's status (an object), the reason why it does not respond (a string), or null before the
    // initial poll.
    const activeNode = instances.find(({ state }) => typeof state === 'object' && state?.role === 'active')?.node;
    const findInActiveLog = (patterns: readonly RegExp[]) =>
      activeNode === undefined ? null : findLogLine(activeNode, this.ovn.northd.log, patterns);
    const failedCommits = this.#commits.check(this.lab.now(), contents.revision, findInActiveLog);
    // While commits fail, the key of the compared backlog changes with every write, which would look like progress. So
    // the backlog then gets the constant key of the failed commits.
    const backlog =
      failedCommits === null ? contents.backlog : { ...(contents.backlog ?? failedCommits), key: failedCommits.key };
    const inputs = { instances, databases: { nb, sb }, backlog };
    // `isDue` tells whether a problem has persisted for long enough to be reported.
    const judgement = this.#delays.round((isDue) => judgeNorthd(inputs, isDue));
    // Without a server that accepts writes, it is unknown where northd should run.
    if (!instances.some(({ isExpected }) => isExpected)) return { databases, warnings: [] };
    const { part, predictions } = judgement;
    this.#hasRunAnywhere ||= instances.some(({ hasRun }) => hasRun);
    const { northd: setup } = this.ovn;
    // In active-backup labs, whoever promotes another replica also starts northd there. So northd does not make the
    // loss of the active node any worse, and is not listed among the Northbound's `parts` (what it needs in order to
    // work).
    const followsPromotion = setup.startedBy !== 'runit' && part.nodes.includes(getQuorum(nb).leader ?? '');
    // `initial` marks a northd that has not run on any node yet.
    const northdPart = { ...part, ...(this.#hasRunAnywhere ? {} : { initial: true as const }) };
    const northboundWithNorthd: DatabaseView = {
      ...nb,
      ...(followsPromotion ? {} : { parts: [northdPart] }),
      ...(predictions.length === 0 ? {} : { predictions: [...(nb.predictions ?? []), ...predictions] }),
    };
    const { clients } = this.ovn;
    // With `usesOvnNb`, northd takes its remotes from the settings of Open vSwitch, so a warning can advise the right
    // ones.
    const getCorrectRemotes = (id: 'nb' | 'sb') =>
      clients?.usesOvnNb === true ? formatAllRemotes(this.lab, clients, inputs.databases[id]) : null;
    const hasNeverRun = ({ node }: Warning) => this.#sources.get(node ?? '')?.hasRun === false;
    return {
      databases: databases.map((one) => (one === nb ? northboundWithNorthd : one)),
      warnings: listNorthdWarnings(judgement, {
        lab: this.lab.request.name,
        setup,
        findQuote: findLogLine,
        getCorrectRemotes,
      }).map((warning) => (hasNeverRun(warning) ? { ...warning, unfinished: true } : warning)),
    };
  }

  close(): void {
    this.#delays.close();
  }

  /** Polls every northd at once when a database has a new leader, because another northd may then become active. */
  #pollOnLeaderChange(...databases: readonly DatabaseView[]): void {
    const currentLeaders = databases.map((one) => getQuorum(one).leader).join();
    if (currentLeaders !== this.#leaders) for (const source of this.#sources.all) source.pollNow();
    this.#leaders = currentLeaders;
  }

  /**
   * Collects the facts about northd on each node that runs and is not cut. With runit, a northd is expected on every
   * member. Otherwise it is only expected beside the leader of the Northbound.
   */
  #collectInstances(nb: DatabaseView): readonly NorthdFacts[] {
    const { nodes } = this.lab;
    const { leader, members } = getQuorum(nb);
    const runsOnEveryMember = this.ovn.northd.startedBy === 'runit';
    return nodes.all.flatMap((foundNode): readonly NorthdFacts[] => {
      const { node, since, timeoutFactor = 1 } = foundNode;
      const source = this.#sources.get(node);
      if (source === undefined || foundNode.state !== 'running' || this.#isCut(foundNode)) return [];
      const { state, hasRun } = source;
      const resolveServers = (id: 'nb' | 'sb') => {
        const database = this.ovn.databases.find((one) => one.id === id);
        if (database === undefined || state === null || typeof state === 'string') return null;
        const hasSharedAddress = this.ovn.clients === undefined;
        return resolveRemotes(state.remotes[id], {
          node,
          database,
          nodeAt: (host) => nodes.findByAddress(host),
          hasSharedAddress,
        });
      };
      const isExpected = runsOnEveryMember ? members.includes(node) : node === leader;
      return [
        {
          node,
          since,
          timeoutFactor,
          state,
          hasRun,
          isExpected,
          remoteNodes: { nb: resolveServers('nb'), sb: resolveServers('sb') },
        },
      ];
    });
  }

  /** Whether a node is disconnected from the management network. northd does not need the underlay network. */
  #isCut(node: FoundNode): boolean {
    return listDetachedAddresses(node).includes(findNodeAddress(node, 'mgmt') ?? '');
  }
}

/**
 * Resolves OVSDB remotes to the nodes whose server of a database they lead to. Returns null if that cannot be
 * determined, e.g. for a host name.
 */
export function resolveRemotes(remotes: readonly string[], facts: RemoteFacts): readonly string[] | null {
  const nodesByRemote = remotes.map((remote) => resolveRemote(remote, facts));
  return nodesByRemote.length === 0 || nodesByRemote.includes(null)
    ? null
    : nodesByRemote.flatMap((nodes) => nodes ?? []);
}

/**
 * Returns the node that one remote leads to, an empty list if it certainly leads to no server, or null if that is
 * unknown.
 */
function resolveRemote(
  remote: string,
  { node, database, nodeAt, hasSharedAddress }: RemoteFacts,
): readonly string[] | null {
  const [protocol, host = '', port = ''] = remote.split(':');
  if (protocol === 'unix') {
    const socketPath = host;
    if (!socketPath.startsWith('/')) return null;
    return normalisePath(socketPath) === normalisePath(database.socket) ? [node] : [];
  }
  if (!isIPv4(host)) return null;
  if (wrongPorts[database.id]?.includes(port) === true) return [];
  const server = host.startsWith('127.') ? node : nodeAt(host);
  if (server !== null) return [server];
  return hasSharedAddress ? null : [];
}
