<script lang="ts" module>
  import type { ShellSession } from './session.svelte.ts';

  /** The terminal whose context menu is open, and the menu's position in CSS pixels of the window. */
  export interface TerminalMenuTarget {
    readonly session: ShellSession;
    readonly position: { readonly x: number; readonly y: number };
  }
</script>

<script lang="ts">
  import { formatShortcut } from '../../lib/keys.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import type { MenuItem } from '../../parts/menu.svelte';
  import PointMenu from '../point-menu.svelte';
  import type { DockState } from './dock-state.svelte.ts';
  import { dockWords } from './words.ts';

  /** The context menu of a terminal in the dock: copy, paste, search, clear, the terminal options and close. */
  interface Props {
    /** The menu's terminal and position, or null while it is closed. */
    target: TerminalMenuTarget | null;
    dock: DockState;
    onFind: (session: ShellSession) => void;
    onCloseTerminal: (session: ShellSession) => void;
    onClose: () => void;
  }
  let { target, dock, onFind, onCloseTerminal, onClose }: Props = $props();

  const words = dockWords.menu;
  const shell = getShell();

  async function copy(session: ShellSession): Promise<void> {
    await navigator.clipboard
      .writeText(session.terminal.getSelection())
      .catch(() => shell.toasts.show({ mark: 'warn', title: words.clipboardWriteDenied }));
  }
  async function paste(session: ShellSession): Promise<void> {
    try {
      session.terminal.paste(await navigator.clipboard.readText());
    } catch {
      const note = words.pasteShortcutHint(formatShortcut('terminal', 'paste'));
      shell.toasts.show({ mark: 'warn', title: words.clipboardReadDenied, note });
    }
    session.focus();
  }
  const buildItems = (session: ShellSession): readonly MenuItem[] => [
    {
      id: 'copy',
      title: words.copy,
      shortcut: formatShortcut('terminal', 'copy'),
      disabled: !session.terminal.hasSelection(),
      run: () => void copy(session),
    },
    { id: 'paste', title: words.paste, shortcut: formatShortcut('terminal', 'paste'), run: () => void paste(session) },
    { id: 'all', title: words.selectAll, hasSeparatorAbove: true, run: () => session.terminal.selectAll() },
    { id: 'find', title: words.search, shortcut: formatShortcut('terminal', 'find'), run: () => onFind(session) },
    { id: 'clear', title: words.clear, run: () => session.terminal.clear() },
    ...dock.options.availableOptions.map((option, index) => ({
      id: option,
      title: words.option[option],
      checked: dock.options.values[option],
      hasSeparatorAbove: index === 0,
      run: () => dock.toggleOption(option),
    })),
    { id: 'close', title: words.close, hasSeparatorAbove: true, run: () => onCloseTerminal(session) },
  ];
</script>

<PointMenu
  position={target?.position ?? null}
  name={words.name}
  items={target === null ? [] : buildItems(target.session)}
  {onClose}
/>
