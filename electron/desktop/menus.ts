import type { ContextMenuParams, MenuItemConstructorOptions as MenuItem } from 'electron';
import type { LabsOnQuit } from './preferences.ts';

/** What the items of the application menu do, apart from those with one of Electron's roles. */
export interface MenuCommands {
  readonly showAbout: () => void;
  readonly showManual: () => void;
  readonly showLogFile: () => void;
  readonly saveDiagnostics: () => void;
  readonly reload: () => void;
  readonly minimize: () => void;
  /** Adds `quorate` to the PATH. Null if the app has no command to install. */
  readonly installCommand: (() => void) | null;
  readonly setLabsOnQuit: (choice: LabsOnQuit) => void;
}

const separator: MenuItem = { type: 'separator' };

/**
 * Builds the template of the application menu. On Linux and Windows, Ctrl or Alt with a letter belongs to the shell in
 * a terminal. So the menus there have no mnemonics, and avoid the roles that register such a key (`close`, `minimize`
 * and `reload` in Electron 45).
 */
export function buildApplicationMenu(
  platform: NodeJS.Platform,
  labsOnQuit: LabsOnQuit,
  commands: MenuCommands,
): MenuItem[] {
  const isMac = platform === 'darwin';
  const about: MenuItem = { label: 'About Quorate', click: commands.showAbout };
  const buildQuitChoice = (choice: LabsOnQuit, label: string): MenuItem => ({
    type: 'radio',
    label,
    checked: choice === labsOnQuit,
    click: () => commands.setLabsOnQuit(choice),
  });
  const settings: MenuItem[] = [
    ...(commands.installCommand ? [{ label: 'Install the quorate Command…', click: commands.installCommand }] : []),
    {
      label: 'When Quitting',
      submenu: [
        buildQuitChoice('ask', 'Ask About Running Labs'),
        buildQuitChoice('keep', 'Keep Labs Running'),
        buildQuitChoice('stop', 'Stop My Labs'),
      ],
    },
    separator,
  ];
  const view: MenuItem = {
    label: 'View',
    submenu: [
      { label: 'Reload', accelerator: isMac ? 'Command+R' : 'Ctrl+Shift+R', click: commands.reload },
      separator,
      { role: 'resetZoom' },
      { role: 'zoomIn' },
      { role: 'zoomOut' },
      separator,
      { role: 'togglefullscreen' },
    ],
  };
  const helpItems: MenuItem[] = [
    { label: 'Quorate Manual', click: commands.showManual },
    separator,
    { label: 'Show Log File', click: commands.showLogFile },
    { label: 'Save Diagnostics…', click: commands.saveDiagnostics },
  ];
  if (isMac) {
    const hideItems: MenuItem[] = [{ role: 'hide' }, { role: 'hideOthers' }, { role: 'unhide' }];
    return [
      {
        label: 'Quorate',
        submenu: [
          about,
          separator,
          ...settings,
          { role: 'services' },
          separator,
          ...hideItems,
          separator,
          { role: 'quit' },
        ],
      },
      { label: 'File', submenu: [{ role: 'close' }] },
      { role: 'editMenu' },
      view,
      { role: 'windowMenu' },
      { role: 'help', submenu: helpItems },
    ];
  }
  // Chromium handles these keys in text fields by itself, so the menu only has to display them.
  const buildEditItem = (role: NonNullable<MenuItem['role']>): MenuItem => ({ role, registerAccelerator: false });
  return [
    { label: 'File', submenu: [...settings, { role: 'quit', accelerator: 'Ctrl+Shift+Q' }] },
    {
      label: 'Edit',
      submenu: [
        ...(['undo', 'redo'] as const).map(buildEditItem),
        separator,
        ...(['cut', 'copy', 'paste', 'selectAll'] as const).map(buildEditItem),
      ],
    },
    view,
    { label: 'Window', submenu: [{ label: 'Minimize', click: commands.minimize }] },
    { label: 'Help', submenu: [...helpItems, separator, about] },
  ];
}

/** What the user has clicked on. */
export type ContextMenuTarget = Pick<ContextMenuParams, 'isEditable' | 'selectionText' | 'linkURL'> & {
  readonly editFlags: Pick<ContextMenuParams['editFlags'], 'canCut' | 'canCopy' | 'canPaste' | 'canSelectAll'>;
};

/** Builds the template of the context menu. It is empty where there is nothing to edit or copy. */
export function buildContextMenu(target: ContextMenuTarget, copyText: (text: string) => void): MenuItem[] {
  const { isEditable, selectionText, linkURL, editFlags } = target;
  const copy: MenuItem = { role: 'copy', enabled: editFlags.canCopy };
  const selectAll: MenuItem = { role: 'selectAll', enabled: editFlags.canSelectAll };
  const groups: MenuItem[][] = [];
  // The app's own links mean nothing outside it.
  if (/^https?:\/\//.test(linkURL)) groups.push([{ label: 'Copy Link', click: () => copyText(linkURL) }]);
  if (isEditable)
    groups.push([{ role: 'cut', enabled: editFlags.canCut }, copy, { role: 'paste', enabled: editFlags.canPaste }]);
  else if (selectionText !== '') groups.push([copy]);
  if (isEditable || selectionText !== '') groups.push([selectAll]);
  return groups.flatMap((group, index) => (index === 0 ? group : [separator, ...group]));
}
