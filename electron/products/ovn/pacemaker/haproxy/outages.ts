import type { Outage } from '../../../../../shared/model/database.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import type { Backend, BalancerFacts } from './facts.ts';

/**
 * Why clients cannot write to a database through the balancer, though one copy is active. Null if HAProxy sends all of them to that copy, and if
 * its state is unknown: that has a warning of its own.
 * @param active node with the active copy; null if there is none
 */
export function balancerOutage(facts: BalancerFacts, { name, short }: Backend, active: string | null): Outage | null {
  const servers = facts.stats.find((one) => one.name === name)?.servers;
  if (active === null || servers === undefined || !facts.answers || facts.cut) return null;
  const up = servers.filter((server) => server.up).map((server) => server.name);
  if (up.length === 0) return { why: `${facts.node} has no server for ${short}` };
  const wrong = up.filter((node) => node !== active);
  if (wrong.length === 0) return null;
  const isPartly = wrong.length < up.length;
  const why = `${facts.node} ${isPartly ? 'also ' : ''}sends clients to ${listed(wrong)}, but only ${active} is active`;
  return { why, ...(isPartly ? { partly: true as const } : {}) };
}
