/** The user interface texts for rolling a lab onto other packages or another layer. */
export const rollLayerWords = {
  rollLayer: {
    menuItem: 'Roll onto a layer…',
    paletteTitle: (lab: string) => `Roll ${lab} onto a layer…`,
    keywords: 'upgrade packages image build patch',
    title: (lab: string) => `Roll ${lab} onto a layer`,
    lead: 'Each node restarts with these packages and this build, and keeps its own files.',
    node: { title: 'Node', help: 'With all nodes, the leaders go last, while a client on each node writes.' },
    allNodes: 'all nodes',
    cautionTitle: 'Before you go on',
    check: 'Continue',
    roll: (nodes: string) => `Roll ${nodes}`,
  },
} as const;
