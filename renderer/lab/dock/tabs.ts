import * as v from 'valibot';
import { compareNames } from '../../../shared/text/name-order.ts';
import { dockWords } from './words.ts';

/**
 * The tabs of the dock as plain data. They are stored in the browser, so that a reloaded page finds its running shells
 * by their keys.
 */
export interface DockTabs {
  /** The shells, in the order of their tabs. */
  readonly shells: readonly { readonly key: string; readonly node: string }[];
  /**
   * The id of the tab shown at the left. A shell's tab has the shell's key as its id. The other ids are `recorder`,
   * `logs`, `history`, `trace` and `capture`.
   */
  readonly left: string;
  /** Id of the tab shown at the right; null while the dock is not split. */
  readonly right: string | null;
  /** The optional tabs that the lab currently has. Not stored. */
  readonly optional?: readonly OptionalTab[];
}

const permanentTabs = ['recorder', 'logs', 'history'] as const;
/** The tabs that are not always present: `trace` needs the Network view, and `capture` a packet capture. */
const optionalTabs = ['trace', 'capture'] as const;
type OptionalTab = (typeof optionalTabs)[number];

/** Lists the ids of the permanent tabs, and of the optional tabs that are present. */
export const listNonShellTabIds = ({ optional = [] }: DockTabs): readonly string[] => [...permanentTabs, ...optional];

/**
 * Sets the optional tabs that the lab currently has, and stops showing any that it lacks. The stored tabs can be those
 * of an earlier lab with the same name.
 */
export function applyOptionalTabs(tabs: DockTabs, isPresentByTab: Readonly<Record<OptionalTab, boolean>>): DockTabs {
  const isAbsentOptionalTab = (id: string | null) => optionalTabs.some((tab) => tab === id && !isPresentByTab[tab]);
  const left = isAbsentOptionalTab(tabs.left) ? 'recorder' : tabs.left;
  const right = isAbsentOptionalTab(tabs.right) || tabs.right === left ? null : tabs.right;
  return { ...tabs, left, right, optional: optionalTabs.filter((tab) => isPresentByTab[tab]) };
}

/** The tabs of a dock without stored state. */
export const defaultDockTabs: DockTabs = { shells: [], left: 'recorder', right: null };

/** Validates the tabs read from the browser's storage. */
export const tabsSchema = v.object({
  shells: v.array(v.object({ key: v.string(), node: v.string() })),
  left: v.string(),
  right: v.nullable(v.string()),
});

/**
 * Lists the ids of all tabs in order: shells, then recorder, logs, command history, trace and capture. Ctrl+1 selects
 * the first.
 */
export function listTabIds(tabs: DockTabs): readonly string[] {
  return [...tabs.shells.map((shell) => shell.key), ...listNonShellTabIds(tabs)];
}

/** Returns a tab's title, e.g. `node-1`, or `node-1 (2)` for a second shell on the same node. */
export function getTabTitle(tabs: DockTabs, id: string): string {
  const shell = tabs.shells.find((one) => one.key === id);
  if (shell === undefined) {
    const nonShellTab = [...permanentTabs, ...optionalTabs].find((tab) => tab === id);
    return dockWords[nonShellTab ?? 'logs'];
  }
  const shellsOnNode = tabs.shells.filter((one) => one.node === shell.node);
  const index = shellsOnNode.indexOf(shell);
  return index === 0 ? shell.node : `${shell.node} (${String(index + 1)})`;
}

/** A half of the split dock. */
export type DockSide = 'left' | 'right';

/** Returns the half in which a tab is shown, or null if it is hidden. */
export function findTabSide(tabs: DockTabs, id: string): DockSide | null {
  if (id === tabs.left) return 'left';
  return id === tabs.right ? 'right' : null;
}

/** Adds a shell after the last one, and shows it unless `inBackground` is set. */
export function addShell(tabs: DockTabs, key: string, node: string, inBackground = false): DockTabs {
  const shells = [...tabs.shells, { key, node }];
  return inBackground ? { ...tabs, shells } : { ...tabs, shells, left: key };
}

/** Shows a tab at the left, unless it is already shown at the right. */
export function showTab(tabs: DockTabs, id: string): DockTabs {
  return id === tabs.right ? tabs : { ...tabs, left: id };
}

/** Removes a shell and shows its neighbour instead. */
export function closeShell(tabs: DockTabs, key: string): DockTabs {
  const idsBefore = listTabIds(tabs);
  const shells = tabs.shells.filter((shell) => shell.key !== key);
  const right = tabs.right === key ? null : tabs.right;
  if (tabs.left !== key) return { shells, left: tabs.left, right };
  const idsAfter = listTabIds({ ...tabs, shells });
  const neighbourIndex = Math.max(0, idsBefore.indexOf(key) - 1);
  const left = idsAfter.filter((id) => id !== right)[neighbourIndex] ?? 'recorder';
  return { shells, left, right };
}

/**
 * Splits the dock, or unsplits it if it is split. The right half shows the first of these that exists: the next shell,
 * the previous shell, or another tab that is not at the left.
 */
export function toggleSplit(tabs: DockTabs): DockTabs {
  if (tabs.right !== null) return { ...tabs, right: null };
  const keys = tabs.shells.map(({ key }) => key);
  const index = keys.indexOf(tabs.left);
  const right = [keys[index + 1], keys[index - 1], ...listNonShellTabIds(tabs)].find(
    (id) => id !== undefined && id !== tabs.left,
  );
  return { ...tabs, right: right ?? null };
}

/** Sorts the shells by the names of their nodes. */
export function sortShells(tabs: DockTabs): DockTabs {
  return { ...tabs, shells: tabs.shells.toSorted((a, b) => compareNames(a.node, b.node)) };
}

/**
 * Selects the keys of the shells that get a tab if only `maxTabs` fit. The shells that are being shown have priority,
 * then the leftmost ones. The result is in tab order.
 */
export function selectFittingShells(tabs: DockTabs, maxTabs: number): readonly string[] {
  const keys = tabs.shells.map(({ key }) => key);
  const keysByPriority = [...new Set([tabs.left, tabs.right, ...keys])].filter(
    (id) => id !== null && keys.includes(id),
  );
  const fittingKeys = keysByPriority.slice(0, Math.max(1, maxTabs));
  return keys.filter((key) => fittingKeys.includes(key));
}

/** Moves a shell's tab one position to the left or right. */
export function moveShell(tabs: DockTabs, key: string, direction: -1 | 1): DockTabs {
  const index = tabs.shells.findIndex((shell) => shell.key === key);
  const shell = tabs.shells[index];
  const neighbour = tabs.shells[index + direction];
  if (shell === undefined || neighbour === undefined) return tabs;
  const shells = [...tabs.shells];
  shells[index] = neighbour;
  shells[index + direction] = shell;
  return { ...tabs, shells };
}
