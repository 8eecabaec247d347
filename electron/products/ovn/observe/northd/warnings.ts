import type { Warning } from '../../../../../shared/model/warning.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { actionRemedy, advise, type Advice } from '../../../../../shared/verdict/remedy.ts';
import { explainError, unknownCause } from '../../../../core/recipes/causes.ts';
import { remoteKeys, formatSetRemotesCommand } from '../../client/probe.ts';
import { commitLogPatterns, connectionLogPatterns, adviseUnresponsiveDaemon } from '../daemons/daemon-advice.ts';
import type { OvnDaemon } from '../daemons/daemon-link.ts';
import type { FindQuote } from '../daemons/log-quotes.ts';
import type { FaultyNorthd, NorthdJudgement } from './judge.ts';

/** How a recipe runs ovn-northd. */
export interface NorthdSetup {
  /** The folder with its pid file. */
  readonly run: string;
  /** The path of its log. */
  readonly log: string;
  /**
   * With `runit`, it runs on every node with a server. Otherwise it only runs beside the active Northbound, where the
   * user or the failover manager (Pacemaker) starts it.
   */
  readonly startedBy: 'runit' | 'user' | 'manager';
  /** The product's command that starts its service, if that is not `sv up`. */
  readonly start?: string;
}

export const northdDaemon = ({ run, startedBy, start }: NorthdSetup): OvnDaemon => ({
  program: 'ovn-northd',
  run,
  ...(startedBy === 'runit' ? { service: 'ovn-northd' } : {}),
  ...(start === undefined ? {} : { start }),
});

/** What is needed to word the warnings about northd and to suggest repairs. */
export interface NorthdContext {
  /** The name of the lab, for suggested commands. */
  readonly lab: string;
  readonly setup: NorthdSetup;
  readonly findQuote: FindQuote;
  /**
   * Returns the addresses of all servers of a database. Set if northd reads them from the settings of Open vSwitch when
   * it starts.
   */
  readonly getCorrectRemotes?: (id: 'nb' | 'sb') => string | null;
}

const outageEffectText = 'Changes in OVN NB do not reach OVN SB.';

/** Returns one warning for each node on which ovn-northd does not work, and one more if no standby takes over. */
export function listNorthdWarnings(
  { part, faultyInstances, waitingNodes }: NorthdJudgement,
  context: NorthdContext,
): readonly Warning[] {
  // `part.nodes` are the nodes on which northd works, and `part.asking` is true while that is not known yet.
  const isDownEverywhere = part.nodes.length === 0 && part.asking !== true;
  const isStoppedEverywhere = isDownEverywhere && faultyInstances.every(({ fault }) => fault.kind === 'stopped');
  const nodeWarnings = faultyInstances.map((faultyNorthd): Warning => {
    const { node, fault, description } = faultyNorthd;
    let detail = '.';
    if (fault.kind === 'stuck') detail = `: ${fault.backlog.description}.`;
    else if (isDownEverywhere) detail = `. ${outageEffectText}`;
    return {
      code: isStoppedEverywhere ? 'northd/absent' : 'northd/not-working',
      message: `ovn-northd on ${node} ${description}${detail}`,
      ...suggestRepair(faultyNorthd, context),
      node,
      // An empty `peers` list leaves the warning out while the node's link to a leader is cut, which explains it.
      ...(fault.kind === 'disconnected' || fault.kind === 'stuck' ? { peers: [] } : {}),
      database: 'nb',
    };
  });
  // `waitingNodes` lists the standbys, if none of them has got the Southbound lock for a long time.
  if (waitingNodes.length === 0) return nodeWarnings;
  const message = `No ovn-northd is active: on ${formatList(waitingNodes)} it waits for the lock in OVN SB, which another client holds. ${outageEffectText}`;
  const possibleLockHolder = faultyInstances.find(({ fault }) => fault.kind === 'frozen' || fault.kind === 'silent');
  const advice =
    possibleLockHolder === undefined
      ? unknownCause()
      : { fix: `ovn-northd on ${possibleLockHolder.node} may still hold it.` };
  return [...nodeWarnings, { code: 'northd/none-active', message, ...advice, database: 'nb' }];
}

/** Returns the advice for one faulty northd: a repair if one is known, otherwise a quote from its log. */
function suggestRepair(
  { node, fault }: FaultyNorthd,
  { lab, setup, findQuote, getCorrectRemotes }: NorthdContext,
): Advice {
  const quote = (patterns: readonly RegExp[]) => findQuote(node, setup.log, patterns);
  const isStartedByUser = setup.startedBy === 'user';
  switch (fault.kind) {
    case 'paused':
      return advise(lab, 'Resume it', { do: 'type', node, command: 'ovn-appctl -t ovn-northd resume' });
    case 'misdirected': {
      if (isStartedByUser)
        return advise(lab, 'Start it again with the addresses of the active servers', actionRemedy('start-northd'));
      const correctRemotes = getCorrectRemotes?.(fault.from) ?? null;
      if (correctRemotes === null) return { fix: `Correct its option --ovn${fault.from}-db, and start it again.` };
      const command = `${formatSetRemotesCommand(fault.from, correctRemotes)} && sv term ovn-northd`;
      const lead = `It reads ${remoteKeys[fault.from]} only when it starts. Set that, and restart it`;
      return advise(lab, lead, { do: 'type', node, command });
    }
    case 'disconnected': {
      const otherDatabasePort = fault.from === 'nb' ? 6642 : 6641;
      return explainError(quote(excludePort(otherDatabasePort)), []);
    }
    case 'stuck':
      return stuckAdvice(quote([...commitLogPatterns, /commit failed/]), setup.log);
    case 'stopped':
    case 'failing':
    case 'frozen':
    case 'silent':
      if (fault.kind === 'stopped' && isStartedByUser) return advise(lab, '', actionRemedy('start-northd'));
      return adviseUnresponsiveDaemon({ lab, node, daemon: northdDaemon(setup), findQuote: quote }, fault.kind);
  }
}

/**
 * Returns advice to search the log for the error. northd logs each of hundreds of failed commits per second, but their
 * reason only five times a minute, so the reason is often not among the lines that were read.
 */
function stuckAdvice(quote: Quote | null, log: string): Advice {
  const searchHint = `To find the error in its log: \`grep 'transaction error' ${log}\``;
  return { ...unknownCause(searchHint), ...(quote === null ? {} : { quote }) };
}

/**
 * Returns the patterns of connection errors, restricted to lines without this port, because the log has lines about
 * both databases.
 */
const excludePort = (port: number): readonly RegExp[] =>
  connectionLogPatterns.map(({ source }) => new RegExp(`^(?!.*:${port}\\b).*(?:${source})`));
