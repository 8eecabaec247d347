import type { HistoryState } from '../../../shared/history.ts';
import { count } from '../../lib/format.ts';

/** Texts of the dock. */
export const dockWords = {
  name: 'Terminals, command history, logs',
  history: 'Command history',
  logs: 'Logs',
  newTerminal: 'New terminal',
  shellOn: (node: string) => `Shell on ${node}`,
  newOutput: ', new output',
  close: (tab: string) => `Close ${tab} (Delete)`,
  typingInAll: (terminals: number) => `typing in ${count(terminals, 'terminal')}`,
  typeInAll: 'Type in all terminals',
  search: 'Search in the terminal',
  split: 'Split',
  unsplit: 'Unsplit',
  maximise: 'Maximise the dock',
  unmaximise: 'Show the canvas again',
  moreShells: (shells: number) => count(shells, 'more terminal'),
  showLogs: (node: string) => `Show the logs of ${node}`,
  showHistory: 'Show the command history',
  hide: 'Hide the dock',
  show: 'Show the dock',

  cancel: 'Cancel',
  closeBusy: {
    title: (node: string) => `Close the shell on ${node}?`,
    lead: 'This ends the command that is running in it:',
    command: 'Command',
    go: 'Close shell',
  },

  shell: {
    opening: 'Opening the shell…',
    waiting: (node: string) => `${node} is not running. The shell reopens when it starts.`,
    closed: 'This shell has ended.',
    away: 'Connection to the backend lost. The shell returns when it is back.',
    failed: 'The shell could not be opened.',
    new: 'New shell',
    again: 'Try again',
  },

  find: {
    in: (node: string) => `Search in the shell on ${node}`,
    placeholder: 'Search',
    none: 'not found',
    count: (at: number, all: number) => `${at} of ${all}`,
    many: (limit: number) => `${limit} or more`,
    previous: 'Previous match',
    next: 'Next match',
    close: 'Close search',
  },

  menu: {
    name: 'Terminal',
    copy: 'Copy',
    paste: 'Paste',
    selectAll: 'Select all',
    search: 'Search…',
    clear: 'Clear the screen',
    option: { screenReaderMode: 'Screen reader mode', macOptionIsMeta: 'Option key is Meta' },
    close: 'Close the shell',
    noCopy: 'The browser does not allow this page to write to the clipboard.',
    noPaste: 'The browser does not allow this page to read the clipboard.',
    pasteByKey: 'Press Ctrl+Shift+V in the terminal instead.',
  },

  commands: {
    all: 'Every change of this lab, from the app and the command line',
    withoutDeploy: 'Changes of this lab. Its deploy was not recorded',
    lab: 'No changes were recorded. These commands create this lab',
    loading: 'Loading the commands…',
    together: (lines: number) => `for all ${lines}`,
    state: {
      running: 'running',
      done: 'done',
      failed: 'failed',
      cancelled: 'cancelled',
      undone: 'undone',
      interrupted: 'interrupted: Quorate ended before it did',
    } satisfies Record<HistoryState, string>,
    script: 'Script',
    copy: 'Copy the deploy as a script',
    copied: 'Copied',
    noCopy: 'The browser does not allow this page to write to the clipboard. Select the text instead.',
  },

  log: {
    node: 'Node',
    file: 'File',
    noFile: 'no file yet',
    again: 'Refresh',
    loading: 'Loading the log…',
    none: (node: string) => `${node} has no log file yet.`,
    empty: 'This file is empty.',
    of: (node: string) => `Log of ${node}`,
  },
} as const;
