import { appliesToSettings, type ActionInfo } from '../../../shared/model/recipe.ts';
import type { Parameter, Setting } from '../../../shared/model/request.ts';

/** Returns the recipe's actions that apply to a lab with these settings. */
export function filterApplicableActions(
  actions: readonly ActionInfo[],
  settings: Readonly<Record<string, Setting>>,
): readonly ActionInfo[] {
  return actions.filter((action) => appliesToSettings(action, settings));
}

/**
 * Returns the initial values of an action's form: the parameters' defaults, overridden by `settings` from a remedy.
 * Settings parsed from a remedy's command are strings, so booleans are converted.
 */
export function getInitialFormValues(
  parameters: readonly Parameter[],
  settings: Readonly<Record<string, Setting>>,
): Record<string, Setting> {
  const getValue = ({ key, type, default: defaultValue }: Parameter): Setting => {
    const value = settings[key] ?? defaultValue;
    return type === 'boolean' ? String(value) === 'true' : value;
  };
  return Object.fromEntries(parameters.map((one) => [one.key, getValue(one)]));
}

/** The actions of one group in a menu. A folded group is a single entry that opens a submenu. */
export interface ActionGroup {
  readonly title: string;
  readonly actions: readonly ActionInfo[];
  readonly isSubmenu: boolean;
}

/** The number of menu entries that can be read at a glance. */
const maxMenuEntries = 8;

/**
 * Groups actions for a menu, in the order in which the recipe first names each group. While the menu has more than
 * {@link maxMenuEntries} entries, the largest group is folded into a submenu (the last one, on a tie).
 */
export function groupMenuActions(actions: readonly ActionInfo[]): readonly ActionGroup[] {
  const titles = [...new Set(actions.map(({ group }) => group))];
  const groups = titles.map((title) => ({ title, actions: actions.filter(({ group }) => group === title) }));
  const folded = new Set<string>();
  let entryCount = actions.length;
  const largestFirst = groups.toReversed().toSorted((a, b) => b.actions.length - a.actions.length);
  for (const { title, actions: groupActions } of largestFirst) {
    // Folding a group with a single action would save no entry.
    if (entryCount <= maxMenuEntries || groupActions.length === 1) break;
    folded.add(title);
    entryCount -= groupActions.length - 1;
  }
  return groups.map((group) => ({ ...group, isSubmenu: folded.has(group.title) }));
}
