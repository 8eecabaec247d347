import { parseAmount } from '../../../shared/amounts/parse-amount.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabRequest, Parameter } from '../../../shared/model/request.ts';
import type { ChangedTimer } from '../../../shared/model/timer.ts';
import type { Operator } from '../steps/step.ts';
import { tryRead } from '../../lib/try-read.ts';

/** A timer of a product that decides how long a failover takes. Reports name it unless it has its default. */
export interface ProductTimer {
  /** The product's own name for it. */
  readonly name: string;
  readonly defaultMs: number;
  /** The key of the recipe's setting for it, whose unit is `ms` or `s`. */
  readonly setting?: string;
  /** The product's command that restores the default in a running lab. */
  readonly restoreCommand?: string;
  /** Who has a value of their own: each member, or one auxiliary node. By default, the cluster has one value. */
  readonly scope?: 'each node' | { readonly node: string };
  /** Reads the value that a node uses now, in ms. Returns null if it is unknown. @throws LabError */
  read(source: { readonly operator: Operator; readonly node: string; readonly view: LabView }): Promise<number | null>;
}

/** Parses a duration that a product has printed, e.g. `1.5s`. Returns null for any other text. */
export function parseTimerMs(text: string, bareUnit: 'ms' | 's' = 'ms'): number | null {
  const parsed = parseAmount(text, { unit: bareUnit, min: 0, max: Number.MAX_SAFE_INTEGER, allowsFractions: true });
  return 'value' in parsed ? Math.round(parsed.value * (bareUnit === 's' ? 1000 : 1)) : null;
}

/** The lab whose timers are read. */
export interface TimerLab {
  readonly operator: Operator;
  readonly view: LabView;
  /** The members that respond. */
  readonly nodes: readonly string[];
  readonly parameters: readonly Parameter[];
  readonly settings: LabRequest['settings'];
}

/**
 * Lists the timers that do not have their default, once for each value that nodes have. Users change timers by hand, so
 * the lab's settings only count for a timer that no node reports.
 */
export async function listChangedTimers(
  timers: readonly ProductTimer[],
  lab: TimerLab,
): Promise<readonly ChangedTimer[]> {
  const lists = await Promise.all(timers.map(async (timer) => compare(timer, await readValues(timer, lab), lab)));
  return lists.flat();
}

async function readValues(timer: ProductTimer, { operator, view, nodes }: TimerLab) {
  const valueByNode = new Map<string, number>();
  const readOn = async (node: string) => (await tryRead(timer.read({ operator, node, view }))) ?? null;
  if (timer.scope === 'each node') {
    for (const [index, ms] of (await Promise.all(nodes.map(readOn))).entries())
      if (ms !== null) valueByNode.set(nodes[index] ?? '', ms);
    return valueByNode;
  }
  for (const node of timer.scope === undefined ? nodes : [timer.scope.node]) {
    const ms = await readOn(node);
    if (ms !== null) return valueByNode.set(node, ms);
  }
  return valueByNode;
}

function compare(
  { name, defaultMs, setting, restoreCommand, scope = { node: 'one node' } }: ProductTimer,
  valueByNode: ReadonlyMap<string, number>,
  { parameters, settings }: TimerLab,
): readonly ChangedTimer[] {
  const parameter = parameters.find(({ key }) => key === setting);
  const unitMs = parameter?.type === 'integer' && parameter.unit === 's' ? 1000 : 1;
  const deployedMs = parameter === undefined ? null : Number(settings[parameter.key] ?? parameter.default) * unitMs;
  // If the lab was deployed with the default, it was changed by hand, and the command is the better advice.
  const namesSetting = parameter !== undefined && (deployedMs !== defaultMs || restoreCommand === undefined);
  const remedies = {
    ...(namesSetting && { setting: `${parameter.key}=${defaultMs / unitMs}` }),
    ...(restoreCommand !== undefined && {
      command: { on: scope === 'each node' ? scope : scope.node, line: restoreCommand },
    }),
  };
  const isObserved = valueByNode.size > 0;
  const values = isObserved ? [...new Set(valueByNode.values())] : [deployedMs];
  const listNodesWith = (ms: number | null) => [...valueByNode.keys()].filter((node) => valueByNode.get(node) === ms);
  return values
    .filter((valueMs) => valueMs !== defaultMs)
    .map((valueMs) => ({
      name,
      valueMs,
      defaultMs,
      isObserved,
      ...(values.length > 1 && { nodes: listNodesWith(valueMs) }),
      ...remedies,
    }));
}
