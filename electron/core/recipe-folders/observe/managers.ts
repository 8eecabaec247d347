import type { DatabaseView } from '../../../../shared/model/database.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import type { NodeReport } from './database-view.ts';

/** A database, and the status lines that it was made from. */
interface Reported {
  readonly view: DatabaseView;
  readonly reports: readonly NodeReport[];
}

/** The view of a database, given what the databases that manage it, or that it manages, report. */
export function withManagers(one: Reported, all: readonly Reported[]): DatabaseView {
  const view = withFailsafe(one, all);
  const { outage, ...rest } = view;
  // Clients do not write to it. Its primary says itself whether it goes on.
  const isManager = all.some((other) => other.view.promotionNeeds?.includes(view.id) === true);
  if (isManager && outage !== undefined) return rest;
  const { leader } = tallyOf(view);
  const refusing = all.find((other) => view.promotionNeeds?.includes(other.view.id) && other.view.outage !== undefined);
  if (refusing === undefined || leader === null) return view;
  const fails = `${refusing.view.short} refuses writes, so ${view.promotedBy} can promote nothing`;
  return { ...view, predictions: [...(view.predictions ?? []), { without: [leader], fails }] };
}

/**
 * The view of a database, given that a primary may report `failsafe`. The lost quorum of its `promotedBy.needs` then
 * only stops promotions, and the primary needs every node instead.
 */
function withFailsafe({ view }: Reported, all: readonly Reported[]): DatabaseView {
  const isLost = (id: string) => all.some((one) => one.view.id === id && tallyOf(one.view).state === 'lost');
  const held = all
    .filter((one) => one.view.promotionNeeds?.some(isLost) === true && isInFailsafe(one))
    .map((one) => one.view);
  if (held.some(({ promotionNeeds }) => promotionNeeds?.includes(view.id)))
    return { ...view, withoutQuorum: 'freezes' };
  if (!held.includes(view)) return view;
  const fails = `In failsafe mode, ${view.short} needs every node`;
  return { ...view, predictions: view.replicas.map(({ node }) => ({ without: [node], fails })) };
}

function isInFailsafe({ view, reports }: Reported): boolean {
  const { leader } = tallyOf(view);
  return reports.some(({ name, answers, report }) => name === leader && answers && report?.failsafe === true);
}
