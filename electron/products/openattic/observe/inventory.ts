import type { EntitiesView, EntityView, Fact } from '../../../../shared/model/entity.ts';
import type { MemberView } from '../../../../shared/model/member-view.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { AgentStatus } from './agent-source.ts';

/** What one host's agent says. */
export interface AgentFacts {
  readonly node: string;
  readonly answers: boolean;
  readonly status: AgentStatus | null;
  readonly lastAnswerAt: Millis | null;
}

/** An agent that reaches the database, or else one that did in its last answer. */
function bestOf(all: readonly AgentFacts[]): AgentFacts | undefined {
  const known = all.filter(({ status }) => status?.inventory != null);
  return known.toSorted((a, b) => Number(b.answers) - Number(a.answers))[0];
}

const sourceOf = (best: AgentFacts | undefined) => ({
  source: best === undefined ? 'openATTIC' : `openATTIC on ${best.node}`,
  observedAt: best?.lastAnswerAt ?? null,
  answers: best?.answers === true,
});

/**
 * The hosts in the shared list. Without the database, those that say themselves that they were set up.
 * @param nodeAt the node with this address
 */
export function readMembers(
  all: readonly AgentFacts[],
  nodeAt: (address: string) => string | null,
): readonly MemberView[] {
  const best = bestOf(all);
  if (best === undefined)
    return all.flatMap(({ node, answers, lastAnswerAt, status }) => {
      if (status?.isSetUp !== true) return [];
      const observed = { source: `openATTIC on ${node}`, observedAt: lastAnswerAt, answers };
      return [{ ...observed, name: node, address: status.name, role: 'host', status: answers ? 'no database' : null }];
    });
  return (best.status?.inventory?.hosts ?? []).flatMap(({ name, address, version }) => {
    const node = nodeAt(address);
    if (node === null) return [];
    const own = all.find((one) => one.node === node && one.answers)?.status;
    const status = own == null ? 'no response' : own.error === null ? 'online' : 'no database';
    const facts = [{ label: 'Version', value: version }];
    return [{ ...sourceOf(best), name: node, address: name, role: 'host', status, facts }];
  });
}

/** The nodes that may be hosts too: without the shared list, only their own agents could say. */
export function possibleHosts(all: readonly AgentFacts[]): readonly string[] {
  if (bestOf(all) !== undefined || all.every(({ status }) => status?.isSetUp !== true)) return [];
  return all.filter(({ status }) => status === null).map(({ node }) => node);
}

/** Disks, pools and volumes of all hosts, each on its owner. */
export function readEntities(all: readonly AgentFacts[], nodeOf: (host: string) => string | null): EntitiesView {
  const best = bestOf(all);
  const inventory = best?.status?.inventory;
  const entity = (
    kind: string,
    one: { readonly name: string; readonly host: string; readonly megs: number; readonly type: string },
    more: readonly Fact[] = [],
  ): EntityView => {
    const node = nodeOf(one.host);
    return {
      kind,
      name: one.name,
      command: `oaconfig ${kind}s`,
      state: null,
      pending: false,
      on: node === null ? [] : [{ node, state: null }],
      facts: [
        { label: 'Owner', value: one.host },
        { label: 'Size', value: `${one.megs} MB` },
        { label: 'Really', value: `a ${one.type}` },
        ...more,
      ],
    };
  };
  return {
    ...sourceOf(best),
    entities: [
      ...(inventory?.disks ?? []).map((disk) => entity('disk', disk)),
      ...(inventory?.pools ?? []).map((pool) => entity('pool', pool)),
      ...(inventory?.volumes ?? []).map((volume) => entity('volume', volume, [{ label: 'Pool', value: volume.pool }])),
    ],
  };
}
