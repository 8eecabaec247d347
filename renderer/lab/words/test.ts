import type { DrillFault } from '../../../shared/model/drill.ts';
import { formatCountWithNoun, formatRoughDuration } from '../../lib/format.ts';

const verbByFault = { kill: 'kill', pause: 'pause', cut: 'disconnect', process: 'kill the database server' };

/** The texts of the Test sheet, the dialog that starts drills, proofs and experiments. */
export const testWords = {
  test: {
    item: 'Test…',
    title: (lab: string) => `Test ${lab}`,
    kind: 'Kind of test',
    group: 'Tests',
    busy: 'Another run is changing the lab',
    loading: 'Loading…',
    result: 'Show in Results',
    plan: 'Plan',
    forecast: 'Forecast',
    afterwards: 'Afterwards',
    data: 'Your data',
    kinds: {
      drill: {
        name: 'Drill',
        question: 'How long do writes stop?',
        does: 'Breaks one node while a client writes, and times the failover.',
      },
      proof: {
        name: 'Proof',
        question: 'Is the headline true?',
        does: 'Kills each node in turn, and compares the result with the headline.',
      },
      experiment: {
        name: 'Experiment',
        question: 'Which writes are lost?',
        does: 'Runs a schedule of faults while a client on every node writes and reads.',
      },
    },

    drill: {
      fault: 'Fault',
      node: 'Node',
      palette: (fault: DrillFault, database: string) => `Drill on the ${database} leader: ${verbByFault[fault]}…`,
      also: 'measure the failover',
      steps: (database: string, faultSentence: string) => [
        `A client writes to ${database}.`,
        `${faultSentence}.`,
        'Wait until writes work again and the roles are stable.',
        'Check that every acknowledged write is still there.',
      ],
      restore: (node: string) => `Bring ${node} back, and check the writes again`,
      data: 'It is refused if your own data would be lost. Only the rows of the test clients are removed.',
      noNode: 'No node can be broken in this way now.',
      go: 'Run the drill',
    },

    proof: {
      palette: 'Prove the headline…',
      also: 'prove it, proof',
      nodes: 'Killed in this order',
      skipped: (why: string) => `Not tried: ${why}`,
      go: 'Run the proof',
    },

    experiment: {
      palette: 'Run an experiment…',
      also: 'lost writes, split brain, consistency, seed',
      source: 'Schedule',
      seed: 'Random faults',
      seedField: 'Seed',
      badSeed: (maxSeed: number) => `A seed is a whole number from 0 to ${String(maxSeed)}.`,
      draw: 'New seed',
      file: 'From a file',
      choose: 'Choose file…',
      noFile: 'Choose a YAML file to see its schedule.',
      lasts: (ms: number) => `It takes at least ${formatRoughDuration(ms)}.`,
      first: (title: string) => `${title}:`,
      afterwards:
        'Its faults are ended, and its nodes are started again. The leader may be a different node afterwards.',
      data: 'Only the rows of the test clients are erased.',
      mistakes: (count: number) => `This experiment has ${formatCountWithNoun(count, 'mistake')}`,
      force: 'Allow it to erase your own data',
      forceNote: "A step can replace one node's data with another's.",
      go: 'Run the experiment',
    },
  },
} as const;
