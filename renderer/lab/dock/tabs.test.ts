import { describe, expect, it } from 'vitest';
import {
  addShell,
  closeShell,
  selectFittingShells,
  moveShell,
  defaultDockTabs,
  showTab,
  findTabSide,
  listTabIds,
  getTabTitle,
  toggleSplit,
} from './tabs.ts';

const two = addShell(addShell(defaultDockTabs, 'a', 'node-1'), 'b', 'node-2');

describe('tabs of the dock', () => {
  it('shows a new shell, and keeps the recorder, logs and command history last', () => {
    expect(two.left).toBe('b');
    expect(listTabIds(two)).toEqual(['a', 'b', 'recorder', 'logs', 'history']);
    expect(addShell(two, 'c', 'node-3', true).left).toBe('b');
  });

  it('numbers a second shell on the same node', () => {
    const three = addShell(two, 'c', 'node-1');
    expect(['a', 'c', 'b', 'logs'].map((id) => getTabTitle(three, id))).toEqual([
      'node-1',
      'node-1 (2)',
      'node-2',
      'Logs',
    ]);
  });

  it('shows the neighbour of a closed shell, and never the same tab twice', () => {
    expect(closeShell(two, 'b').left).toBe('a');
    expect(closeShell(closeShell(two, 'b'), 'a').left).toBe('recorder');
    const split = toggleSplit(showTab(two, 'a'));
    expect(split.right).toBe('b');
    expect(showTab(split, 'b')).toBe(split);
    expect(['a', 'b', 'history'].map((id) => findTabSide(split, id))).toEqual(['left', 'right', null]);
    expect(closeShell(split, 'a')).toMatchObject({ left: 'recorder', right: 'b' });
    expect(closeShell(split, 'b').right).toBeNull();
    expect(toggleSplit(split).right).toBeNull();
  });

  it('splits a shell with a shell, whichever is shown', () => {
    expect(['a', 'b', 'history'].map((id) => toggleSplit(showTab(two, id)).right)).toEqual(['b', 'a', 'a']);
    expect(toggleSplit(defaultDockTabs).right).toBe('logs');
  });

  it('gives the shells that are shown a tab first', () => {
    const three = addShell(two, 'c', 'node-3');
    expect([0, 2, 3].map((room) => selectFittingShells(three, room))).toEqual([['c'], ['a', 'c'], ['a', 'b', 'c']]);
  });

  it('moves a tab within its kind', () => {
    expect(moveShell(two, 'a', 1).shells.map((shell) => shell.key)).toEqual(['b', 'a']);
    expect(moveShell(two, 'a', -1)).toBe(two);
  });
});
