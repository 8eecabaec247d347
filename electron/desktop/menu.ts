import { Menu, type MenuItemConstructorOptions } from 'electron';

/**
 * Sets the application menu. It uses Electron's standard roles, so that the usual shortcuts of each platform work.
 * @param addCommand adds `quorate` to the PATH; null if the installer did that
 */
export function installMenu(platform: NodeJS.Platform, showAbout: () => void, addCommand: (() => void) | null): void {
  const about: MenuItemConstructorOptions = { label: 'About Quorate', click: showAbout };
  const installCommandItems: MenuItemConstructorOptions[] =
    addCommand === null ? [] : [{ label: 'Install the quorate Command…', click: addCommand }, { type: 'separator' }];
  const macAppMenu: MenuItemConstructorOptions = {
    label: 'Quorate',
    submenu: [
      about,
      { type: 'separator' },
      ...installCommandItems,
      { role: 'hide' },
      { role: 'hideOthers' },
      { type: 'separator' },
      { role: 'quit' },
    ],
  };
  const fileMenu: MenuItemConstructorOptions = { label: '&File', submenu: [...installCommandItems, { role: 'quit' }] };
  const template: MenuItemConstructorOptions[] = [
    platform === 'darwin' ? macAppMenu : fileMenu,
    { role: 'editMenu' },
    {
      label: '&View',
      submenu: [
        { role: 'resetZoom' },
        { role: 'zoomIn' },
        { role: 'zoomOut' },
        { type: 'separator' },
        { role: 'togglefullscreen' },
      ],
    },
    { role: 'windowMenu' },
    ...(platform === 'darwin' ? [] : [{ label: '&Help', submenu: [about] } satisfies MenuItemConstructorOptions]),
  ];
  Menu.setApplicationMenu(Menu.buildFromTemplate(template));
}
