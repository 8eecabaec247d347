import { formatCountWithNoun } from '../format.ts';

/** The user interface texts of the top bar, the command palette, and other parts that every page has. */
export const pageWords = {
  top: {
    /** The label beside the name of a lab, e.g. `MicroOVN · 3 nodes`. */
    chip: (recipe: string, nodeCount: number, engineTarget?: string) =>
      [
        recipe,
        formatCountWithNoun(nodeCount, 'node'),
        ...(engineTarget === undefined ? [] : [`on ${engineTarget}`]),
      ].join(' · '),
    find: 'Search, or run a command',
    theme: { system: 'Theme: system', light: 'Theme: light', dark: 'Theme: dark' },
    about: 'About Quorate',
    skipToMain: 'Skip to main content',
  },

  connection: {
    away: 'The Quorate backend is not responding. Labs keep running, but this page shows old data. Reconnecting…',
    noToken:
      'This address is not complete: it has no access token. Open the whole address that Quorate printed when it started. It ends with `#token=…`.',
    oldToken:
      'Quorate was started again since this page was opened, and no longer accepts its access token. Open the address that Quorate printed this time.',
    tryNow: 'Reconnect now',
  },

  engine: {
    any: 'The container engine',
    looking: 'Looking for a container engine…',
    ready: (engine: string, version: string) => `${engine} ${version} is ready`,
    none: 'No container engine',
    denied: (engine: string) => `${engine}: no permission`,
    stopped: (engine: string) => `${engine} is not responding`,
    facts: (cores: number | null, memory: string | null) =>
      [cores === null ? null : formatCountWithNoun(cores, 'core'), memory].filter((part) => part !== null).join(' · '),
    tried: 'Quorate also tried:',
    byItself: 'Quorate also checks this automatically.',
    unknown: 'Container engine unknown',
  },

  palette: {
    title: 'Commands',
    placeholder: 'Search actions, nodes and labs',
    none: (text: string) => `No results for "${text}"`,
    count: (number: number) => formatCountWithNoun(number, 'match', 'matches'),
    hint: '↑ ↓ to select, Enter to run, Esc to close',
    otherLab: 'These change another lab. Select one with ↓, then press Enter.',
    keys: 'Show the keyboard shortcuts',
    refresh: 'Refresh the status of the container engine',
    goHome: 'Go to Home',
    deploy: (recipe: string) => `Deploy ${recipe}`,
    deployOptions: (recipe: string) => `Deploy ${recipe} with options…`,
    openLab: (lab: string) => `Open ${lab}`,
    showNode: (node: string, lab: string) => `Show ${node} of ${lab}`,
    stopLab: (lab: string) => `Stop all nodes of ${lab}…`,
    startLab: (lab: string) => `Start all nodes of ${lab}`,
    finishLab: (lab: string) => `Finish the deploy of ${lab}`,
    destroyLab: (lab: string) => `Destroy ${lab}…`,
    scriptLab: (lab: string) => `Show ${lab} as a script…`,
    theme: { system: 'Use the system theme', light: 'Use the light theme', dark: 'Use the dark theme' },
    groups: { go: 'Go to', deploy: 'Deploy', labs: 'Labs', help: 'Help', page: 'Page' },
    importFile: 'Import a lab file…',
  },

  manual: {
    title: 'Manual',
    page: (title: string) => `Manual: ${title}`,
    pages: 'Pages of the manual',
    keys: 'Keyboard shortcuts',
  },

  notStored: 'A result was not stored',
  damaged: {
    title: (name: string) => `${name} was damaged`,
    text: (path: string) => `Quorate continues with what it could read. The damaged file is kept as \`${path}\`.`,
    remove: 'Delete the damaged file…',
    question: (name: string) => `Delete the damaged copy of ${name}?`,
    questionLead: 'What Quorate could not read from it is then lost.',
    file: 'File',
    go: 'Delete the file',
  },

  about: {
    title: 'About Quorate',
    lead: 'A desktop lab for clusters: real multi-node clusters in local containers, with their quorum in view.',
    shown:
      'Quorate only shows what it observed. "Unknown" means no response, "none" means absent, and "gone" means removed or killed.',
    local: 'Quorate only connects to your labs and to the engines that run them.',
    version: 'Version',
    licence: 'Licence',
    engine: 'Engine',
    canvas: 'Canvas',
    canvasLibrary: 'Svelte Flow (MIT)',
    layout: 'Network layout',
    fonts: 'Fonts',
    fontNames: 'Inter and JetBrains Mono, SIL Open Font License 1.1',
    layoutLibrary: 'elkjs, unchanged (EPL-2.0). Source: github.com/kieler/elkjs',
  },
} as const;
