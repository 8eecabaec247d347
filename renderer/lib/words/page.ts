import { formatCountWithNoun } from '../format.ts';

/** The user interface texts of the top bar, the command palette, and other parts that every page has. */
export const pageWords = {
  topBar: {
    /** The label beside the name of a lab, e.g. `MicroOVN · 3 nodes`. */
    labSummary: (recipe: string, nodeCount: number, engineTarget?: string, clientCount = 0) =>
      [
        recipe,
        formatCountWithNoun(nodeCount, 'node'),
        ...(clientCount === 0 ? [] : [formatCountWithNoun(clientCount, 'client')]),
        ...(engineTarget === undefined ? [] : [`on ${engineTarget}`]),
      ].join(' · '),
    searchPrompt: 'Search, or run a command',
    theme: { system: 'Theme: system', light: 'Theme: light', dark: 'Theme: dark' },
    about: 'About Quorate',
    skipToMain: 'Skip to main content',
  },

  connection: {
    backendUnresponsive:
      'The Quorate backend is not responding. Labs keep running, but this page shows old data. Reconnecting…',
    backendSilent:
      'The Quorate backend is not responding. Labs keep running, but this page shows old data. Waiting for it…',
    noToken:
      'This address is not complete: it has no access token. Open the whole address that Quorate printed when it started. It ends with `#token=…`.',
    oldToken:
      'Quorate was started again since this page was opened, and no longer accepts its access token. Open the address that Quorate printed this time.',
    reconnectNow: 'Reconnect now',
  },

  engine: {
    genericName: 'The container engine',
    searching: 'Looking for a container engine…',
    ready: (engine: string, version: string) => `${engine} ${version} is ready`,
    needsFix: (engine: string) => `${engine} needs a fix`,
    notFound: 'No container engine',
    permissionDenied: (engine: string) => `${engine}: no permission`,
    unresponsive: (engine: string) => `${engine} is not responding`,
    coresAndMemory: (cores: number | null, memory: string | null) =>
      [cores === null ? null : formatCountWithNoun(cores, 'core'), memory].filter((part) => part !== null).join(' · '),
    alsoTried: 'Quorate also tried:',
    checksAutomatically: 'Quorate also checks this automatically.',
    unknown: 'Container engine unknown',
  },

  palette: {
    title: 'Commands',
    placeholder: 'Search actions, nodes and labs',
    noResults: (text: string) => `No results for "${text}"`,
    matchCount: (number: number) => formatCountWithNoun(number, 'match', 'matches'),
    keyboardHint: '↑ ↓ to select, Enter to run, Esc to close',
    otherLabHint: 'These change another lab. Select one with ↓, then press Enter.',
    showShortcuts: 'Show the keyboard shortcuts',
    refreshEngineStatus: 'Refresh the status of the container engine',
    goHome: 'Go to Home',
    deploy: (recipe: string) => `Deploy ${recipe}`,
    deployOptions: (recipe: string) => `Deploy ${recipe} with options…`,
    openLab: (lab: string) => `Open ${lab}`,
    showNode: (node: string, lab: string) => `Show ${node} of ${lab}`,
    stopLab: (lab: string) => `Stop all nodes of ${lab}…`,
    startLab: (lab: string) => `Start all nodes of ${lab}`,
    finishLab: (lab: string) => `Finish the deploy of ${lab}`,
    destroyLab: (lab: string) => `Destroy ${lab}…`,
    showLabAsScript: (lab: string) => `Show ${lab} as a script…`,
    theme: { system: 'Use the system theme', light: 'Use the light theme', dark: 'Use the dark theme' },
    groups: { go: 'Go to', deploy: 'Deploy', labs: 'Labs', help: 'Help', page: 'Page' },
    importFile: 'Import a lab file…',
  },

  manual: {
    title: 'Manual',
    pageTitle: (title: string) => `Manual: ${title}`,
    search: 'Search the manual',
    noResults: 'No section has all these words.',
    pageListLabel: 'Pages of the manual',
    shortcutsTitle: 'Keyboard shortcuts',
  },

  resultNotStored: 'A result was not stored',
  damagedFile: {
    title: (name: string) => `${name} was damaged`,
    explanation: (path: string) =>
      `Quorate continues with what it could read. The damaged file is kept as \`${path}\`.`,
    remove: 'Delete the damaged file…',
    removalQuestion: (name: string) => `Delete the damaged copy of ${name}?`,
    removalConsequence: 'What Quorate could not read from it is then lost.',
    file: 'File',
    confirmRemoval: 'Delete the file',
  },

  about: {
    title: 'About Quorate',
    lead: 'A desktop lab for clusters: real multi-node clusters in local containers, with their quorum in view.',
    observationNote:
      'Quorate only shows what it observed. "Unknown" means no response, "none" means absent, and "gone" means removed or killed.',
    privacyNote: 'Quorate only connects to your labs and to the engines that run them.',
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
