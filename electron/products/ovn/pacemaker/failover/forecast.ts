import type { Quote } from '../../../../../shared/model/quote.ts';
import type { CrmMon } from '../observe/crm-mon.ts';
import { answerTo, type Ask } from './ask.ts';
import type { Repair } from './repairs.ts';
import { Scheduler, type Outcome } from './scheduler.ts';

/** Why clients could not write. */
export interface Obstacle {
  /** What Pacemaker would do, to follow "Pacemaker would", e.g. `promote no server`. */
  readonly would: string;
  /**
   * With all of these, the same simulation works, and with one less it does not. Empty if nothing has to be changed,
   * because a server only has to start. Null if the cause is not known.
   */
  readonly repairs: readonly Repair[] | null;
  /** What Pacemaker says about it. */
  readonly quote?: Quote;
}

/** What would happen if some nodes failed. It has either `active` or `obstacle`. */
export interface Loss {
  readonly without: readonly string[];
  /** The promoted node afterwards. Null if several have the same score. */
  readonly active?: string | null;
  readonly obstacle?: Obstacle;
}

/** What Pacemaker would do in one state of a cluster. It does not consider that the quorum can be lost. */
export interface Forecast {
  /** The promoted node in that state. Null if clients could not write. */
  readonly active: string | null;
  /** Why Pacemaker does not change it if they cannot. Null if they can, or if it is about to. */
  readonly stuck: Obstacle | null;
  /** Each online node alone, and the active one together with its successors. Empty if none is active. */
  readonly losses: readonly Loss[];
  /** The online nodes that get no server, or could not take over even if no other was left. */
  readonly passedOver: readonly { readonly node: string; readonly obstacle: Obstacle }[];
  /** Everything that could be taken back, whether it is in the way or not. */
  readonly repairs: readonly Repair[];
  /** It has rules with dates, so it can change although the cluster does not. */
  readonly dependsOnTime: boolean;
}

export interface ForecastOptions {
  readonly ask: Ask;
  /** The node that `ask` uses if a question names none, and its view of the cluster. */
  readonly node: string;
  readonly mon: CrmMon;
  /** The resource that manages the databases. */
  readonly resource: string;
}

/** With more differences than these, the search for a cause would keep a node busy for too long. */
const mostRepairs = 24;

/**
 * Asks `crm_simulate` what would happen without each node, and what is in the way.
 * @throws LabError if Pacemaker's tools fail
 */
export async function forecastOf({ ask, node, mon, resource }: ForecastOptions): Promise<Forecast> {
  const { stdout: cib } = await answerTo(ask, { label: 'cib', words: ['cibadmin', '--query', '--local'] });
  const online = mon.nodes.filter((one) => one.online).map(({ name }) => name);
  const scheduler = new Scheduler({ ask, node, resource, online, cib });
  const known = { repairs: scheduler.repairs, dependsOnTime: cib.includes('<date_expression') };
  const now = scheduler.judge(
    mon.instances.flatMap(({ id, role, nodes }) =>
      nodes.filter((one) => online.includes(one)).map((one) => ({ resource: id, node: one, role })),
    ),
  );
  const lose = async (nodes: readonly string[]): Promise<Loss> => {
    const without = nodes.toSorted();
    const outcome = await scheduler.without(without);
    if (outcome.works) return { without, active: outcome.isTie ? null : outcome.active };
    return {
      without,
      obstacle: { would: outcome.would, ...(await causeOf(scheduler, without, ({ works }) => works)) },
    };
  };
  if (!('active' in now))
    return { ...known, active: null, stuck: (await lose([])).obstacle ?? null, losses: [], passedOver: [] };

  const { active } = now;
  const losses = online.length < 2 ? [] : await Promise.all(online.map((one) => lose([one])));
  const line = [active];
  while (line.length < online.length) {
    const outcome = await scheduler.without(line.toSorted());
    if (line.length > 1) losses.push(await lose(line));
    if (!outcome.works) break;
    line.push(outcome.active);
  }
  const backups = online.filter((one) => one !== active);
  const obstacleTo = async (backup: string): Promise<Obstacle | undefined> => {
    const runsThere = ({ serving }: Outcome) => serving.includes(backup);
    const runs = mon.instances.some(({ id, nodes }) => id === resource && nodes.includes(backup));
    if (!runs && !runsThere(await scheduler.without([])))
      return { would: 'run no server there', ...(await causeOf(scheduler, [], runsThere)) };
    return line.includes(backup) ? undefined : (await lose(online.filter((one) => one !== backup))).obstacle;
  };
  const obstacles = await Promise.all(backups.map(obstacleTo));
  const passedOver = backups.flatMap((backup, index) => {
    const obstacle = obstacles[index];
    return obstacle === undefined ? [] : [{ node: backup, obstacle }];
  });
  return { ...known, active, stuck: null, losses, passedOver };
}

/**
 * Takes everything back in a copy of the CIB, then leaves out each repair without which the outcome is still as it
 * should be.
 */
async function causeOf(
  scheduler: Scheduler,
  without: readonly string[],
  isRight: (outcome: Outcome) => boolean,
): Promise<Omit<Obstacle, 'would'>> {
  const { quotes } = await scheduler.without(without);
  const quoting = ([quote]: readonly Quote[]) => (quote === undefined ? {} : { quote });
  const helps = async (repairs: readonly Repair[]) => isRight(await scheduler.repaired(without, repairs));
  let needed = scheduler.repairs;
  if (needed.length > mostRepairs || !(await helps(needed))) return { repairs: null, ...quoting(quotes) };
  for (const repair of scheduler.repairs.toReversed()) {
    const fewer = needed.filter((one) => one !== repair);
    if (await helps(fewer)) needed = fewer;
  }
  // What Pacemaker still says after the repairs is about something else.
  const left = (await scheduler.repaired(without, needed)).quotes;
  return { repairs: needed, ...quoting(quotes.filter(({ text }) => !left.some((one) => one.text === text))) };
}
