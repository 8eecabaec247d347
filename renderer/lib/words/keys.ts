import type { ShortcutName, KeyScope } from '../keys.ts';

/**
 * The texts of the list of keyboard shortcuts. The types ensure that every shortcut in `keyTable` has a description.
 */
export const keyWords = {
  keys: {
    title: 'Keyboard shortcuts',
    introduction: 'Single-key shortcuts do not work in fields and terminals.',
    macNote: 'In a terminal, Ctrl goes to the program.',
    backquoteNote: 'On any keyboard layout, ` is the key below Esc.',
    scopeTitles: {
      page: 'On every screen',
      lab: 'In a lab',
      node: 'On a node, switch, router or port',
      recorder: 'In the flight recorder',
      dock: 'Dock',
      terminal: 'In a terminal',
      search: 'In a search',
      tab: 'On a tab of the dock',
      splitter: 'On a splitter',
    } satisfies Record<KeyScope, string>,
    descriptions: {
      page: {
        palette: 'Search, or run a command',
        keys: 'This list',
        manual: 'Manual',
        region: 'Next, previous region',
      },
      lab: {
        break: 'Break a node or a link',
        addNode: 'Add a node',
        logical: 'Show or hide the logical layer',
        event: 'Previous, next event',
        back: 'Back to live, or deselect',
        undoMove: 'Undo the move of a node',
      },
      node: {
        neighbour: 'Nearest one',
        ends: 'First, last one',
        shell: 'Open a shell on a node',
        select: 'Show its panel',
        menu: 'Open the menu of a node',
        zoom: 'Zoom in, out',
        fit: 'Show everything',
        pan: 'Move the view',
      },
      recorder: { event: 'Previous, next event', live: 'Back to live' },
      dock: { toggle: 'Show or hide', maximise: 'Maximise or restore', tab: 'Show that tab' },
      terminal: { copy: 'Copy', paste: 'Paste', find: 'Search', leave: 'Leave the terminal' },
      search: { match: 'Next, previous match', close: 'Close the search' },
      tab: {
        neighbour: 'Previous, next tab',
        ends: 'First, last tab',
        enter: 'Type in its terminal',
        move: 'Move the tab',
        close: 'Close the shell',
      },
      splitter: { move: 'Resize', reset: 'Default size' },
    } satisfies { [S in KeyScope]: Record<ShortcutName<S>, string> },
  },
} as const;
