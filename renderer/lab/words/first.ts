/** The texts of the three steps that are suggested in the user's first lab: look, break and repair. */
export const firstWords = {
  first: {
    name: 'First steps',
    lead: 'Your first lab is running. Try this:',
    look: 'Look',
    type: 'Type this command into the shell. Press Enter to run it.',
    break: 'Break',
    broken: 'A node is broken',
    repair: 'Repair',
    nothingToRepair: 'Nothing to repair',
    done: 'done',
    dismiss: 'Dismiss these suggestions',
  },
} as const;
