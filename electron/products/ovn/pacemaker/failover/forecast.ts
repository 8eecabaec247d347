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
   * A minimal set of repairs with which the same simulation succeeds. Empty if nothing has to be changed, because a
   * server only has to start. Null if the cause is not known.
   */
  readonly repairs: readonly ConfigurationRepair[] | null;
  /** The message in which Pacemaker gives a reason. */
  readonly quote?: Quote;
}

/** What would happen if the nodes in `lostNodes` failed. It has either `active` or `obstacle`. */
export interface SimulatedLoss {
  readonly lostNodes: readonly string[];
  /** The promoted node afterwards. Null if several have the same score. */
  readonly active?: string | null;
  readonly obstacle?: FailoverObstacle;
}

/**
 * What Pacemaker would do after node failures, in one state of a cluster. It does not consider that the quorum can be
 * lost.
 */
export interface FailoverForecast {
  /** The promoted node in that state. Null if clients could not write. */
  readonly active: string | null;
  /** Why Pacemaker will not restore writes. Null if clients can write, or if Pacemaker is about to restore them. */
  readonly currentObstacle: FailoverObstacle | null;
  /**
   * The simulated losses: each online node alone, and the active one together with its successors. Empty if none is
   * active.
   */
  readonly losses: readonly SimulatedLoss[];
  /** The online nodes that get no server, or could not take over even if no other was left. */
  readonly passedOver: readonly { readonly node: string; readonly obstacle: FailoverObstacle }[];
  /** Every setting or failure that could be reverted, whether it blocks a failover or not. */
  readonly repairs: readonly ConfigurationRepair[];
  /** Whether the configuration has rules with dates, so that the forecast can change although the cluster does not. */
  readonly dependsOnTime: boolean;
}

export interface ForecastOptions {
  readonly runQuery: ClusterQueryRunner;
  /**
   * The node on which queries run if they name none. `mon` is the state of the cluster as `crm_mon` reports it there.
   */
  readonly node: string;
  readonly mon: CrmMon;
  /** The resource that manages the databases. */
  readonly resource: string;
}

/**
 * The maximum number of possible repairs for which a cause is searched. With more, the search would keep a node busy
 * for too long.
 */
const maxRepairs = 24;

/**
 * Simulates with `crm_simulate` what Pacemaker would do without each node, and finds out what blocks a failover. If
 * clients cannot write at present, it only checks whether Pacemaker is stuck. Otherwise it has three steps:
 * 1. Simulate the loss of each online node.
 * 2. Simulate the successive losses of the active node and its successors.
 * 3. Find out for each backup whether something keeps it from taking over.
 * @throws LabError if Pacemaker's tools fail
 */
export async function forecastFailovers({ runQuery, node, mon, resource }: ForecastOptions): Promise<FailoverForecast> {
  const { stdout: cib } = await runRequiredQuery(runQuery, { label: 'cib', words: ['cibadmin', '--query', '--local'] });
  const online = mon.nodes.filter((one) => one.online).map(({ name }) => name);
  const scheduler = new PacemakerScheduler({ runQuery, node, resource, online, cib });
  const commonFields = { repairs: scheduler.repairs, dependsOnTime: cib.includes('<date_expression') };
  // Has `active`, the promoted node, if clients can write with the present placement of resources.
  const currentOutcome = scheduler.judge(
    mon.instances.flatMap(({ id, role, nodes }) =>
      nodes.filter((one) => online.includes(one)).map((one) => ({ resource: id, node: one, role })),
    ),
  );
  const simulateLoss = async (nodes: readonly string[]): Promise<SimulatedLoss> => {
    const without = nodes.toSorted();
    const outcome = await scheduler.simulateFailure(without);
    if (outcome.works) return { lostNodes: without, active: outcome.isTie ? null : outcome.active };
    return {
      lostNodes: without,
      obstacle: {
        predictedAction: outcome.predictedAction,
        ...(await findCause(scheduler, without, ({ works }) => works)),
      },
    };
  };
  if (!('active' in currentOutcome))
    return {
      ...commonFields,
      active: null,
      currentObstacle: (await simulateLoss([])).obstacle ?? null,
      losses: [],
      passedOver: [],
    };

  const { active } = currentOutcome;
  const losses = online.length < 2 ? [] : await Promise.all(online.map((one) => simulateLoss([one])));
  // Follow the order of succession: lose the active node, then also its successor, and so on.
  const succession = [active];
  while (succession.length < online.length) {
    const outcome = await scheduler.simulateFailure(succession.toSorted());
    if (succession.length > 1) losses.push(await simulateLoss(succession));
    if (!outcome.works) break;
    succession.push(outcome.active);
  }
  const backups = online.filter((one) => one !== active);
  // A backup has an obstacle if Pacemaker would run no server on it, or would not promote it even as the last node.
  const findObstacle = async (backup: string): Promise<FailoverObstacle | undefined> => {
    const runsServerOnBackup = ({ servingNodes }: SchedulerOutcome) => servingNodes.includes(backup);
    const hasServer = mon.instances.some(({ id, nodes }) => id === resource && nodes.includes(backup));
    if (!hasServer && !runsServerOnBackup(await scheduler.simulateFailure([])))
      return { predictedAction: 'run no server there', ...(await findCause(scheduler, [], runsServerOnBackup)) };
    return succession.includes(backup)
      ? undefined
      : (await simulateLoss(online.filter((one) => one !== backup))).obstacle;
  };
  const obstacles = await Promise.all(backups.map(findObstacle));
  const passedOver = backups.flatMap((backup, index) => {
    const obstacle = obstacles[index];
    return obstacle === undefined ? [] : [{ node: backup, obstacle }];
  });
  return { ...commonFields, active, currentObstacle: null, losses, passedOver };
}

/**
 * Finds the cause of an unwanted outcome, as a minimal set of repairs. A repair reverts one setting or failure in a
 * copy of Pacemaker's configuration (the CIB). The search starts with all repairs, and drops each one that is not
 * needed for the expected outcome.
 */
async function findCause(
  scheduler: PacemakerScheduler,
  without: readonly string[],
  isExpected: (outcome: SchedulerOutcome) => boolean,
): Promise<Omit<FailoverObstacle, 'predictedAction'>> {
  const { quotes } = await scheduler.simulateFailure(without);
  const firstQuoteField = ([quote]: readonly Quote[]) => (quote === undefined ? {} : { quote });
  const areSufficient = async (repairs: readonly ConfigurationRepair[]) =>
    isExpected(await scheduler.simulateAfterRepairs(without, repairs));
  let neededRepairs = scheduler.repairs;
  if (neededRepairs.length > maxRepairs || !(await areSufficient(neededRepairs)))
    return { repairs: null, ...firstQuoteField(quotes) };
  for (const repair of scheduler.repairs.toReversed()) {
    const withoutThisRepair = neededRepairs.filter((one) => one !== repair);
    if (await areSufficient(withoutThisRepair)) neededRepairs = withoutThisRepair;
  }
  // Messages that Pacemaker still prints after the repairs are about something else.
  const unrelatedQuotes = (await scheduler.simulateAfterRepairs(without, neededRepairs)).quotes;
  return {
    repairs: neededRepairs,
    ...firstQuoteField(quotes.filter(({ text }) => !unrelatedQuotes.some((one) => one.text === text))),
  };
}
