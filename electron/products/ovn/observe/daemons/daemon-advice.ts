import type { Quote } from '../../../../../shared/model/quote.ts';
import { advise, type Advice } from '../../../../../shared/verdict/remedy.ts';
import { explain } from '../../../../core/recipes/causes.ts';
import type { Daemon, Silence } from './daemon-link.ts';

/** What a daemon does, after its name. */
export const silenceWords: Readonly<Record<Silence, string>> = {
  stopped: 'is not running',
  failing: 'keeps crashing',
  frozen: 'is frozen',
  silent: 'does not respond',
};

/** Log lines that tell why a daemon ended or is busy, the best first. */
export const deathLines = [/\|(?:EMER|ERR)\|/, /\|fatal_signal\|/, /Unreasonably long \d+ms poll interval/];

/** Log lines that tell why a client of OVSDB is not connected, the best first. */
export const connectionLines = [
  /\|stream_ssl\|(?:WARN|ERR)\|/,
  /server does not have \w+ database|server has stale data/,
  /connection attempt failed|no response to inactivity probe|\|(?:WARN|ERR)\|.*(?:connect|resolve)/,
  /connection attempt timed out/,
];

/** Those of {@link connectionLines} that have one of these addresses or ports. Without any, all. */
export function connectionLinesWith(words: readonly string[]): readonly RegExp[] {
  const about = words.length === 0 ? '' : `^(?=.*(?:${words.join('|').replaceAll('.', '\\.')})\\b).*`;
  return connectionLines.map(({ source }) => new RegExp(`${about}(?:${source})`));
}

/** Log lines that tell why a client of OVSDB cannot commit. */
export const commitLines = [/transaction error/, /\|(?:WARN|ERR)\|/];

export interface SilentDaemon {
  /** Name of the lab, for commands. */
  readonly lab: string;
  readonly node: string;
  readonly daemon: Daemon;
  /** Reads the daemon's log. */
  readonly quote: (patterns: readonly RegExp[]) => Quote | null;
}

/**
 * A repair for a daemon that somebody has stopped or frozen. Nothing is known to help one that keeps ending, or hangs.
 */
export function silenceAdvice({ lab, node, daemon, quote }: SilentDaemon, silence: Silence): Advice {
  const run = (lead: string, command: string) => advise(lab, lead, { do: 'type', node, command });
  const { program, service } = daemon;
  if (silence === 'frozen')
    return run('It got SIGSTOP. Let it continue', `pkill -CONT -F ${daemon.run}/${program}.pid`);
  if (silence === 'stopped' && service !== undefined)
    return run('Its service is down. Start it', daemon.start ?? `sv up ${service}`);
  return explain(quote(deathLines), []);
}
