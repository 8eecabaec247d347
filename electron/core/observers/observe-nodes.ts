import type { Warning } from '../../../shared/model/warning.ts';
import type { HasPersisted } from './problem-debouncer.ts';
import { observeWith } from './life-cycle.ts';
import type { ObservedLab } from './observed-lab.ts';
import type { Observations, ObserveContext, Observer } from './observer.ts';
import { toObserved, pollNodes, type NodePoll, type NodePollResult } from './poll-nodes.ts';

/** The observations that a recipe derives from the reports of its nodes. */
export type ProductView = Omit<Observations, 'services' | 'answers' | 'warnings'>;

/** A product that is observed by polling each node with one query. */
export interface PolledProduct<Report> extends NodePoll<Report> {
  /** The name of the daemon that is polled. It is listed as a service of each node that responds. */
  readonly service: string;
  /** Derives the observations from the latest poll of each node. */
  buildView(nodes: readonly NodePollResult<Report>[], lab: ObservedLab): ProductView;
  /** Returns the product's warnings. `hasPersisted` debounces a problem, so that a brief one causes no warning. */
  listWarnings?(view: ProductView, hasPersisted: HasPersisted, lab: ObservedLab): readonly Warning[];
}

/**
 * Builds a recipe's `observe` function for a product with one poll per node. A product with several sources uses
 * `observeWith` instead.
 */
export function observeNodes<Report>(product: PolledProduct<Report>): (context: ObserveContext) => Observer {
  const { service } = product;
  return observeWith((lab) => {
    const getPollResults = pollNodes(lab, product);
    return {
      getObservations: (hasPersisted) => {
        const pollResults = getPollResults();
        const view = product.buildView(pollResults, lab);
        return {
          ...view,
          services: new Map(pollResults.map(({ name, answers }) => [name, answers ? [service] : []])),
          answers: new Map(pollResults.map((node) => [node.name, toObserved(service, node)])),
          warnings: product.listWarnings?.(view, hasPersisted, lab) ?? [],
        };
      },
    };
  });
}
