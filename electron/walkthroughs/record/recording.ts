import type { LabView } from '../../../shared/model/lab.ts';
import { deedsBetween } from './deeds.ts';
import type { Deed } from './history.ts';
import { trueConditions, type TrueCondition } from './true-conditions.ts';

interface Moment {
  readonly at: number;
  readonly conditions: ReadonlyMap<string, TrueCondition>;
}

/** What was seen in a lab while it was recorded. */
export class Recording {
  readonly #moments: Moment[] = [];
  readonly #deeds: Deed[] = [];
  #last: LabView | null = null;

  get request(): LabView['request'] | null {
    return this.#last?.request ?? null;
  }

  /** What Quorate did, from the first view on. */
  get deeds(): readonly Deed[] {
    return this.#deeds;
  }

  add(view: LabView): void {
    if (!view.observed) return;
    const before = this.#last;
    this.#last = view;
    if (before !== null)
      for (const text of deedsBetween(before, view)) this.#deeds.push({ at: view.at, node: null, text });
    const conditions = trueConditions(view);
    const known = this.#moments.at(-1)?.conditions;
    const isSame = known?.size === conditions.size && [...conditions.keys()].every((condition) => known.has(condition));
    if (!isSame) this.#moments.push({ at: view.at, conditions });
  }

  /** What was true just before a time. */
  before(at: number): ReadonlyMap<string, TrueCondition> {
    return (
      (this.#moments.findLast((moment) => moment.at < at) ?? this.#moments[0])?.conditions ??
      new Map<string, TrueCondition>()
    );
  }
}
