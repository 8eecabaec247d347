import { viewWithLinks } from '../../../shared/links/change.ts';
import { hasVotes } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabLink } from '../../../shared/model/link.ts';
import { inSync } from '../../../shared/verdict/activity.ts';
import { KnownLinks } from '../../../shared/verdict/known-links.ts';
import { peerTraffic } from '../../../shared/verdict/mark-links.ts';
import { linksFound, type LinkEdit } from '../../engines/links.ts';
import type { ChangeOf } from '../recipes/guard/changes.ts';
import { copiesOf, guardNow, type GuardDeps } from './guard-now.ts';

/** From this percentage of loss, or round trip in milliseconds, a manager may give a node up. */
const tooBad = { loss: 20, roundTrip: 500 } as const;

/**
 * The guard in front of a change of links. The end of a timed fault is judged when it is set.
 * @returns whether such an end has to be judged again when it comes (`guard-timed-links.ts`)
 * @throws LabError 'input/invalid' if a manager would get a node back that it promotes with its old data
 */
export async function guardLinks(deps: GuardDeps, lab: string, edit: LinkEdit, howToForce: string): Promise<boolean> {
  const found = await deps.labs.find(lab);
  const before = linksFound(found);
  const after = edit(before);
  const isTimed = after.some(({ until }) => until !== undefined);
  if (before.length === 0 && !isTimed) return false;
  const copies = await copiesOf(deps, lab, found);
  if (copies?.takesOver === undefined) return false;
  await guardNow(deps, { lab, found, copies }, howToForce, (view) => reunions(view, before, after));
  return isTimed;
}

/** The nodes that a manager gets back when these faults replace those before, or when they end by themselves. */
export function reunions(
  view: LabView,
  before: readonly LabLink[],
  after: readonly LabLink[],
): readonly ChangeOf<'reunite'>[] {
  const lasting = after.filter(({ until }) => until === undefined);
  const [wasApart, isApart, staysApart] = [apartBy(view, before), apartBy(view, after), apartBy(view, lasting)];
  const isUp = (node: string) => view.nodes.some((one) => one.name === node && one.state === 'running' && !one.cut);
  return view.databases.flatMap((database) => {
    if (hasVotes(database)) return [];
    const members = database.replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node);
    const up = members.filter(isUp);
    const mayKeepQuorum = (node: string) => 2 * up.filter((one) => !isApart(node, one)).length >= members.length;
    const current = inSync(database).map(({ node }) => node);
    return up.flatMap((node): readonly ChangeOf<'reunite'>[] => {
      const change = { does: 'reunite', database, node } as const;
      const isBack = !current.includes(node) && up.some((one) => wasApart(node, one) && !isApart(node, one));
      const heirs = up.filter((one) => isApart(node, one) && !staysApart(node, one) && mayKeepQuorum(one));
      return [...(isBack ? [change] : []), ...(heirs.length > 0 ? [{ ...change, after: heirs }] : [])];
    });
  });
}

/** Whether these faults keep the managers on two nodes from each other. */
function apartBy(view: LabView, faults: readonly LabLink[]): (a: string, b: string) => boolean {
  const links = new KnownLinks(viewWithLinks(view, faults));
  const kinds = [{}, ...view.databases.filter(hasVotes).map((one) => peerTraffic(one, { address: null }))];
  return (a, b) =>
    kinds.some((traffic) => {
      const { loss, roundTrip } = links.between(a, b, traffic);
      return loss >= tooBad.loss || roundTrip >= tooBad.roundTrip;
    });
}
