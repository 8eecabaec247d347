import * as v from 'valibot';
import { compareNames } from '../../../shared/text/name-order.ts';
import { dockWords } from './words.ts';

/** The tabs of the dock as plain data, stored so that a reloaded page finds its running shells by their keys. */
export interface Tabs {
  /** Shells in the order of their tabs. */
  readonly shells: readonly { readonly key: string; readonly node: string }[];
  /** Id of the tab shown at the left: a shell's key, `recorder`, `logs`, `history`, `trace` or `capture`. */
  readonly left: string;
  /** Id of the tab shown at the right; null while the dock is not split. */
  readonly right: string | null;
  /** The tabs that not every lab has at every time. Not stored. */
  readonly optional?: readonly OptionalTab[];
}

const lastingTabs = ['recorder', 'logs', 'history'] as const;
/** `trace` needs a logical network, and `capture` a capture. */
const optionalTabs = ['trace', 'capture'] as const;
type OptionalTab = (typeof optionalTabs)[number];

/** The tabs that are no shells. */
export const fixedTabs = ({ optional = [] }: Tabs): readonly string[] => [...lastingTabs, ...optional];

/** The tabs that a lab has now. The stored ones can be those of an earlier lab with the same name. */
export function withOptional(tabs: Tabs, has: Readonly<Record<OptionalTab, boolean>>): Tabs {
  const isGone = (id: string | null) => optionalTabs.some((tab) => tab === id && !has[tab]);
  const left = isGone(tabs.left) ? 'recorder' : tabs.left;
  const right = isGone(tabs.right) || tabs.right === left ? null : tabs.right;
  return { ...tabs, left, right, optional: optionalTabs.filter((tab) => has[tab]) };
}

export const noTabs: Tabs = { shells: [], left: 'recorder', right: null };

export const tabsSchema = v.object({
  shells: v.array(v.object({ key: v.string(), node: v.string() })),
  left: v.string(),
  right: v.nullable(v.string()),
});

/** Ids of all tabs in order: shells, then recorder, logs, command history, trace and capture. Ctrl+1 is the first. */
export function tabIds(tabs: Tabs): readonly string[] {
  return [...tabs.shells.map((shell) => shell.key), ...fixedTabs(tabs)];
}

/** `node-1`, and `node-1 (2)` for a second shell on the same node. */
export function tabTitle(tabs: Tabs, key: string): string {
  const shell = tabs.shells.find((one) => one.key === key);
  if (shell === undefined) return dockWords[[...lastingTabs, ...optionalTabs].find((tab) => tab === key) ?? 'logs'];
  const same = tabs.shells.filter((one) => one.node === shell.node);
  const index = same.indexOf(shell);
  return index === 0 ? shell.node : `${shell.node} (${String(index + 1)})`;
}

export type Side = 'left' | 'right';

/** Where a tab is shown; null if it is not. */
export function sideOf(tabs: Tabs, id: string): Side | null {
  return id === tabs.left ? 'left' : id === tabs.right ? 'right' : null;
}

/** Adds a shell after the last one, and shows it unless `quietly`. */
export function addShell(tabs: Tabs, key: string, node: string, quietly = false): Tabs {
  const shells = [...tabs.shells, { key, node }];
  return quietly ? { ...tabs, shells } : { ...tabs, shells, left: key };
}

/** Shows a tab at the left, unless it is already shown at the right. */
export function showTab(tabs: Tabs, id: string): Tabs {
  return id === tabs.right ? tabs : { ...tabs, left: id };
}

/** Removes a shell and shows its neighbour instead. */
export function closeShell(tabs: Tabs, key: string): Tabs {
  const before = tabIds(tabs);
  const shells = tabs.shells.filter((shell) => shell.key !== key);
  const right = tabs.right === key ? null : tabs.right;
  if (tabs.left !== key) return { shells, left: tabs.left, right };
  const after = tabIds({ ...tabs, shells });
  const left = after.filter((id) => id !== right)[Math.max(0, before.indexOf(key) - 1)] ?? 'recorder';
  return { shells, left, right };
}

/**
 * Splits the dock and shows the next shell at the right, or unsplits it. The right half only gets another kind of tab
 * if there is no shell for it.
 */
export function toggleSplit(tabs: Tabs): Tabs {
  if (tabs.right !== null) return { ...tabs, right: null };
  const keys = tabs.shells.map(({ key }) => key);
  const at = keys.indexOf(tabs.left);
  const right = [keys[at + 1], keys[at - 1], ...fixedTabs(tabs)].find((id) => id !== undefined && id !== tabs.left);
  return { ...tabs, right: right ?? null };
}

/** Puts the shells in the order of their nodes. */
export function sortShells(tabs: Tabs): Tabs {
  return { ...tabs, shells: tabs.shells.toSorted((a, b) => compareNames(a.node, b.node)) };
}

/**
 * The keys of the shells that get a tab if there is room for `room` of them: those that are shown, and the first
 * others. In their order.
 */
export function fittingShells(tabs: Tabs, room: number): readonly string[] {
  const keys = tabs.shells.map(({ key }) => key);
  const wanted = [...new Set([tabs.left, tabs.right, ...keys])].filter((id) => id !== null && keys.includes(id));
  const chosen = wanted.slice(0, Math.max(1, room));
  return keys.filter((key) => chosen.includes(key));
}

/** Moves a shell's tab by one place. */
export function moveShell(tabs: Tabs, key: string, by: -1 | 1): Tabs {
  const at = tabs.shells.findIndex((shell) => shell.key === key);
  const shell = tabs.shells[at];
  const other = tabs.shells[at + by];
  if (shell === undefined || other === undefined) return tabs;
  const shells = [...tabs.shells];
  shells[at] = other;
  shells[at + by] = shell;
  return { ...tabs, shells };
}
