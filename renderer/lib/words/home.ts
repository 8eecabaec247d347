import { formatCountWithNoun } from '../format.ts';

const areOrIs = (isPlural: boolean) => (isPlural ? 'are' : 'is');

/** E.g. `3 images and 1 snapshot`. A count of 0 is left out. */
const formatRemovals = (imageCount: number, snapshotCount: number) =>
  [
    ...(imageCount === 0 ? [] : [formatCountWithNoun(imageCount, 'image')]),
    ...(snapshotCount === 0 ? [] : [formatCountWithNoun(snapshotCount, 'snapshot')]),
  ].join(' and ');

/**
 * The user interface texts of the home page: its sections, the rows of labs, and its dialogs.
 */
export const homeWords = {
  home: {
    deploy: 'Deploy a cluster',
    deployNote: 'One click starts real nodes in containers on this machine',
    deployButton: 'Deploy',
    stepByStep: 'Step by step',
    stepByStepTooltip: (recipe: string) =>
      `Starts the nodes of ${recipe}, and lets you bootstrap and join them one command at a time`,
    deployButtonLabel: (recipe: string) => `Deploy ${recipe}`,
    options: 'Options…',
    nodeCount: (count: number) => formatCountWithNoun(count, 'node'),
    deployTooltip: (nodeCount: number) => `Deploy ${formatCountWithNoun(nodeCount, 'node')} with the default settings`,
    recipeGroups: {
      networks: 'Virtual switches and routers',
      databases: 'Databases',
      machines: 'Containers and storage',
      own: 'Your recipes',
    },
    filterRecipes: 'Filter recipes',
    filterLabs: 'Filter labs',
    noRecipeMatches: (filter: string) => `No recipe matches "${filter}".`,
    noLabMatches: (filter: string) => `No lab matches "${filter}".`,
    /** The status of a recipe's image. Nothing is shown if it is ready or unknown. */
    imageStatus: { ready: '', 'to-build': 'image not built yet', building: 'building image…', unknown: '' },
    /** An image is built in parts, starting with Debian's base image. */
    imageProgress: (part: number, partCount: number) => `building image ${part}/${partCount}`,
    imageProgressLabel: (recipe: string) => `Image build of ${recipe}`,
    /** For a recipe folder, whose image is never built in the background. */
    imageBuiltOnDeploy: 'built on first use',
    imageFailed: 'Image build failed',
    imageFailedTitle: (recipe: string) => `Image build of ${recipe} failed`,
    showImageError: 'Show why…',
    labs: 'Your labs',
    startHere: 'Start here',
    preflightError: 'The test container got:',
    startHereNote: 'No labs yet. Begin with this walkthrough, or deploy a cluster below',
    legend: {
      name: 'Legend of the drawings',
      leader: 'elected leader',
      voter: 'voter',
      active: 'accepts writes',
      standby: 'standby',
    },
    runningCount: (count: number) => `${count} running`,
    needsAttentionCount: (count: number) => `${count} ${count === 1 ? 'needs' : 'need'} attention`,
    stoppedCount: (count: number) => `${count} stopped`,
    changingCount: (count: number) => `${count} changing`,
    results: 'Results',
    snapshots: 'Snapshots',
    importFile: 'Import…',
    noLabs: 'No labs yet',
    noLabsText: (recipe: string | null) =>
      `Deploy one of the recipes below${recipe === null ? '' : `, for example ${recipe}`}. If you destroy a lab, everything it created is removed.`,
    unknownLabs: 'Labs unknown',
    unknownLabsText: 'Quorate cannot list labs until a container engine responds.',
    loadingLabs: 'Looking for labs…',
    deployFailed: 'Deploy failed, nothing was created',
    fileIsExperiment:
      'This is an experiment, which runs on a lab. Open the lab, and choose "Run an experiment…" in its Break menu.',
    cannotImport: (file: string) => `Cannot import ${file}`,
    fileTooLarge: (maxKiB: number) => `The file is larger than ${maxKiB} KiB.`,
    errorCount: (count: number) => `${formatCountWithNoun(count, 'mistake')}. Nothing was created.`,
    correctHere: 'Correct it here…',
    deploySimilarLab: (recipe: string) => `Deploy ${recipe}…`,
    recipesNotLoaded: 'Cannot load the recipes',
    engineTitle: {
      missing: 'No container engine found',
      denied: (engine: string) => `You do not have permission to use ${engine}`,
      stopped: (engine: string) => `${engine} is not responding`,
    },
  },

  row: {
    owner: (owner: string) => `by ${owner}`,
    engineTarget: (target: string) => `on ${target}`,
    created: (age: string) => `created ${age}`,
    someRunning: (running: number, total: number) => `${running} of ${total} nodes running`,
    allStopped: 'Roles are unknown while the lab is stopped.',
    engineUnresponsive: 'The container engine is not responding.',
    sentenceByNodeState: {
      created: (nodes: string, isPlural: boolean) => `${nodes} ${isPlural ? 'were' : 'was'} created but never started.`,
      stopped: (nodes: string, isPlural: boolean) => `${nodes} ${areOrIs(isPlural)} stopped.`,
      gone: (nodes: string, isPlural: boolean) => `${nodes} ${areOrIs(isPlural)} gone.`,
      paused: (nodes: string, isPlural: boolean) => `${nodes} ${areOrIs(isPlural)} paused.`,
      cut: (nodes: string, isPlural: boolean) => `${nodes} ${areOrIs(isPlural)} disconnected from the network.`,
      unreachable: (nodes: string) => `The state of ${nodes} is unknown: the engine did not respond.`,
    },
    nodesMayStillRun: 'They may still be running.',
    otherNodesRunning: (running: number, total: number) =>
      `${running} of ${total} nodes ${running === 1 ? 'is' : 'are'} running.`,
    incomplete: 'The lab is incomplete.',
    partlyRestored: (snapshot: string) => `Only partly restored to ${snapshot}.`,
    restoreInterrupted: 'The restore was interrupted.',
    deployInterruptedOrRunningElsewhere:
      'Its deploy was interrupted, or another Quorate process is still working on it.',
    unknown: 'Status unknown',
    stopped: 'Stopped',
    changing: 'Changing…',
    checking: 'Checking…',
    neverChecked: 'Open the lab to check it.',
    noResponse: 'Not all nodes responded at the last check.',
    noResponseYet: 'No response yet.',
    checkedAgo: (age: string) => `Checked ${age}.`,
    step: (stepNumber: number, total: number) => `Step ${stepNumber} of ${total}.`,
    open: 'Open',
    show: 'Show',
    start: 'Start',
    finish: 'Finish lab',
    stopAll: 'Stop all nodes…',
    startAll: 'Start all nodes',
    script: 'Show as script…',
    destroy: 'Destroy…',
  },

  disk: {
    title: 'Disk space',
    button: (total: string, old: string | null) => `${total} on disk${old === null ? '' : `, ${old} old`}`,
    tooltip: 'Show the disk space of images and snapshots, and free what is unused',
    lead: (images: string, snapshots: string | null) =>
      `Node images: ${images}.${snapshots === null ? '' : ` Snapshots: ${snapshots}.`} Layers that images share are counted once.`,
    images: 'Node images',
    oldImages: 'Old images',
    oldImagesNote: 'From other versions of Quorate or of a recipe. No lab or snapshot uses them.',
    idleImages: 'Current images that nothing uses',
    idleImagesNote: 'The next deploy then takes minutes longer, and needs the internet.',
    groupMembers: 'Images',
    keptImages: 'Images that stay',
    imageNote: (target: string | undefined, users: readonly string[]) =>
      [
        ...(target === undefined ? [] : [`on ${target}`]),
        ...(users.length === 0 ? [] : [`used by ${users.join(', ')}`]),
      ].join(', '),
    snapshots: 'Snapshots',
    snapshotTitle: (lab: string, name: string) => `${name} of ${lab}`,
    snapshotNote: (time: string, isLabDestroyed: boolean) =>
      `Taken ${time}.${isLabDestroyed ? ' Its lab was destroyed, and only a snapshot can bring it back.' : ''}`,
    snapshotNeeded: 'An unfinished restore or proof needs it.',
    snapshotIncomplete: 'Incomplete, so it cannot be restored.',
    /** Nodes that were restored from a snapshot keep a part of it, so its removal can free less than its size. */
    gain: (size: string, hasSnapshots: boolean) => `Frees ${hasSnapshots ? 'up to ' : ''}${size}`,
    remove: (imageCount: number, snapshotCount: number) => `Remove ${formatRemovals(imageCount, snapshotCount)}`.trim(),
    removed: (imageCount: number, snapshotCount: number) => `Removed ${formatRemovals(imageCount, snapshotCount)}`,
    freed: (size: string, isDelayed: boolean) =>
      isDelayed ? `Docker frees their ${size} within 8 hours.` : `The images freed ${size}.`,
    notRemoved: (removed: string | null) => (removed === null ? 'Nothing was removed.' : `${removed}, but not these:`),
  },

  options: {
    title: (recipe: string) => `Deploy ${recipe}`,
    filledFromFile: (file: string) => `Filled in from ${file}. Nothing is created until you choose Deploy.`,
    mostSimilarToFile: (file: string) => `The lab most similar to ${file}. Nothing is created until you choose Deploy.`,
    errorAtLine: (line: number, text: string) => `Line ${line}: ${text}`,
    filledFromLink: 'Filled in from a link. Nothing is created until you choose Deploy.',
    name: 'Name',
    nameHelp: 'Lowercase letters, digits and hyphens, at most 32. Leave it empty for the next free name.',
    engineTarget: 'Runs on',
    checkingTarget: 'Checking whether labs can run there…',
    vm: 'Virtual machines',
    vmHelp: 'Each node gets a kernel of its own. It starts more slowly and needs more memory.',
    nodes: 'Nodes',
    nodesHelp: (min: number, max: number) => `${min} to ${max}`,
    memory: 'Memory per node',
    memoryHelp: (defaultMiB: number) => `Default: ${defaultMiB} MiB. A limit, not a reservation.`,
    showErrors: (errorCount: number) =>
      errorCount === 1 ? 'Show the mistake' : `Show the first of ${errorCount} mistakes`,
    customisation: {
      packages: {
        title: 'Packages',
        help: "Names of Debian's packages, or absolute paths of .deb files. One per line.",
      },
      layer: {
        title: 'Layer',
        help: 'The absolute path of a folder with a Dockerfile, which is built on the node image.',
      },
      config: (about: string, example: string) => ({
        title: 'Parameters',
        help: `Sets ${about} on every member. One per line, e.g. ${example}.`,
      }),
      data: { title: 'Data', help: 'Absolute paths of the files to load once the lab is healthy. One per line.' },
    },
    secretHelp: (marker: string) => `The secret that \`${marker}\` stands for. Only the nodes store it.`,
    afterDeploy: 'After the deploy:',
    followUp: (title: string, node: string | undefined, settings: Readonly<Record<string, unknown>>) =>
      [
        `${title}${node === undefined ? '' : ` on ${node}`}`,
        ...Object.entries(settings).map(([key, value]) => `${key} ${String(value)}`),
      ].join(', '),
    advanced: (count: number) => `Advanced: ${formatCountWithNoun(count, 'setting')}`,
    privileges: 'Container privileges',
    privilegesIfTurnedOn: 'If turned on, the containers also get:',
    privilegesGranted: 'The containers also get:',
    checking: 'Checking…',
    deployNamedLab: (name: string) => `Deploy ${name}`,
  },

  script: {
    title: (lab: string) => `${lab} as a script`,
    introduction: 'The commands that Quorate runs, for a POSIX shell. Secrets are variables.',
    save: 'Save…',
  },
} as const;
