import type { LabView } from '../../../../shared/model/lab.ts';
import { withLinkWarnings } from '../../../../shared/verdict/link-warnings.ts';
import { withRootCauses } from '../../../../shared/verdict/root-causes.ts';
import { withoutUnrelatedQuotes } from '../../evidence/logs/unrelated-quotes.ts';
import { listEngineWarnings } from './collect/engine-warnings.ts';
import { withInconsistencies } from './collect/inconsistencies.ts';
import { withLostContainers } from './collect/lost-containers.ts';
import { listObservedWarnings } from './collect/observed-warnings.ts';
import { withOpenRun } from './collect/open-run.ts';
import { applyExcuse } from './excuses/excuse.ts';
import { withoutHarmfulErasure } from './explain/harmful-erasure.ts';
import { withMissingWarnings } from './explain/missing-warnings.ts';
import { withReplacementAdvice } from './explain/replacement-advice.ts';
import { withStaleMembershipWarnings } from './explain/stale-membership.ts';
import { adding, type Pass, type PassContext } from './pass.ts';
import { withClientViews } from './present/client-views.ts';
import { withUncheckedClients } from './present/unchecked-clients.ts';
import { withUnconfirmedWarnings } from './present/unconfirmed.ts';
import { withForming } from './present/forming.ts';

/** What is wrong? Each pass adds the warnings of one source, and changes none. */
const collect: readonly Pass[] = [
  adding(listEngineWarnings),
  adding(listObservedWarnings),
  withOpenRun,
  withLostContainers,
  (view, { observers }) => observers?.evidence?.withInterfaceWarnings(view) ?? view,
  withInconsistencies,
];

/** Why, and what helps? Each pass names causes that no product can know, or corrects advice. */
const explain: readonly Pass[] = [
  (view, { resources }) => ({ ...view, warnings: withLinkWarnings(view, resources.links) }),
  withoutUnrelatedQuotes,
  (view, { resources }) => (resources.recipe?.info.canResize === true ? withReplacementAdvice(view) : view),
  (view, { actions, hasPersisted }) => withStaleMembershipWarnings(view, actions, hasPersisted),
  (view, { actions }) => withoutHarmfulErasure(view, actions),
  (view, { actions, hasPersisted }) => withMissingWarnings(view, actions, hasPersisted),
];

/** What does the user see? No repair that has just failed, no alarm that has an excuse, and effects under causes. */
const present: readonly Pass[] = [
  (view, { observers }) => observers?.failedRepairs?.withoutFailedRepairs(view) ?? view,
  (view, { listExcuses }) => listExcuses(view).reduce(applyExcuse, view),
  (view, { observers, resources }) =>
    observers?.evidence?.annotateView(view, resources.listing.nodes, observers.settled) ?? view,
  withForming,
  withUncheckedClients,
  withUnconfirmedWarnings,
  withRootCauses,
  withClientViews,
];

/** Takes a view without warnings through all passes, in their order. */
export const runPasses = (plainView: LabView, context: PassContext): LabView =>
  [...collect, ...explain, ...present].reduce((view, pass) => pass(view, context), plainView);
