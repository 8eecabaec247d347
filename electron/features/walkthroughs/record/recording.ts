import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { ShellHistoryEntry } from '../../terminals/shell-history.ts';
import { listTrueConditions, type TrueCondition } from './true-conditions.ts';

interface ConditionsAtTime {
  readonly at: number;
  readonly conditions: ReadonlyMap<string, TrueCondition>;
}

/**
 * The history of a lab while it is recorded for a walkthrough: which conditions were true when, and which Quorate
 * commands its changes imply. A condition is a statement that a walkthrough can check, such as
 * `nodes.node-1.state = running`.
 */
export class LabRecording {
  readonly #history: ConditionsAtTime[] = [];
  readonly #inferredCommands: ShellHistoryEntry[] = [];
  #lastView: LabView | null = null;

  get request(): LabView['request'] | null {
    return this.#lastView?.request ?? null;
  }

  /** The Quorate commands that were inferred from the changes between views. */
  get inferredCommands(): readonly ShellHistoryEntry[] {
    return this.#inferredCommands;
  }

  /**
   * Records a view of the lab, unless the lab has not been observed yet. Conditions are only stored if they have
   * changed.
   */
  add(view: LabView): void {
    if (!view.observed) return;
    const before = this.#lastView;
    this.#lastView = view;
    if (before !== null)
      for (const text of inferCommands(before, view)) this.#inferredCommands.push({ at: view.at, node: null, text });
    const conditions = listTrueConditions(view);
    const previousConditions = this.#history.at(-1)?.conditions;
    const isSame =
      previousConditions?.size === conditions.size &&
      [...conditions.keys()].every((condition) => previousConditions.has(condition));
    if (!isSame) this.#history.push({ at: view.at, conditions });
  }

  /**
   * Returns the conditions that were true just before this time. For a time before the recording, returns the earliest
   * known conditions.
   */
  getConditionsBefore(at: number): ReadonlyMap<string, TrueCondition> {
    return (
      (this.#history.findLast((moment) => moment.at < at) ?? this.#history[0])?.conditions ??
      new Map<string, TrueCondition>()
    );
  }
}

/** Infers the Quorate commands that explain the changes of the nodes between two views. */
function inferCommands(before: LabView, after: LabView): readonly string[] {
  const listMembers = ({ nodes }: LabView) =>
    nodes.filter(({ auxiliary, state }) => auxiliary === undefined && state !== 'gone');
  const nodesBefore = new Map(listMembers(before).map((node) => [node.name, node]));
  const nodesAfter = new Map(listMembers(after).map((node) => [node.name, node]));
  return [
    ...[...nodesAfter.values()].flatMap((node) => {
      const old = nodesBefore.get(node.name);
      return old === undefined
        ? ['quorate member add $lab']
        : inferVerbs(old, node).map((verb) => `quorate ${verb} $lab ${node.name}`);
    }),
    ...[...nodesBefore.keys()]
      .filter((name) => !nodesAfter.has(name))
      .map((name) => `quorate member remove $lab ${name}`),
  ];
}

/** Returns the subcommands of `quorate`, such as `kill` or `cut`, that explain the change of one node. */
function inferVerbs(before: NodeView, after: NodeView): readonly string[] {
  const verbs: string[] = [];
  if (before.state !== after.state) {
    if (after.state === 'stopped') verbs.push(after.ended === 'killed' ? 'kill' : 'stop');
    else if (after.state === 'paused') verbs.push('pause');
    else if (after.state === 'running') verbs.push(before.state === 'paused' ? 'resume' : 'start');
  }
  if (before.cut !== after.cut) verbs.push(after.cut ? 'cut' : 'reconnect');
  return verbs;
}
