import type { Warning } from '../../../../../shared/model/warning.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import { actionRemedy, advise, type Advice } from '../../../../../shared/verdict/remedy.ts';
import { explain, unknownCause } from '../../../../core/recipes/causes.ts';
import { remoteKeys, setRemotesLine } from '../../client/probe.ts';
import { commitLines, connectionLines, silenceAdvice } from '../daemons/daemon-advice.ts';
import type { Daemon } from '../daemons/daemon-link.ts';
import type { FindQuote } from '../daemons/log-quotes.ts';
import type { FaultyNorthd, NorthdJudgement } from './judge.ts';

/** How a recipe runs ovn-northd. */
export interface NorthdSetup {
  /** The folder with its pid file. */
  readonly run: string;
  /** Path of its log. */
  readonly log: string;
  /**
   * `runit`: on every node with a server. Otherwise only beside the active Northbound, where the user or the cluster
   * manager starts it.
   */
  readonly startedBy: 'runit' | 'user' | 'manager';
  /** See `Daemon.start`. */
  readonly start?: string;
}

export const northdDaemon = ({ run, startedBy, start }: NorthdSetup): Daemon => ({
  program: 'ovn-northd',
  run,
  ...(startedBy === 'runit' ? { service: 'ovn-northd' } : {}),
  ...(start === undefined ? {} : { start }),
});

export interface NorthdContext {
  /** Name of the lab, for commands. */
  readonly lab: string;
  readonly setup: NorthdSetup;
  readonly find: FindQuote;
  /** The addresses of all servers, if northd reads them from the settings of Open vSwitch when it starts. */
  readonly rightSetting?: (id: 'nb' | 'sb') => string | null;
}

const effect = 'Changes in OVN NB do not reach OVN SB.';

/** One warning for each node on which ovn-northd does not work, and one if no standby takes over. */
export function northdWarnings({ part, faulty, waiting }: NorthdJudgement, context: NorthdContext): readonly Warning[] {
  const isDown = part.nodes.length === 0 && part.asking !== true;
  const isAbsent = isDown && faulty.every(({ fault }) => fault.is === 'stopped');
  const own = faulty.map((one): Warning => {
    const { node, fault, words } = one;
    const detail = fault.is === 'stuck' ? `: ${fault.backlog.words}.` : isDown ? `. ${effect}` : '.';
    return {
      code: isAbsent ? 'northd/absent' : 'northd/not-working',
      message: `ovn-northd on ${node} ${words}${detail}`,
      ...adviceOf(one, context),
      node,
      ...(fault.is === 'disconnected' || fault.is === 'stuck' ? { peers: [] } : {}),
      database: 'nb',
    };
  });
  if (waiting.length === 0) return own;
  const message = `No ovn-northd is active: on ${listed(waiting)} it waits for the lock in OVN SB, which another client holds. ${effect}`;
  const holder = faulty.find(({ fault }) => fault.is === 'frozen' || fault.is === 'silent');
  const advice = holder === undefined ? unknownCause() : { fix: `ovn-northd on ${holder.node} may still hold it.` };
  return [...own, { code: 'northd/none-active', message, ...advice, database: 'nb' }];
}

function adviceOf({ node, fault }: FaultyNorthd, { lab, setup, find, rightSetting }: NorthdContext): Advice {
  const quote = (patterns: readonly RegExp[]) => find(node, setup.log, patterns);
  const isByUser = setup.startedBy === 'user';
  switch (fault.is) {
    case 'paused':
      return advise(lab, 'Resume it', { do: 'type', node, command: 'ovn-appctl -t ovn-northd resume' });
    case 'misdirected': {
      if (isByUser)
        return advise(lab, 'Start it again with the addresses of the active servers', actionRemedy('start-northd'));
      const right = rightSetting?.(fault.from) ?? null;
      if (right === null) return { fix: `Correct its option --ovn${fault.from}-db, and start it again.` };
      const command = `${setRemotesLine(fault.from, right)} && sv term ovn-northd`;
      const lead = `It reads ${remoteKeys[fault.from]} only when it starts. Set that, and restart it`;
      return advise(lab, lead, { do: 'type', node, command });
    }
    case 'disconnected':
      return explain(quote(withoutPort(fault.from === 'nb' ? 6642 : 6641)), []);
    case 'stuck':
      return stuckAdvice(quote([...commitLines, /commit failed/]), setup.log);
    case 'stopped':
    case 'failing':
    case 'frozen':
    case 'silent':
      if (fault.is === 'stopped' && isByUser) return advise(lab, '', actionRemedy('start-northd'));
      return silenceAdvice({ lab, node, daemon: northdDaemon(setup), quote }, fault.is);
  }
}

/**
 * northd logs each of hundreds of failed commits per second, but their reason only five times a minute, so that is
 * often out of sight.
 */
function stuckAdvice(quote: Quote | null, log: string): Advice {
  const more = `To find the error in its log: \`grep 'transaction error' ${log}\``;
  return { ...unknownCause(more), ...(quote === null ? {} : { quote }) };
}

/** The log has lines about both databases. */
const withoutPort = (port: number): readonly RegExp[] =>
  connectionLines.map(({ source }) => new RegExp(`^(?!.*:${port}\\b).*(?:${source})`));
