/** The texts of the dialogs that add and remove a node. */
export const resizeWords = {
  resize: {
    stepByStepTooltip: 'Only starts the node, and lets you join it one command at a time',
    addLead: 'Quorate creates one more node and joins it to the cluster.',
    removeTitle: (node: string) => `Remove ${node} from the cluster?`,
    removeLead: (lab: string, node: string) => `This deletes the container ${lab}-${node} with its data.`,
    forcedRemovalNote: (node: string) =>
      `By force: even if ${node} does not respond, or has data that no other node has.`,
    removeButton: (node: string) => `Remove ${node}`,
    forecastTitle: 'What will change',
    forecasting: 'Checking the cluster…',
  },
} as const;
