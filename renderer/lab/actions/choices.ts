import type { FlowInfo, Where } from '../../../shared/model/recipe.ts';
import type { Parameter, Setting } from '../../../shared/model/request.ts';

/** Whether something applies to a lab with these settings. */
export const isFor = ({ where }: { readonly where?: Where }, settings: Readonly<Record<string, Setting>>): boolean =>
  where === undefined || settings[where.setting] === where.is;

/** The flows of a lab with these settings. */
export function flowsWith(
  flows: readonly FlowInfo[],
  settings: Readonly<Record<string, Setting>>,
): readonly FlowInfo[] {
  return flows.filter((flow) => isFor(flow, settings));
}

/** The values of a form: the defaults, apart from those of a remedy. These are text if they are from its command. */
export function valuesOf(
  parameters: readonly Parameter[],
  settings: Readonly<Record<string, Setting>>,
): Record<string, Setting> {
  const valueOf = ({ key, type, default: usual }: Parameter): Setting => {
    const value = settings[key] ?? usual;
    return type === 'boolean' ? String(value) === 'true' : value;
  };
  return Object.fromEntries(parameters.map((one) => [one.key, valueOf(one)]));
}

/** Flows of one group. A folded group is one line of a menu, which opens a menu of its own. */
export interface FlowGroup {
  readonly title: string;
  readonly flows: readonly FlowInfo[];
  readonly folded: boolean;
}

/** Lines that can be read at a glance. */
const mostLines = 8;

/**
 * Flows by group, in the order in which the recipe first names each group. If there are more than {@link mostLines}, the largest groups are
 * folded, of equal ones the last.
 */
export function groupsOf(flows: readonly FlowInfo[]): readonly FlowGroup[] {
  const titles = [...new Set(flows.map(({ group }) => group))];
  const groups = titles.map((title) => ({ title, flows: flows.filter(({ group }) => group === title) }));
  const folded = new Set<string>();
  let lines = flows.length;
  for (const { title, flows: own } of groups.toReversed().toSorted((a, b) => b.flows.length - a.flows.length)) {
    if (lines <= mostLines || own.length === 1) break;
    folded.add(title);
    lines -= own.length - 1;
  }
  return groups.map((group) => ({ ...group, folded: folded.has(group.title) }));
}
