import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { SkippedNode } from '../../../../shared/model/proof.ts';
import { leaderOf } from '../checks/stable.ts';

/**
 * The nodes that a test client can run on while others are killed, best first. Followers write over the network, as
 * other clients do. Members whose server does not respond, or that have none, come later, and last those that a cut
 * link keeps from the leader.
 */
export function writersWithout(view: LabView, database: string, killed: readonly string[]): readonly string[] {
  const written = view.databases.find(({ id }) => id === database);
  const replicas = written?.replicas ?? [];
  const leader = written === undefined ? null : leaderOf(written);
  const { reachedBy } = replicas.find(({ node }) => node === leader) ?? {};
  const rank = (name: string) => {
    if (name !== leader && reachedBy?.includes(name) === false) return 3;
    const replica = replicas.find(({ node, kind, answers }) => node === name && kind !== 'none' && answers);
    return replica === undefined ? 2 : Number(replica.leads === true);
  };
  return view.nodes
    .filter(
      ({ state, cut, auxiliary, outside }) =>
        state === 'running' && !cut && auxiliary === undefined && outside !== true,
    )
    .map(({ name }) => name)
    .filter((name) => !killed.includes(name))
    .toSorted((a, b) => rank(a) - rank(b));
}

/**
 * The nodes to kill, in an order that keeps the lab as it is for as long as possible. The leader comes late, since its
 * kill moves the roles. Nodes with a problem come last, since their start can end it.
 * @param asked empty for all
 * @param troubled nodes with a problem that the view may not show
 */
export function chooseNodes(
  view: LabView,
  database: string,
  { asked, troubled }: { readonly asked: readonly string[]; readonly troubled: readonly string[] },
): { readonly nodes: readonly string[]; readonly skipped: readonly SkippedNode[] } {
  const wanted = view.nodes.filter(({ name }) => asked.length === 0 || asked.includes(name));
  const skipped = wanted.flatMap((node) => {
    const why = whyNot(node, writersWithout(view, database, [node.name]));
    return why === null ? [] : [{ node: node.name, why }];
  });
  const written = view.databases.find(({ id }) => id === database);
  const leader = written === undefined ? null : leaderOf(written);
  const replicas = view.databases.flatMap((one) => one.replicas);
  const hasProblem = (name: string) =>
    troubled.includes(name) ||
    view.warnings.some(({ node }) => node === name) ||
    replicas.some(({ node, kind, answers }) => node === name && kind !== 'none' && !answers);
  const rank = (name: string) => 2 * Number(hasProblem(name)) + Number(name === leader);
  const nodes = wanted.map(({ name }) => name).filter((name) => !skipped.some(({ node }) => node === name));
  return { nodes: nodes.toSorted((a, b) => rank(a) - rank(b)), skipped };
}

function whyNot({ state, outside, auxiliary, entry }: NodeView, writers: readonly string[]): string | null {
  if (state !== 'running') return state === 'paused' ? 'it is paused' : 'it is not running';
  // The headline says nothing about these.
  if (outside === true || (auxiliary !== undefined && entry !== true)) return 'it is not a member';
  return writers.length === 0 ? 'no other member is left to write from' : null;
}
