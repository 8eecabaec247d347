/** Loading a user's file into a lab. */
export const dataWords = {
  data: {
    drop: 'Drop a database file or a backup to load it into this lab. Drop files on a node to copy them there.',
    checking: (file: string) => `Checking ${file}…`,
    ask: (file: string, lab: string) => `Load ${file} into ${lab}?`,
    lead: (database: string, lab: string) => `This replaces data of ${database} in ${lab}. Your file is not changed.`,
    format: 'File',
    has: 'It has',
    replaces: 'Replaces',
    leftOut: 'Left out',
    go: (lab: string) => `Load into ${lab}`,
    cancelLead: (lab: string) => `${lab} gets its earlier data back.`,
    puttingBack: 'Putting the earlier data back…',
    notLoaded: 'Not loaded',
    cancelGo: 'Cancel loading',
    footer: 'If loading fails, the lab gets its earlier data back.',
  },
} as const;
