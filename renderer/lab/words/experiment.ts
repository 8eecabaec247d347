import { count, span } from '../../lib/format.ts';

/** Experiments. The sentences of a report, which the command line also prints, are in `shared/experiment/report-words.ts`. */
export const experimentWords = {
  experiment: {
    group: 'Experiments',
    item: 'Run an experiment…',
    /** Further words that find it in the palette. */
    also: 'lost writes, split brain, consistency, seed',
    busy: 'Another run is changing the lab',

    start: {
      title: (lab: string) => `Run an experiment on ${lab}`,
      lead: 'A client on every node writes and reads while faults come and go. At the end, Quorate checks which acknowledged writes are still there.',
      source: 'Schedule',
      loading: 'Loading…',
      seed: 'Random faults',
      seedField: 'Seed',
      badSeed: (most: number) => `A seed is a whole number from 0 to ${String(most)}.`,
      draw: 'New seed',
      file: 'From a file',
      choose: 'Choose file…',
      noFile: 'Choose a YAML file to see its schedule.',
      steps: 'What happens',
      lasts: (ms: number) => `at least ${span(ms)}`,
      mistakes: (number: number) => `This experiment has ${count(number, 'mistake')}`,
      force: 'Allow it to erase your own data',
      forceNote:
        "A step can replace one node's data with another's. Otherwise it only erases rows of the test clients.",
      go: 'Run the experiment',
    },

    panel: {
      close: 'Close the experiment',
      puttingBack: 'Ending the faults…',
      failed: 'The experiment has failed',
      cancelled: 'The experiment was cancelled',
      writes: (database: string) => `Writes to ${database}`,
      results: { acknowledged: 'acknowledged', refused: 'refused', unknown: 'unknown', lost: 'lost' },
      open: 'Show the report',
      cancel: {
        title: 'Cancel the experiment?',
        lead: 'Its faults are ended and its nodes are started again first.',
        go: 'Cancel the experiment',
      },
    },
  },
} as const;
