import type { EntityFact } from '../../../../shared/model/entity.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';

/** The parameters of a Pacemaker resource, by name. */
export type AgentParameters = Readonly<Record<string, string>>;

/** Matches the parameters of `ocf:ovn:ovndb-servers` that concern its clients. Those of other agents can be secrets. */
const clientParameterPattern = /^(?:master_ip|[ns]b_master_(?:port|protocol)|manage_northd)$/;

/** Returns the fact with those parameters of a resource that say how OVN's clients connect, if it has any. */
export function buildParametersFact(parameters: AgentParameters = {}): readonly EntityFact[] {
  const entries = Object.entries(parameters).filter(([name]) => clientParameterPattern.test(name));
  const value = formatShellLine(entries.map((entry) => entry.join('=')));
  return entries.length === 0
    ? []
    : [{ id: 'parameters', label: 'Parameters', value, parts: Object.fromEntries(entries) }];
}

/** Whether the agent starts northd beside the promoted servers. That of OVN 25.03 only accepts the value `yes`. */
export const managesNorthd = (parameters: AgentParameters): boolean => parameters['manage_northd'] === 'yes';
