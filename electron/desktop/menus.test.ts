import type { MenuItemConstructorOptions as MenuItem } from 'electron';
import { expect, it, vi } from 'vitest';
import { buildApplicationMenu, buildContextMenu, type ContextMenuTarget } from './menus.ts';

const flatten = (items: readonly MenuItem[]): readonly MenuItem[] =>
  items.flatMap((item) => [item, ...flatten(Array.isArray(item.submenu) ? item.submenu : [])]);
const listNames = (items: readonly MenuItem[]) => items.flatMap(({ label, role }) => label ?? role ?? []);
function listItems(platform: NodeJS.Platform) {
  const nothing = () => undefined;
  const help = { showAbout: nothing, showManual: nothing, showLogFile: nothing, saveDiagnostics: nothing };
  const commands = { ...help, reload: nothing, minimize: nothing, installCommand: null, setLabsOnQuit: nothing };
  return flatten(buildApplicationMenu(platform, 'stop', commands));
}

it.each(['darwin', 'linux', 'win32'] as const)('the menu of %s has the standard items', (platform) => {
  const items = listItems(platform);
  const ofPlatform = platform === 'darwin' ? ['close', 'help', 'editMenu', 'windowMenu'] : ['Help', 'copy', 'Minimize'];
  expect(listNames(items)).toEqual(expect.arrayContaining(['quit', 'Reload', 'Save Diagnostics…', ...ofPlatform]));
  expect(listNames(items.filter(({ checked }) => checked))).toEqual(['Stop My Labs']);
});

it.each(['linux', 'win32'] as const)('the menu of %s takes no key that a shell uses', (platform) => {
  // The default keys of these roles are F11, and Ctrl with +, - or 0. Most others have Ctrl with a letter.
  const harmlessRoles = ['resetZoom', 'zoomIn', 'zoomOut', 'togglefullscreen'];
  const takesKey = ({ label = '', role, accelerator, registerAccelerator }: MenuItem) => {
    if (label.includes('&')) return true;
    if (registerAccelerator === false) return false;
    if (accelerator !== undefined) return !accelerator.startsWith('Ctrl+Shift+');
    return role !== undefined && !harmlessRoles.includes(role);
  };
  expect(listItems(platform).filter(takesKey)).toEqual([]);
});

const editFlags = { canCut: false, canCopy: false, canPaste: true, canSelectAll: true };
const background: ContextMenuTarget = { isEditable: false, selectionText: '', linkURL: '', editFlags };

it.each([
  [{}, []],
  [{ isEditable: true }, ['cut', 'copy', 'paste', 'selectAll']],
  [{ selectionText: 'node-1' }, ['copy', 'selectAll']],
  [{ linkURL: 'quorate-app://app/index.html#/lab/a' }, []],
])('the context menu of %j is %j', (target, names) => {
  expect(listNames(buildContextMenu({ ...background, ...target }, () => undefined))).toEqual(names);
});

it('the context menu copies a web link', () => {
  const copyText = vi.fn();
  const [item] = buildContextMenu({ ...background, linkURL: 'https://example.org/' }, copyText);
  (item?.click as () => void)();
  expect(copyText).toHaveBeenCalledWith('https://example.org/');
});
