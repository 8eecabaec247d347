import type { DatabaseView } from '../../../../../shared/model/database.ts';
import { toReference, type Warning } from '../../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import type { FoundNode } from '../../../../engines/found-resources.ts';
import { findNodeAddress, listDetachedAddresses } from '../../../../engines/nodes/addresses.ts';
import type { NodeSources } from '../../../../core/observers/node-sources.ts';
import type { ObservedLab, ObserverPart } from '../../../../core/observers/observed-lab.ts';
import { formatAllRemotes } from '../../client/remote-settings.ts';
import { FaultDelays } from '../daemons/delays.ts';
import { findNoQuote, type FindQuote } from '../daemons/log-quotes.ts';
import type { OvnSources } from '../sources.ts';
import type { ClientRoutes } from '../routes/client-routes.ts';
import type { NorthdBacklog } from './backlog.ts';
import { judgeNorthd, type NorthdFacts, type NorthdJudgement } from './judge.ts';
import { getDefaultRemote, NorthdSource } from './source.ts';
import { northdDaemon, listNorthdWarnings } from './warnings.ts';
import { FailedCommitDetector } from './failed-commits.ts';

export interface NorthdResult {
  /**
   * The lab's databases. northd is added to the Northbound's `parts`: the programs without which its writes have no
   * effect.
   */
  readonly databases: readonly DatabaseView[];
  readonly warnings: readonly Warning[];
  /** The warnings as they would be if the faults that are still being timed were due. */
  readonly unconfirmed?: readonly Warning[];
}

/** Returns the status that a northd has reported. Null before the initial poll, and while it is unresponsive. */
const getReportedStatus = (state: NorthdFacts['state']) => (typeof state === 'string' ? null : state);

/** By this time after the start of all nodes, any fault of northd has lasted long enough to be reported. */
const labStartupMs = 60_000;

/**
 * Observes ovn-northd on all nodes. Only northd applies changes of the Northbound to the Southbound, so without it
 * clients' writes have no effect. One northd is active, and any others are standbys. Where they run depends on the
 * recipe:
 * - If the supervisor runit starts northd, it runs on every member.
 * - In active-backup labs, it only runs beside the leader of the Northbound, where the user or Pacemaker starts it.
 */
export class NorthdWatch implements ObserverPart {
  readonly #sources: NodeSources<NorthdSource>;
  /** Holds each fault back until it has lasted long enough to be reported. */
  readonly #faultDelays: FaultDelays;
  readonly #failedCommitDetector = new FailedCommitDetector();
  #hasRunAnywhere = false;
  /** When a northd was last seen active and without a fault. */
  #lastWorkedAt = -Infinity;
  #isWaitingForStart = false;
  #lastLeadersKey = '';

  /** @param getRemotesSetting returns the addresses of a database in the settings of a node's Open vSwitch */
  constructor(
    private readonly lab: ObservedLab,
    private readonly ovn: OvnSources,
    private readonly routes: ClientRoutes,
    private readonly getRemotesSetting: (node: string, id: 'nb' | 'sb') => string | undefined,
  ) {
    this.#sources = lab.openSources(
      (options) => new NorthdSource(options, northdDaemon(ovn.northd)),
      ({ node }) => ovn.isChassisOnly?.(node) !== true,
    );
    this.#faultDelays = new FaultDelays(lab);
  }

  get waiting(): boolean {
    return this.#faultDelays.waiting || this.#isWaitingForStart;
  }

  /** Whether northd has a process on this node. */
  isRunning(node: string): boolean {
    return this.#sources.get(node)?.hasProcess === true;
  }

  /** Lists the remotes of a database in the arguments of a node's northd. */
  listRemotes(node: string, id: 'nb' | 'sb'): readonly string[] {
    return getReportedStatus(this.#sources.get(node)?.state ?? null)?.remotes[id] ?? [];
  }

  /** A northd that has started without the settings of Open vSwitch is repaired together with them. */
  linkToLostSettings(warning: Warning, chassisWarnings: readonly Warning[]): Warning {
    const { node = '' } = warning;
    const cause = chassisWarnings.find((one) => one.node === node && one.remedies?.[0]?.do === 'action');
    const hasNoRemotes = this.listRemotes(node, 'nb').includes(getDefaultRemote('nb'));
    return cause !== undefined && hasNoRemotes
      ? { ...warning, remedies: [], followsFrom: toReference(cause) }
      : warning;
  }

  getVersion(node: string): string | null {
    return this.#sources.get(node)?.version ?? null;
  }

  /**
   * Judges the health of northd, and returns the result as part of the Northbound and as warnings. It considers the
   * state of each instance, and the backlog: a change that northd has not applied.
   * @param comparison the result of comparing the two databases: the backlog, if any, and a `revision` that changes
   *   with their contents
   */
  evaluate(
    databases: readonly DatabaseView[],
    comparison: { readonly backlog: NorthdBacklog | null; readonly revision: unknown },
    findLogLine: FindQuote,
  ): NorthdResult {
    const [nb, sb] = ['nb', 'sb'].map((id) => databases.find((candidate) => candidate.id === id));
    if (nb === undefined || sb === undefined) return { databases, warnings: [] };
    this.#pollOnLeaderChange(nb, sb);
    const instances = this.#collectInstances(nb);
    const activeNode = instances.find(({ state }) => getReportedStatus(state)?.role === 'active')?.node;
    const findInActiveLog = (patterns: readonly RegExp[]) =>
      activeNode === undefined ? null : findLogLine(activeNode, this.ovn.northd.logPath, patterns);
    const failedCommits = this.#failedCommitDetector.check(this.lab.now(), comparison.revision, findInActiveLog);
    // northd counts as stuck while its backlog keeps the same `changeId`. While its commits fail, the id from the
    // comparison changes with every write, which would look like progress. So the constant id of the failed commits
    // replaces it.
    const backlog =
      failedCommits === null
        ? comparison.backlog
        : { ...(comparison.backlog ?? failedCommits), changeId: failedCommits.changeId };
    const firstStartedAt = Math.min(...instances.map(({ since }) => since ?? 0));
    const isStarting = this.#lastWorkedAt < firstStartedAt && this.lab.now() - firstStartedAt < labStartupMs;
    const inputs = { instances, databases: { nb, sb }, backlog, isStarting };
    const judgement = this.#faultDelays.runRound((isDue) => judgeNorthd(inputs, isDue));
    this.#isWaitingForStart = judgement.isUnproven;
    if (judgement.isActiveOneWorking) this.#lastWorkedAt = this.lab.now();
    // If the Northbound has no members or no leader, it is unknown where northd should run.
    if (!instances.some(({ isExpected }) => isExpected)) return { databases, warnings: [] };
    this.#hasRunAnywhere ||= instances.some(({ hasRun }) => hasRun);
    const northboundWithNorthd = this.#addNorthdToNorthbound(nb, judgement);
    const getOption = (node: string, id: 'nb' | 'sb') => ({
      id,
      running: this.listRemotes(node, id),
      correct: formatAllRemotes(inputs.databases[id]),
      setting: this.getRemotesSetting(node, id),
    });
    // A northd that has never run is a missing step of the setup. Its warning is marked as `unfinished`, which hides it
    // while the cluster is being formed.
    const hasNeverRun = ({ node }: Warning) => this.#sources.get(node ?? '')?.hasRun === false;
    const listWarnings = (someJudgement: NorthdJudgement, findQuote: FindQuote) =>
      listNorthdWarnings(someJudgement, {
        lab: this.lab.request.name,
        nodes: this.lab.nodes.all,
        setup: this.ovn.northd,
        findQuote,
        getOption,
        getRunScript: (node) => this.#sources.get(node)?.runScript ?? null,
      }).map((warning): Warning => (hasNeverRun(warning) ? { ...warning, unfinished: true } : warning));
    return {
      databases: databases.map((database) => (database === nb ? northboundWithNorthd : database)),
      warnings: listWarnings(judgement, findLogLine),
      unconfirmed: this.#faultDelays.suppose((isDue) => listWarnings(judgeNorthd(inputs, isDue), findNoQuote)),
    };
  }

  close(): void {
    this.#faultDelays.close();
  }

  /**
   * Adds to the Northbound what the lab's headline must know about northd.
   * - `dependency` lists the nodes on which northd works. It becomes one of the Northbound's `parts`.
   * - `predictions` are the node losses after which no northd would reach a database.
   */
  #addNorthdToNorthbound(nb: DatabaseView, { dependency, predictions }: NorthdJudgement): DatabaseView {
    // In active-backup labs, whoever promotes another replica also starts northd there. So while northd works beside
    // the leader, the Northbound does not depend on that one instance, and gets no `parts`.
    const movesWithPromotion =
      this.ovn.northd.startedBy !== 'runit' && dependency.nodes.includes(getQuorum(nb).leader ?? '');
    // `initial` says that northd is still being set up, and has not failed.
    const northdPart = { ...dependency, ...(this.#hasRunAnywhere ? {} : { initial: true as const }) };
    return {
      ...nb,
      ...(movesWithPromotion ? {} : { parts: [northdPart] }),
      ...(predictions.length === 0 ? {} : { predictions: [...(nb.predictions ?? []), ...predictions] }),
    };
  }

  /** Polls every northd at once when a database has a new leader, because another northd may then become active. */
  #pollOnLeaderChange(...databases: readonly DatabaseView[]): void {
    const leadersKey = databases.map((database) => getQuorum(database).leader).join();
    if (leadersKey !== this.#lastLeadersKey) for (const source of this.#sources.all) source.pollNow();
    this.#lastLeadersKey = leadersKey;
  }

  /** Collects the facts about northd on each node that runs and is not cut. */
  #collectInstances(nb: DatabaseView): readonly NorthdFacts[] {
    const { nodes } = this.lab;
    const { leader, members } = getQuorum(nb);
    const runsOnEveryMember = this.ovn.northd.startedBy === 'runit';
    return nodes.all.flatMap((foundNode): readonly NorthdFacts[] => {
      const { node, since, timeoutFactor = 1 } = foundNode;
      const source = this.#sources.get(node);
      if (source === undefined || foundNode.state !== 'running' || this.#isCut(foundNode)) return [];
      const { state, hasRun } = source;
      const resolve = (id: 'nb' | 'sb') => this.routes.resolveRemotes(node, id, this.listRemotes(node, id));
      const isExpected = runsOnEveryMember ? members.includes(node) : node === leader;
      return [
        {
          node,
          since,
          timeoutFactor,
          state,
          hasRun,
          isExpected,
          paths: { nb: resolve('nb'), sb: resolve('sb') },
        },
      ];
    });
  }

  /** Whether a node is disconnected from the management network. northd does not need the underlay network. */
  #isCut(node: FoundNode): boolean {
    return listDetachedAddresses(node).includes(findNodeAddress(node, 'mgmt') ?? '');
  }
}
