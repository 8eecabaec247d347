/** The texts of the three steps that the user's first lab suggests. */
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
