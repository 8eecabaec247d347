import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { Deed } from '../../terminals/shell-history.ts';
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

/** What Quorate did to the nodes between two views, as its own commands. */
function deedsBetween(before: LabView, after: LabView): readonly string[] {
  const members = ({ nodes }: LabView) =>
    nodes.filter(({ auxiliary, state }) => auxiliary === undefined && state !== 'gone');
  const was = new Map(members(before).map((node) => [node.name, node]));
  const is = new Map(members(after).map((node) => [node.name, node]));
  return [
    ...[...is.values()].flatMap((node) => {
      const old = was.get(node.name);
      return old === undefined
        ? ['quorate member add $lab']
        : changes(old, node).map((verb) => `quorate ${verb} $lab ${node.name}`);
    }),
    ...[...was.keys()].filter((name) => !is.has(name)).map((name) => `quorate member remove $lab ${name}`),
  ];
}

function changes(before: NodeView, after: NodeView): readonly string[] {
  const verbs: string[] = [];
  if (before.state !== after.state) {
    if (after.state === 'stopped') verbs.push(after.ended === 'killed' ? 'kill' : 'stop');
    else if (after.state === 'paused') verbs.push('pause');
    else if (after.state === 'running') verbs.push(before.state === 'paused' ? 'resume' : 'start');
  }
  if (before.cut !== after.cut) verbs.push(after.cut ? 'cut' : 'reconnect');
  return verbs;
}
