/** The texts of the menus and the dialog for a recipe's actions. */
export const actionWords = {
  actions: {
    actionsFor: (name: string) => `Actions on ${name}`,
    item: 'Actions',
    busyNow: 'Another run is changing the lab',
    noneNow: 'No action is available in this state',
    /** Adds an ellipsis to the title of a menu item that opens a dialog, unless the title is a question. */
    asks: (title: string) => (title.endsWith('?') ? title : `${title}…`),
    palette: (title: string, labName: string) => `${title} on ${labName}…`,
    busy: 'another run is changing the lab',
    node: 'Node',
    loses: 'What will be lost',
    forced: (title: string) => `${title} by force`,
    forecast: 'What will happen',
    split: 'This causes split brain',
    anyway: (title: string) => `${title} anyway`,
    forceOver: (node: string, comparedNodes: string) =>
      `Without it, the promotion is refused if ${node} lacks writes of ${comparedNodes}.`,
    cancel: 'Cancel',
    allNodes: 'all nodes',
    caution: 'Before you go on',
    notStarted: 'Not started',
    close: 'Close the steps',
  },
} as const;
