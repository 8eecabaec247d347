import { applicationTimeoutSeconds, stopSignals } from '../../../shared/model/application.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import type { DrillFault } from '../../../shared/model/drill.ts';
import { formatCountWithNoun, formatRoughDuration } from '../../lib/format.ts';

const verbByFault = { kill: 'kill', pause: 'pause', cut: 'disconnect', process: 'kill the database server' };

/** The texts of the Test sheet, the dialog that starts drills, proofs and experiments. */
export const testWords = {
  test: {
    openButton: 'Test…',
    title: (lab: string) => `Test ${lab}`,
    kindsLabel: 'Kind of test',
    paletteGroup: 'Tests',
    labIsBusy: 'Another run is changing the lab',
    loading: 'Loading…',
    showResult: 'Show in Results',
    plan: 'Plan',
    forecast: 'Forecast',
    afterwardsHeading: 'Afterwards',
    dataHeading: 'Your data',
    kinds: {
      drill: {
        name: 'Drill',
        question: 'How long do writes stop?',
        description: 'Breaks one node while a client writes, and times the failover.',
      },
      proof: {
        name: 'Proof',
        question: 'Is the headline true?',
        description: 'Kills each node in turn, and compares the result with the headline.',
      },
      experiment: {
        name: 'Experiment',
        question: 'Which writes are lost?',
        description: 'Runs a schedule of faults while test clients write, and your own application if you like.',
      },
    },

    drill: {
      fault: 'Fault',
      node: 'Node',
      paletteTitle: (fault: DrillFault, database: string) => `Drill on the ${database} leader: ${verbByFault[fault]}…`,
      searchKeywords: 'measure the failover, downtime, RTO, RPO, fault injection',
      steps: (database: string, faultSentence: string) => [
        `A client writes to ${database}.`,
        `${faultSentence}.`,
        'Wait until writes work again and the roles are stable.',
        'Check that every acknowledged write is still there.',
      ],
      repairCheckbox: (node: string) => `Bring ${node} back, and check the writes again`,
      dataNote: 'The drill is refused if your own data would be lost. Only the rows of the test clients are removed.',
      noNode: 'No node can be broken in this way now.',
      startButton: 'Run the drill',
    },

    proof: {
      paletteTitle: 'Prove the headline…',
      searchKeywords: 'prove it, proof',
      killOrderHeading: 'Killed in this order',
      skipped: (why: string) => `Not tried: ${why}`,
      startButton: 'Run the proof',
    },

    application: {
      paletteTitle: 'Test my application during an experiment…',
      searchKeywords: 'quorate run, client, driver, container, image, failover',
      checkbox: 'Run my application meanwhile.',
      note: 'Its exit code is the verdict. Its input is closed when the faults have ended.',
      fields: {
        image: { title: 'Image', placeholder: 'Required' },
        command: { title: 'Command', placeholder: "The image's own" },
        ready: { title: 'Ready after a line with', placeholder: 'Ready at once' },
        timeout: { title: 'Time to get ready, and to exit', placeholder: `${applicationTimeoutSeconds.default} s` },
        folder: { title: 'Folder to mount at /work', placeholder: 'None' },
        variables: { title: 'More variables', placeholder: 'NAME=VALUE …' },
        stopSignal: { title: 'Signal to send after the faults', placeholder: 'None' },
      },
      allowMissedFaults: 'Pass if it misses a fault',
      badSignal: `Use ${formatList(stopSignals, 'or')}.`,
      needsShell: "This must be one plain command. For anything else, write sh -c '…'.",
      badVariables: 'Write each as NAME=VALUE, with quotes around spaces.',
      badTimeout: (reason: string) => `It ${reason}.`,
      relativeFolder: 'Write the full path.',
      dataNote:
        'Quorate erases only its own test rows. What your application writes meanwhile can be lost in a failover.',
      repeatNote: 'A result stores only the image and the command. Its secrets are masked, so check all fields.',
    },

    experiment: {
      paletteTitle: 'Run an experiment…',
      searchKeywords: 'lost writes, split brain, consistency, seed',
      scheduleHeading: 'Schedule',
      randomOption: 'Random faults',
      seedField: 'Seed',
      badSeed: (maxSeed: number) => `A seed is a whole number from 0 to ${String(maxSeed)}.`,
      newSeed: 'New seed',
      fileOption: 'From a file',
      chooseFile: 'Choose file…',
      noFile: 'Choose a YAML file to see its schedule.',
      minimumDuration: (ms: number) => `It takes at least ${formatRoughDuration(ms)}.`,
      firstFaultLabel: (title: string) => `${title}:`,
      afterwardsNote:
        'Its faults are ended, and its nodes are started again. The leader may be a different node afterwards.',
      dataNote: 'Only the rows of the test clients are erased.',
      problemsTitle: (count: number) => `This experiment has ${formatCountWithNoun(count, 'mistake')}`,
      forceCheckbox: 'Allow it to erase your own data',
      forceNote: "A step can replace one node's data with another's.",
      startButton: 'Run the experiment',
    },
  },
} as const;
