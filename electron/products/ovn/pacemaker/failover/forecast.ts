import type { Quote } from '../../../../../shared/model/quote.ts';
import type { CrmMon } from '../observe/crm-mon.ts';
import { runRequiredQuery, type ClusterQueryRunner } from './cluster-query.ts';
import type { ConfigurationRepair } from './repairs.ts';
import { PacemakerScheduler, type SchedulerOutcome } from './scheduler.ts';

/** Why clients could not write in a simulated state of the cluster. */
export interface FailoverObstacle {
  /** What Pacemaker would do, as a phrase that follows "Pacemaker would", e.g. `promote no server`. */
  readonly predictedAction: string;
  /**
   * A minimal set of configuration changes that removes the obstacle. Empty if none is needed, because a server only
   * has to start. Null if the cause is not known.
   */
  readonly repairs: readonly ConfigurationRepair[] | null;
  /** The message in which Pacemaker gives a reason. */
  readonly quote?: Quote;
}

/**
 * What would happen if the nodes in `lostNodes` failed. It has `activeNode` if clients could still write, and otherwise
 * `obstacle`.
 */
export interface SimulatedLoss {
  readonly lostNodes: readonly string[];
  /** The node that is promoted afterwards. Null if several nodes have the same promotion score. */
  readonly activeNode?: string | null;
  readonly obstacle?: FailoverObstacle;
}

/**
 * What Pacemaker would do after node failures, starting from the cluster's present state. The forecast ignores that the
 * quorum can be lost.
 */
export interface FailoverForecast {
  /** The node that is promoted now. Null if clients cannot write. */
  readonly activeNode: string | null;
  /** Why Pacemaker will not restore writes. Null if clients can write, or if Pacemaker is about to restore them. */
  readonly currentObstacle: FailoverObstacle | null;
  /**
   * The simulated losses: each online node alone, and the active node together with the nodes that would succeed it.
   * Empty if no node is active.
   */
  readonly losses: readonly SimulatedLoss[];
  /** The backups on which Pacemaker would run no server, or which it would not promote even as the last node. */
  readonly blockedBackups: readonly { readonly node: string; readonly obstacle: FailoverObstacle }[];
  /** A repair for every setting or recorded failure that could be reverted, whether it blocks a failover or not. */
  readonly repairs: readonly ConfigurationRepair[];
  /** Whether the configuration has rules with dates, so that the forecast can change although the cluster does not. */
  readonly dependsOnTime: boolean;
}

export interface ForecastOptions {
  readonly runQuery: ClusterQueryRunner;
  /** The node on which queries run by default, and on which `crm_mon` has reported the cluster's state. */
  readonly node: string;
  readonly crmMon: CrmMon;
  /** The resource that manages the databases. */
  readonly resource: string;
}

/**
 * With more possible repairs than this, `findCause` gives up, because the search would keep a node busy for too long.
 */
const maxRepairsToSearch = 24;

/**
 * Simulates with `crm_simulate` what Pacemaker would do without each node, and finds out what blocks a failover. If
 * clients cannot write at present, it only checks whether Pacemaker is stuck. Otherwise it has three steps:
 * 1. Simulate the loss of each online node.
 * 2. Simulate the successive losses of the active node and its successors.
 * 3. Find out for each backup whether something keeps it from taking over.
 * @throws LabError if Pacemaker's tools fail
 */
export async function forecastFailovers({
  runQuery,
  node,
  crmMon,
  resource,
}: ForecastOptions): Promise<FailoverForecast> {
  const { stdout: cib } = await runRequiredQuery(runQuery, {
    cacheKey: 'cib',
    argv: ['cibadmin', '--query', '--local'],
  });
  const onlineNodes = crmMon.nodes.filter((one) => one.online).map(({ name }) => name);
  const scheduler = new PacemakerScheduler({ runQuery, node, resource, onlineNodes, cib });
  const commonFields = { repairs: scheduler.repairs, dependsOnTime: cib.includes('<date_expression') };
  const currentPlacement = scheduler.judgePlacements(
    crmMon.instances.flatMap(({ id, role, nodes }) =>
      nodes.filter((one) => onlineNodes.includes(one)).map((one) => ({ resource: id, node: one, role })),
    ),
  );
  // The judgement only names an active node if clients can write with the resources where they are now.
  const canWriteNow = 'activeNode' in currentPlacement;
  if (!canWriteNow)
    return {
      ...commonFields,
      activeNode: null,
      currentObstacle: (await simulateLoss(scheduler, /* lost nodes */ [])).obstacle ?? null,
      losses: [],
      blockedBackups: [],
    };

  const { activeNode } = currentPlacement;
  const singleLosses =
    onlineNodes.length < 2 ? [] : await Promise.all(onlineNodes.map((one) => simulateLoss(scheduler, [one])));
  const { succession, successiveLosses } = await simulateSuccession(scheduler, activeNode, onlineNodes.length);
  const losses = [...singleLosses, ...successiveLosses];
  const backups = onlineNodes.filter((one) => one !== activeNode);
  const obstacles = await Promise.all(
    backups.map((backup) => findBackupObstacle(scheduler, backup, { crmMon, resource, onlineNodes, succession })),
  );
  const blockedBackups = backups.flatMap((backup, index) => {
    const obstacle = obstacles[index];
    return obstacle === undefined ? [] : [{ node: backup, obstacle }];
  });
  return { ...commonFields, activeNode, currentObstacle: null, losses, blockedBackups };
}

/** Simulates the loss of these nodes. If clients could no longer write, it also searches for the cause. */
async function simulateLoss(scheduler: PacemakerScheduler, nodes: readonly string[]): Promise<SimulatedLoss> {
  const lostNodes = nodes.toSorted();
  const outcome = await scheduler.simulateFailure(lostNodes);
  if (outcome.canClientsWrite) return { lostNodes, activeNode: outcome.isTie ? null : outcome.activeNode };
  return {
    lostNodes,
    obstacle: {
      predictedAction: outcome.predictedAction,
      ...(await findCause(scheduler, lostNodes, ({ canClientsWrite }) => canClientsWrite)),
    },
  };
}

/**
 * Finds the *succession*: the active node, the node that takes over from it, the one that takes over from both, and so
 * on. It ends when clients could no longer write, or when it contains all online nodes.
 */
async function simulateSuccession(
  scheduler: PacemakerScheduler,
  activeNode: string,
  onlineNodeCount: number,
): Promise<{ readonly succession: readonly string[]; readonly successiveLosses: readonly SimulatedLoss[] }> {
  const succession = [activeNode];
  const successiveLosses: SimulatedLoss[] = [];
  while (succession.length < onlineNodeCount) {
    const outcome = await scheduler.simulateFailure(succession.toSorted());
    // The loss of the active node alone is already among the losses of single nodes.
    if (succession.length > 1) successiveLosses.push(await simulateLoss(scheduler, succession));
    if (!outcome.canClientsWrite) break;
    succession.push(outcome.activeNode);
  }
  return { succession, successiveLosses };
}

/**
 * Finds what keeps a backup from taking over: Pacemaker would run no server on it, or would not promote it even as the
 * last node. Undefined if nothing does, which is certain for a backup that has a server and is in the succession.
 */
async function findBackupObstacle(
  scheduler: PacemakerScheduler,
  backup: string,
  {
    crmMon,
    resource,
    onlineNodes,
    succession,
  }: Pick<ForecastOptions, 'crmMon' | 'resource'> & {
    readonly onlineNodes: readonly string[];
    readonly succession: readonly string[];
  },
): Promise<FailoverObstacle | undefined> {
  const runsServerOnBackup = ({ servingNodes }: SchedulerOutcome) => servingNodes.includes(backup);
  const hasServer = crmMon.instances.some(({ id, nodes }) => id === resource && nodes.includes(backup));
  // A simulation without lost nodes shows whether Pacemaker is about to start the missing server.
  if (!hasServer && !runsServerOnBackup(await scheduler.simulateFailure([])))
    return { predictedAction: 'run no server there', ...(await findCause(scheduler, [], runsServerOnBackup)) };
  if (succession.includes(backup)) return undefined;
  const allOtherNodes = onlineNodes.filter((one) => one !== backup);
  return (await simulateLoss(scheduler, allOtherNodes)).obstacle;
}

/**
 * Finds the cause of an unwanted outcome, as a minimal set of repairs. A repair reverts one setting or recorded failure
 * in a copy of the CIB. The search starts with all repairs, and drops each one that is not needed for the wanted
 * outcome.
 */
async function findCause(
  scheduler: PacemakerScheduler,
  lostNodes: readonly string[],
  isWantedOutcome: (outcome: SchedulerOutcome) => boolean,
): Promise<Omit<FailoverObstacle, 'predictedAction'>> {
  const { quotes } = await scheduler.simulateFailure(lostNodes);
  const withFirstQuote = (repairs: FailoverObstacle['repairs'], [quote]: readonly Quote[]) =>
    quote === undefined ? { repairs } : { repairs, quote };
  const areSufficient = async (repairs: readonly ConfigurationRepair[]) =>
    isWantedOutcome(await scheduler.simulateAfterRepairs(lostNodes, repairs));
  let neededRepairs = scheduler.repairs;
  if (neededRepairs.length > maxRepairsToSearch || !(await areSufficient(neededRepairs)))
    return withFirstQuote(null, quotes);
  for (const repair of scheduler.repairs.toReversed()) {
    const withoutThisRepair = neededRepairs.filter((one) => one !== repair);
    if (await areSufficient(withoutThisRepair)) neededRepairs = withoutThisRepair;
  }
  // Messages that Pacemaker still prints after the repairs are about something else.
  const unrelatedQuotes = (await scheduler.simulateAfterRepairs(lostNodes, neededRepairs)).quotes;
  const relatedQuotes = quotes.filter(({ text }) => !unrelatedQuotes.some((one) => one.text === text));
  return withFirstQuote(neededRepairs, relatedQuotes);
}
