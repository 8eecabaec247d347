/**
 * The user interface texts for loading a user's data file into a lab. In a dialog, `ask` is the question, `lead` the
 * explanation, and `go` the confirm button.
 */
export const dataWords = {
  data: {
    drop: 'Drop a database file or a backup to load it into this lab. Drop files on a node to copy them there.',
    checking: (file: string) => `Checking ${file}…`,
    ask: (file: string, lab: string) => `Load ${file} into ${lab}?`,
    lead: 'The data that this replaces is kept until the next load. Your files are not changed.',
    mode: 'What happens to the existing data',
    replace: { title: 'Replace', note: 'The files replace the existing data.' },
    add: { title: 'Add', note: 'The files are loaded on top of the existing data.' },
    order: 'The order of the files',
    earlier: (file: string) => `Load ${file} earlier`,
    adds: 'It adds',
    result: 'Loaded',
    notes: 'Notes',
    harmless: 'Errors that lose no data',
    losses: 'Errors that have lost data',
    goAnyway: 'Load the rest anyway',
    earlierData: 'The earlier data is kept until the next load. This command brings it back:',
    format: 'File',
    has: 'It has',
    replaces: 'Replaces',
    leftOut: 'Left out',
    go: (lab: string) => `Load into ${lab}`,
    cancelLead: (lab: string) =>
      `${lab} gets its earlier data back. If the lab has already begun to switch to the new data, what clients have written since then is lost.`,
    puttingBack: 'Restoring the earlier data…',
    notLoaded: 'Not loaded',
    cancelGo: 'Cancel loading',
    footer: 'If loading fails, the lab gets its earlier data back.',
  },
} as const;
