/** The texts of the three steps that are suggested in the user's first lab: look, break and repair. */
export const firstWords = {
  firstSteps: {
    name: 'First steps',
    introduction: 'Your first lab is running. Try this:',
    inspect: 'Look',
    typeCommandHint: 'Type this command into the shell. Press Enter to run it.',
    breakStep: 'Break',
    alreadyBroken: 'A node is broken',
    repairStep: 'Repair',
    nothingToRepair: 'Nothing to repair',
    done: 'done',
    dismiss: 'Dismiss these suggestions',
  },
} as const;
