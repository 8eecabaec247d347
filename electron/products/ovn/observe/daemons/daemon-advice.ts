import type { Quote } from '../../../../../shared/model/quote.ts';
import { advise, type Advice } from '../../../../../shared/verdict/remedy.ts';
import { explainError } from '../../../../core/recipes/causes.ts';
import type { OvnDaemon, UnresponsiveReason } from './daemon-process.ts';
import { formatServiceCommand, type KnownNodes } from '../../../../core/recipes/service-commands.ts';

/** The text for each reason why a daemon is unresponsive. It follows the daemon's name in a message. */
export const unresponsiveReasonTexts: Readonly<Record<UnresponsiveReason, string>> = {
  stopped: 'is not running',
  failing: 'keeps crashing',
  frozen: 'is frozen',
  silent: 'does not respond',
};

/** Patterns of log lines that show why a daemon exited or is busy, the most informative first. */
export const exitLogPatterns = [/\|(?:EMER|ERR)\|/, /\|fatal_signal\|/, /Unreasonably long \d+ms poll interval/];

/** Patterns of log lines that show why a client of OVSDB is not connected, the most informative first. */
export const connectionLogPatterns = [
  /\|stream_ssl\|(?:WARN|ERR)\|/,
  /server does not have \w+ database|server has stale data/,
  /connection attempt failed|no response to inactivity probe|\|(?:WARN|ERR)\|.*(?:connect|resolve)/,
  /connection attempt timed out/,
];

/**
 * Restricts {@link connectionLogPatterns} to lines that contain one of these addresses or ports. With an empty list,
 * they are not restricted.
 */
export function restrictConnectionPatterns(addresses: readonly string[]): readonly RegExp[] {
  // A lookahead for any of the addresses, e.g. `^(?=.*(?:10\.0\.0\.2|6642)\b).*`.
  const prefixPattern = addresses.length === 0 ? '' : `^(?=.*(?:${addresses.join('|').replaceAll('.', '\\.')})\\b).*`;
  return connectionLogPatterns.map(({ source }) => new RegExp(`${prefixPattern}(?:${source})`));
}

/** The log line of a client that rejects a server, because it has seen a higher log index (ovsdb-cs.c of OVS 3.5). */
export const staleServerPattern = /server has stale data/;

/**
 * Advises on a daemon that stays disconnected from a working database, and logs {@link staleServerPattern}. The cluster
 * was then created anew, so that its log began again (ovn-northd(8) and ovn-controller(8) of OVN 25.03).
 */
export const adviseClusterStateReset = (lab: string, node: string, program: string, databaseId: 'nb' | 'sb'): Advice =>
  advise(lab, 'It remembers a higher log index than the cluster has, as after a recovery. Let it forget that', {
    do: 'type',
    node,
    command: `ovn-appctl -t ${program} ${databaseId}-cluster-state-reset`,
  });

/** Patterns of log lines that show why a client of OVSDB cannot commit. */
export const commitLogPatterns = [/transaction error/];

/** A daemon of OVN or Open vSwitch that does not respond. */
export interface UnresponsiveDaemon {
  /** The name of the lab, for suggested commands. */
  readonly lab: string;
  readonly nodes: KnownNodes;
  readonly node: string;
  readonly daemon: OvnDaemon;
  /** Finds a line in the daemon's log. */
  readonly findQuote: (patterns: readonly RegExp[]) => Quote | null;
}

/**
 * Suggests a repair for a daemon that was stopped or frozen. For one that keeps crashing or hangs no repair is known,
 * so the advice only quotes its log.
 */
export function adviseUnresponsiveDaemon(
  { lab, nodes, node, daemon, findQuote }: UnresponsiveDaemon,
  reason: UnresponsiveReason,
): Advice {
  const adviseCommand = (introduction: string, command: string) =>
    advise(lab, introduction, { do: 'type', node, command });
  const { program, service, unit, runFolder, startCommand } = daemon;
  if (reason === 'frozen')
    return adviseCommand('It got SIGSTOP. Let it continue', `pkill -CONT -F ${runFolder}/${program}.pid`);
  if (reason === 'stopped' && service !== undefined)
    return adviseCommand(
      'Its service is down. Start it',
      startCommand ?? formatServiceCommand(nodes, node, 'start', { unit: unit ?? service, runitName: service }),
    );
  return explainError(findQuote(exitLogPatterns), /* known causes */ []);
}
