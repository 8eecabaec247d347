import type { Warning } from '../../../../shared/model/warning.ts';
import { actionRemedy, advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import type { Lasts } from '../../../core/observers/lasting.ts';
import type { AgentFacts } from './inventory.ts';

/**
 * Milliseconds. An agent that has ended is started again within seconds. At a first look, the question itself has
 * already waited.
 */
const silence = { usual: 5000, atFirst: 500 };

/** What the warnings about hosts come from. */
export interface HostFacts {
  /** Name of the lab, for commands. */
  readonly lab: string;
  /** The hosts that were set up, and whose nodes run. */
  readonly hosts: readonly AgentFacts[];
  /** The node that takes the writes. Null if there is none, or several. */
  readonly primary: string | null;
  /** The node that a host name in `database.ini` means. Null if it is not known. */
  readonly nodeOf: (host: string) => string | null;
}

/** Hosts that cannot manage anything now, not even their own objects. */
export function hostWarnings(facts: HostFacts, lasts: Lasts): readonly Warning[] {
  return facts.hosts.flatMap((host): readonly Warning[] => {
    const { node, answers, status } = host;
    if (!answers) {
      if (!lasts(`agent ${node}`, status === null ? silence.atFirst : silence.usual)) return [];
      const advice = advise(facts.lab, 'Restart its node', { do: 'restart', nodes: [node] });
      return [{ code: 'host/silent', message: `The agent on ${node} does not respond.`, ...advice, node }];
    }
    if (status?.error == null) return [];
    const message = `${node} cannot reach the shared database, so it knows no hosts and no storage: ${status.error}`;
    return [{ code: 'host/no-database', message, ...blindAdvice(facts, host), node, peers: [] }];
  });
}

function blindAdvice({ lab, primary, nodeOf }: HostFacts, { node, status }: AgentFacts): Advice {
  // An agent without its database only names the host in its error, which has the words of libpq.
  const named = /server at "([^"]+)"/.exec(status?.error ?? '')?.[1] ?? '';
  const meant = named === 'localhost' ? node : nodeOf(named);
  if (primary !== null && meant !== null && meant !== primary)
    return advise(
      lab,
      `Its database.ini names ${named}, but the primary is on ${primary}`,
      actionRemedy('use-primary'),
    );
  return status?.hint == null ? {} : { fix: status.hint };
}
