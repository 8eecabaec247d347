import { isFor, type ActionInfo } from '../../../shared/model/recipe.ts';
import type { Parameter, Setting } from '../../../shared/model/request.ts';

/** The actions of a lab with these settings. */
export function actionsWith(
  actions: readonly ActionInfo[],
  settings: Readonly<Record<string, Setting>>,
): readonly ActionInfo[] {
  return actions.filter((action) => isFor(action, settings));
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

/** Actions of one group. A folded group is one line of a menu, which opens a menu of its own. */
export interface ActionGroup {
  readonly title: string;
  readonly actions: readonly ActionInfo[];
  readonly folded: boolean;
}

/** Lines that can be read at a glance. */
const mostLines = 8;

/**
 * Actions by group, in the order in which the recipe first names each group. If there are more than {@link mostLines},
 * the largest groups are folded, of equal ones the last.
 */
export function groupsOf(actions: readonly ActionInfo[]): readonly ActionGroup[] {
  const titles = [...new Set(actions.map(({ group }) => group))];
  const groups = titles.map((title) => ({ title, actions: actions.filter(({ group }) => group === title) }));
  const folded = new Set<string>();
  let lines = actions.length;
  for (const { title, actions: own } of groups.toReversed().toSorted((a, b) => b.actions.length - a.actions.length)) {
    if (lines <= mostLines || own.length === 1) break;
    folded.add(title);
    lines -= own.length - 1;
  }
  return groups.map((group) => ({ ...group, folded: folded.has(group.title) }));
}
