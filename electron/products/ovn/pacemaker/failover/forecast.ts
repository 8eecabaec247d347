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
  const simulateLoss = async (nodes: readonly string[]): Promise<SimulatedLoss> => {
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
  };
  const canWriteNow = 'activeNode' in currentPlacement;
  if (!canWriteNow)
    return {
      ...commonFields,
      activeNode: null,
      currentObstacle: (await simulateLoss(/* lost nodes */ [])).obstacle ?? null,
      losses: [],
      blockedBackups: [],
    };

  const { activeNode } = currentPlacement;
  const losses = onlineNodes.length < 2 ? [] : await Promise.all(onlineNodes.map((one) => simulateLoss([one])));
  // Follow the order of succession: lose the active node, then also its successor, and so on.
  const succession = [activeNode];
  while (succession.length < onlineNodes.length) {
    const outcome = await scheduler.simulateFailure(succession.toSorted());
    if (succession.length > 1) losses.push(await simulateLoss(succession));
    if (!outcome.canClientsWrite) break;
    succession.push(outcome.activeNode);
  }
  const backups = onlineNodes.filter((one) => one !== activeNode);
  // A backup has an obstacle if Pacemaker would run no server on it, or would not promote it even as the last node.
  const findObstacle = async (backup: string): Promise<FailoverObstacle | undefined> => {
    const runsServerOnBackup = ({ servingNodes }: SchedulerOutcome) => servingNodes.includes(backup);
    const hasServer = crmMon.instances.some(({ id, nodes }) => id === resource && nodes.includes(backup));
    if (!hasServer && !runsServerOnBackup(await scheduler.simulateFailure([])))
      return { predictedAction: 'run no server there', ...(await findCause(scheduler, [], runsServerOnBackup)) };
    if (succession.includes(backup)) return undefined;
    const allOtherNodes = onlineNodes.filter((one) => one !== backup);
    return (await simulateLoss(allOtherNodes)).obstacle;
  };
  const obstacles = await Promise.all(backups.map(findObstacle));
  const blockedBackups = backups.flatMap((backup, index) => {
    const obstacle = obstacles[index];
    return obstacle === undefined ? [] : [{ node: backup, obstacle }];
  });
  return { ...commonFields, activeNode, currentObstacle: null, losses, blockedBackups };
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
