import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LogicalView } from '../../../../shared/model/logical-view.ts';
import { listSubjects, type Warning } from '../../../../shared/model/warning.ts';
import { readIntegerColumn, readStringColumn, type OvsdbTables } from '../../../../shared/ovsdb/rows.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { adviseUnknownCause } from '../../../core/recipes/causes.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import type { IsDue } from './daemons/delays.ts';
import { findLaggingChassis } from './northd/backlog.ts';

/** What OVN's databases report, and what is already known about the lab. */
export interface DiagnosisFacts {
  readonly lab: string;
  readonly nodes: readonly FoundNode[];
  readonly databases: readonly DatabaseView[];
  readonly logical: LogicalView;
  readonly southbound: OvsdbTables;
  /** The names of the chassis that belong to nodes of the lab. */
  readonly labChassisNames: readonly string[];
  /** The other warnings, which are not repeated. */
  readonly warnings: readonly Warning[];
}

type Diagnosis = Omit<Warning, 'code'> & { readonly key: string };

/** Passes on what OVN's databases rate as abnormal, and no other warning covers. */
export function listOvnDiagnoses(facts: DiagnosisFacts, isDue: IsDue): readonly Warning[] {
  const timedNodes = facts.nodes.map(({ since, timeoutFactor = 1 }) => ({ since, timeoutFactor }));
  const fromSouthbound = facts.logical.sb.answers ? [...listFailedChecks(facts), ...listStrayChassis(facts)] : [];
  return [...listServerStatuses(facts), ...fromSouthbound].flatMap(({ key, ...warning }) =>
    isDue(`diagnosis ${key}`, 'slow', timedNodes) ? { code: 'product/diagnosis', ...warning } : [],
  );
}

/** Lists the Raft servers whose `cluster/status` is not `cluster member`, although their database has a leader. */
const listServerStatuses = ({ databases, warnings }: DiagnosisFacts): readonly Diagnosis[] =>
  databases.flatMap((database) => {
    const { id, short, replicas } = database;
    if (getQuorum(database).leader === null) return [];
    return replicas.flatMap(({ node, answers, status, cut }) => {
      const isAbnormal = answers && /^(?:joining|leaving|disconnected|failed)/.test(status ?? '');
      const isExplained =
        cut === true || warnings.some((one) => one.database === id && listSubjects(one).includes(node));
      if (!isAbnormal || isExplained) return [];
      const message = `${short} on ${node} stays in the status "${status}".`;
      const advice = adviseUnknownCause('`cluster/status` shows which servers it tries to reach.');
      return { key: `${id} ${node} ${status}`, message, ...advice, node, database: id, peers: [] };
    });
  });

/** Lists the failed health checks of load balancers, and the BFD sessions of routes that are down (ovn-sb(5)). */
function listFailedChecks({ southbound, logical, nodes }: DiagnosisFacts): readonly Diagnosis[] {
  return (['Service_Monitor', 'BFD'] as const).flatMap((table) =>
    [...southbound.getTable(table)].flatMap(([key, row]) => {
      const [status, port] = [readStringColumn(row['status']), readStringColumn(row['logical_port'])];
      if (!['offline', 'error', 'down'].includes(status)) return [];
      const address = readStringColumn(row[table === 'BFD' ? 'dst_ip' : 'ip']);
      const message =
        table === 'BFD'
          ? `OVN rates the BFD session from ${port} to ${address} as ${status}, and does not use the routes that depend on it.`
          : `OVN rates the backend ${address}:${readIntegerColumn(row['port'])} on ${port} as ${status}, and its load balancer leaves it out.`;
      const node = logical.ports.find(({ name }) => name === port)?.node ?? null;
      const isNodeDown = nodes.some((one) => one.node === node && one.state !== 'running');
      return {
        key,
        message,
        ...adviseUnknownCause(`See \`ovn-sbctl list ${table}\`.`),
        subjects: [port, address],
        ...(node !== null && isNodeDown && { waitsFor: [node] }),
      };
    }),
  );
}

/** Lists the chassis that confirm no change and belong to no node, such as that of a host that was removed. */
function listStrayChassis({
  lab,
  southbound,
  labChassisNames,
  databases,
  warnings,
}: DiagnosisFacts): readonly Diagnosis[] {
  // While a removed node still has a vote, the repair of that comes first.
  if (warnings.some(({ code }) => code === 'replica/leftover')) return [];
  const [node = null] = databases.filter(({ id }) => id === 'sb').map((database) => getQuorum(database).leader);
  return [...findLaggingChassis(southbound)].flatMap(([name, confirmedCfg]) => {
    if (node === null || labChassisNames.includes(name)) return [];
    const command = formatShellLine([
      'ovn-sbctl',
      '--if-exists',
      'chassis-del',
      name,
      '--',
      '--if-exists',
      'destroy',
      'Chassis_Private',
      name,
    ]);
    return {
      key: `chassis ${name}`,
      message: `OVN SB lists a chassis that belongs to no node: ${name}. Its nb_cfg stays at ${confirmedCfg}, so \`ovn-nbctl --wait=hv\` does not return.`,
      ...advise(lab, 'Delete it', { do: 'type', node, command }),
      subjects: [name],
    };
  });
}
