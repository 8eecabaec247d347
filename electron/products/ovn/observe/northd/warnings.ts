import type { Warning } from '../../../../../shared/model/warning.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { actionRemedy, advise, type Advice } from '../../../../../shared/verdict/remedy.ts';
import { explainError, adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import {
  adviseClusterStateReset,
  commitLogPatterns,
  connectionLogPatterns,
  adviseUnresponsiveDaemon,
  staleServerPattern,
} from '../daemons/daemon-advice.ts';
import type { OvnDaemon } from '../daemons/daemon-process.ts';
import type { FindQuote } from '../daemons/log-quotes.ts';
import type { FaultyNorthd, NorthdJudgement } from './judge.ts';
import { adviseNorthdOptions, type NorthdOption } from './options.ts';
import { formatServiceCommand, type KnownNodes } from '../../../../core/recipes/service-commands.ts';
import { ovnServices } from '../../services.ts';

/** How a recipe runs ovn-northd. */
export interface NorthdSetup {
  /** The folder with its pid file. */
  readonly runFolder: string;
  readonly logPath: string;
  /**
   * With `runit`, northd runs on every node that has a database server. Otherwise it only runs beside the active
   * Northbound, where the user or the failover manager (Pacemaker) starts it.
   */
  readonly startedBy: 'runit' | 'user' | 'manager';
  /** The product's command that starts its service, if that is not `systemctl start`. */
  readonly startCommand?: string;
}

export const northdDaemon = ({ runFolder, startedBy, startCommand }: NorthdSetup): OvnDaemon => ({
  program: 'ovn-northd',
  runFolder,
  ...(startedBy === 'runit' ? { service: 'ovn-northd' } : {}),
  ...(startCommand === undefined ? {} : { startCommand }),
});

/** What is needed to word the warnings about northd and to suggest repairs. */
export interface NorthdContext {
  /** The name of the lab, for suggested commands. */
  readonly lab: string;
  readonly nodes: KnownNodes;
  readonly setup: NorthdSetup;
  readonly findQuote: FindQuote;
  readonly getOption: (node: string, id: 'nb' | 'sb') => NorthdOption;
  /** Returns the script that has started a node's northd, or null if runit has not started it. */
  readonly getRunScript: (node: string) => string | null;
}

const otherDatabaseIds = { nb: 'sb', sb: 'nb' } as const;

const outageEffectText = 'Changes in OVN NB do not reach OVN SB.';

/** Returns one warning for each node on which ovn-northd does not work, and one more if no standby takes over. */
export function listNorthdWarnings(
  { dependency, faultyInstances, nodesBlockedOnLock }: NorthdJudgement,
  context: NorthdContext,
): readonly Warning[] {
  const { nodes: workingNodes, asking: isFirstResponsePending } = dependency;
  const isDownEverywhere = workingNodes.length === 0 && isFirstResponsePending !== true;
  const isStoppedEverywhere = isDownEverywhere && faultyInstances.every(({ fault }) => fault.kind === 'stopped');
  const nodeWarnings = faultyInstances.map((faultyNorthd): Warning => {
    const { node, fault, description } = faultyNorthd;
    let detail = '.';
    if (fault.kind === 'stuck') detail = `: ${fault.backlog.description}.`;
    else if (isDownEverywhere) detail = `. ${outageEffectText}`;
    const mayBeCausedByCutLink = fault.kind === 'disconnected' || fault.kind === 'stuck';
    return {
      code: isStoppedEverywhere ? 'northd/absent' : 'northd/not-working',
      message: `ovn-northd on ${node} ${description}${detail}`,
      ...suggestRepair(faultyNorthd, context),
      node,
      // With an empty `peers`, the warning is hidden while this node's link to any leader is cut.
      ...(mayBeCausedByCutLink ? { peers: [] } : {}),
      database: 'nb',
    };
  });
  if (nodesBlockedOnLock.length === 0) return nodeWarnings;
  const message = `No ovn-northd is active: on ${formatList(nodesBlockedOnLock)} it waits for the lock in OVN SB, which another client holds. ${outageEffectText}`;
  const possibleLockHolder = faultyInstances.find(({ fault }) => fault.kind === 'frozen' || fault.kind === 'silent');
  const advice =
    possibleLockHolder === undefined
      ? adviseUnknownCause()
      : { fix: `ovn-northd on ${possibleLockHolder.node} may still hold it.` };
  return [
    ...nodeWarnings,
    { code: 'northd/none-active', message, ...advice, subjects: nodesBlockedOnLock, database: 'nb' },
  ];
}

/** Returns the advice for one faulty northd: a repair if one is known, otherwise a quote from its log. */
function suggestRepair(
  { node, fault }: FaultyNorthd,
  { lab, nodes, setup, findQuote, getOption, getRunScript }: NorthdContext,
): Advice {
  const quoteLog = (patterns: readonly RegExp[]) => findQuote(node, setup.logPath, patterns);
  const isStartedByUser = setup.startedBy === 'user';
  switch (fault.kind) {
    case 'paused':
      return advise(lab, 'Resume it', { do: 'type', node, command: 'ovn-appctl -t ovn-northd resume' });
    case 'misdirected': {
      if (isStartedByUser)
        return advise(lab, 'Start it again with the addresses of the active servers', actionRemedy('start-northd'));
      return adviseNorthdOptions({
        lab,
        node,
        option: getOption(node, fault.databaseId),
        otherOption: getOption(node, otherDatabaseIds[fault.databaseId]),
        runScript: getRunScript(node),
        restartCommand: formatServiceCommand(nodes, node, 'restart', ovnServices.northd),
      });
    }
    case 'disconnected': {
      const otherOption = getOption(node, otherDatabaseIds[fault.databaseId]);
      // A server that is rejected has been reached, so errors about the other servers matter less.
      const quote = quoteLog(excludeRemotes([staleServerPattern, ...connectionLogPatterns], otherOption));
      const advice = () => adviseClusterStateReset(lab, node, 'ovn-northd', fault.databaseId);
      return explainError(quote, [{ pattern: staleServerPattern, advice }]);
    }
    case 'stuck':
      return adviseSearchingLog(quoteLog([...commitLogPatterns, /commit failed/]), setup.logPath);
    case 'stopped':
    case 'failing':
    case 'frozen':
    case 'silent':
      if (fault.kind === 'stopped' && isStartedByUser) return advise(lab, '', actionRemedy('start-northd'));
      return adviseUnresponsiveDaemon(
        { lab, nodes, node, daemon: northdDaemon(setup), findQuote: quoteLog },
        fault.kind,
      );
  }
}

/**
 * Returns advice to search the log for the reason of the failed commits. northd logs hundreds of failures per second,
 * but their reason only five times a minute, so the quote often lacks it.
 */
function adviseSearchingLog(quote: Quote | null, logPath: string): Advice {
  const searchHint = `To find the error in its log: \`grep 'transaction error' ${logPath}\``;
  return { ...adviseUnknownCause(searchHint), ...(quote === null ? {} : { quote }) };
}

/**
 * Restricts patterns to the lines that mention none of an option's remotes. northd's log has errors about both
 * databases.
 */
function excludeRemotes(patterns: readonly RegExp[], { running }: NorthdOption): readonly RegExp[] {
  const exclusions = running.map((remote) => `(?!.*${remote.replaceAll(/\W/g, '\\$&')}\\b)`).join('');
  return patterns.map(({ source }) => new RegExp(`^${exclusions}.*(?:${source})`));
}
