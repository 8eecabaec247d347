import type { EntitiesView, EntityView, EntityFact } from '../../../../shared/model/entity.ts';
import type { MemberView } from '../../../../shared/model/member-view.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { AgentStatus } from './agent-source.ts';

/**
 * The last status that one host's *agent* reported, and whether it still responds. In this file, that is openATTIC's
 * management agent. Each agent reports on its own host, and on the database that all hosts share if it reaches it.
 */
export interface AgentFacts {
  readonly node: string;
  readonly answers: boolean;
  readonly status: AgentStatus | null;
  readonly lastAnswerAt: Millis | null;
}

/**
 * Chooses the agent whose inventory (the hosts and storage objects in the shared database) is shown. Of the agents
 * whose last status has an inventory, it prefers one that still responds.
 */
function chooseInventoryAgent(agents: readonly AgentFacts[]): AgentFacts | undefined {
  const withInventory = agents.filter(({ status }) => status?.inventory != null);
  return withInventory.toSorted((a, b) => Number(b.answers) - Number(a.answers))[0];
}

const buildObservedFields = (inventoryAgent: AgentFacts | undefined) => ({
  source: inventoryAgent === undefined ? 'openATTIC' : `openATTIC on ${inventoryAgent.node}`,
  observedAt: inventoryAgent?.lastAnswerAt ?? null,
  answers: inventoryAgent?.answers === true,
});

/**
 * Builds the lab's members from the list of hosts in the shared database. If no agent has read that list, the members
 * are the hosts whose agents report that they were set up. A member is named after its lab node, and shows its host
 * name, e.g. `openattic01.yourdomain.com`, as its address.
 */
export function buildHostMembers(
  agents: readonly AgentFacts[],
  findNodeByAddress: (address: string) => string | null,
): readonly MemberView[] {
  const inventoryAgent = chooseInventoryAgent(agents);
  if (inventoryAgent === undefined) return listMembersWithoutInventory(agents);
  return (inventoryAgent.status?.inventory?.hosts ?? []).flatMap(({ name: hostName, address, version }) => {
    const node = findNodeByAddress(address);
    if (node === null) return [];
    const status = describeHostStatus(agents, node);
    const facts = [{ label: 'Version', value: version }];
    return [{ ...buildObservedFields(inventoryAgent), name: node, address: hostName, role: 'host', status, facts }];
  });
}

/** Lists the hosts whose own agents report that they were set up. None of them has read the shared database. */
function listMembersWithoutInventory(agents: readonly AgentFacts[]): readonly MemberView[] {
  return agents.flatMap(({ node, answers, lastAnswerAt, status }) => {
    if (status?.isSetUp !== true) return [];
    const observed = { source: `openATTIC on ${node}`, observedAt: lastAnswerAt, answers };
    return [{ ...observed, name: node, address: status.name, role: 'host', status: answers ? 'no database' : null }];
  });
}

/** Returns the status of a host according to its own agent, which need not be the one that provides the inventory. */
function describeHostStatus(agents: readonly AgentFacts[], node: string): string {
  const agentStatus = agents.find((agent) => agent.node === node && agent.answers)?.status;
  if (agentStatus == null) return 'no response';
  // `error` says why the host cannot reach the shared database.
  return agentStatus.error === null ? 'online' : 'no database';
}

/** Returns the nodes that may be hosts without being listed as members: those whose agent has never responded. */
export function listPossibleHosts(agents: readonly AgentFacts[]): readonly string[] {
  const isHostListKnown = chooseInventoryAgent(agents) !== undefined;
  const isAnyHostSetUp = agents.some(({ status }) => status?.isSetUp === true);
  if (isHostListKnown || !isAnyHostSetUp) return [];
  return agents.filter(({ status }) => status === null).map(({ node }) => node);
}

/** Builds the views of the disks, pools and volumes of all hosts, each placed on the node that owns it. */
export function buildStorageEntities(
  agents: readonly AgentFacts[],
  findNodeByHostName: (host: string) => string | null,
): EntitiesView {
  const inventoryAgent = chooseInventoryAgent(agents);
  const inventory = inventoryAgent?.status?.inventory;
  const buildEntity = (
    kind: string,
    object: { readonly name: string; readonly host: string; readonly megs: number; readonly type: string },
    extraFacts: readonly EntityFact[] = [],
  ): EntityView => {
    const node = findNodeByHostName(object.host);
    return {
      kind,
      name: object.name,
      command: `oaconfig ${kind}s`,
      state: null,
      pending: false,
      on: node === null ? [] : [{ node, state: null }],
      facts: [
        { label: 'Owner', value: object.host },
        { label: 'Size', value: `${object.megs} MB` },
        // What the lab uses in place of the real disk, pool or volume.
        { label: 'Really', value: `a ${object.type}` },
        ...extraFacts,
      ],
    };
  };
  return {
    ...buildObservedFields(inventoryAgent),
    entities: [
      ...(inventory?.disks ?? []).map((disk) => buildEntity('disk', disk)),
      ...(inventory?.pools ?? []).map((pool) => buildEntity('pool', pool)),
      ...(inventory?.volumes ?? []).map((volume) =>
        buildEntity('volume', volume, [{ label: 'Pool', value: volume.pool }]),
      ),
    ],
  };
}
