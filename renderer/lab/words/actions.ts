/** The texts of the menus and the dialog for a recipe's actions. */
export const actionWords = {
  actions: {
    nodeMenuTitle: (name: string) => `Actions on ${name}`,
    submenuTitle: 'Actions',
    busyNote: 'Another run is changing the lab',
    noActionPossible: 'No action is available in this state',
    /** Adds an ellipsis to the title of a menu item that opens a dialog, unless the title is a question. */
    withEllipsis: (title: string) => (title.endsWith('?') ? title : `${title}…`),
    paletteTitle: (title: string, labName: string) => `${title} on ${labName}…`,
    busyReason: 'another run is changing the lab',
    nodeFieldTitle: 'Node',
    dataLossTitle: 'What will be lost',
    submitByForce: (title: string) => `${title} by force`,
    forecastTitle: 'What will happen',
    splitBrainWarningTitle: 'This causes split brain',
    submitAnyway: (title: string) => `${title} anyway`,
    forceHelp: (node: string, comparedNodes: string) =>
      `Without it, the promotion is refused if ${node} lacks writes of ${comparedNodes}.`,
    cancel: 'Cancel',
    allNodes: 'all nodes',
    cautionTitle: 'Before you go on',
    notStarted: 'Not started',
    closeSteps: 'Close the steps',
  },
} as const;
