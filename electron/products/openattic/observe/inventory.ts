import type { EntitiesView, EntityView, EntityFact } from '../../../../shared/model/entity.ts';
import type { MemberView } from '../../../../shared/model/member-view.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { AgentStatus } from './agent-source.ts';

/** The last status that the management agent of one openATTIC host reported, and whether it still responds. */
export interface AgentFacts {
  readonly node: string;
  readonly answers: boolean;
  readonly status: AgentStatus | null;
  readonly lastAnswerAt: Millis | null;
}

/**
 * Chooses the agent whose inventory (the hosts and storage objects in the shared database) is shown. It prefers an
 * agent that responds and reaches the database, then one that reached the database in its last response.
 */
function chooseInventorySource(agents: readonly AgentFacts[]): AgentFacts | undefined {
  const withInventory = agents.filter(({ status }) => status?.inventory != null);
  return withInventory.toSorted((a, b) => Number(b.answers) - Number(a.answers))[0];
}

const describeSource = (inventoryAgent: AgentFacts | undefined) => ({
  source: inventoryAgent === undefined ? 'openATTIC' : `openATTIC on ${inventoryAgent.node}`,
  observedAt: inventoryAgent?.lastAnswerAt ?? null,
  answers: inventoryAgent?.answers === true,
});

/**
 * Builds the lab's members from the list of hosts in the shared database. If no agent has read that list, the members
 * are the hosts whose agents report that they were set up.
 * @param nodeAt returns the node with an address
 */
export function buildHostMembers(
  agents: readonly AgentFacts[],
  nodeAt: (address: string) => string | null,
): readonly MemberView[] {
  const inventoryAgent = chooseInventorySource(agents);
  if (inventoryAgent === undefined)
    return agents.flatMap(({ node, answers, lastAnswerAt, status }) => {
      if (status?.isSetUp !== true) return [];
      const observed = { source: `openATTIC on ${node}`, observedAt: lastAnswerAt, answers };
      return [{ ...observed, name: node, address: status.name, role: 'host', status: answers ? 'no database' : null }];
    });
  return (inventoryAgent.status?.inventory?.hosts ?? []).flatMap(({ name, address, version }) => {
    const node = nodeAt(address);
    if (node === null) return [];
    // The list comes from one agent, but the status of each host comes from the host's own agent.
    const agentStatus = agents.find((one) => one.node === node && one.answers)?.status;
    const databaseStatus = agentStatus?.error === null ? 'online' : 'no database';
    const status = agentStatus == null ? 'no response' : databaseStatus;
    const facts = [{ label: 'Version', value: version }];
    return [{ ...describeSource(inventoryAgent), name: node, address: name, role: 'host', status, facts }];
  });
}

/**
 * Returns the nodes that may be hosts without being listed as members: those whose agent has never responded. The
 * result is empty if the shared list of hosts is known, or if no agent reports that it was set up.
 */
export function listPossibleHosts(agents: readonly AgentFacts[]): readonly string[] {
  if (chooseInventorySource(agents) !== undefined || agents.every(({ status }) => status?.isSetUp !== true)) return [];
  return agents.filter(({ status }) => status === null).map(({ node }) => node);
}

/** Builds the views of the disks, pools and volumes of all hosts, each placed on the node that owns it. */
export function buildStorageEntities(
  agents: readonly AgentFacts[],
  findNode: (host: string) => string | null,
): EntitiesView {
  const inventoryAgent = chooseInventorySource(agents);
  const inventory = inventoryAgent?.status?.inventory;
  const buildEntity = (
    kind: string,
    object: { readonly name: string; readonly host: string; readonly megs: number; readonly type: string },
    extraFacts: readonly EntityFact[] = [],
  ): EntityView => {
    const node = findNode(object.host);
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
        // What stands in for the object in a lab.
        { label: 'Really', value: `a ${object.type}` },
        ...extraFacts,
      ],
    };
  };
  return {
    ...describeSource(inventoryAgent),
    entities: [
      ...(inventory?.disks ?? []).map((disk) => buildEntity('disk', disk)),
      ...(inventory?.pools ?? []).map((pool) => buildEntity('pool', pool)),
      ...(inventory?.volumes ?? []).map((volume) =>
        buildEntity('volume', volume, [{ label: 'Pool', value: volume.pool }]),
      ),
    ],
  };
}
