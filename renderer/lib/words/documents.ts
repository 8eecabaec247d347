/** The user interface texts of the dialog that shows the files that a lab was deployed with, e.g. preseeds. */
export const documentWords = {
  documents: {
    of: (title: string, lab: string) => `${title} of ${lab}`,
    open: (title: string, lab: string) => `Show the ${title.toLowerCase()} of ${lab}…`,
    item: (title: string) => `${title}…`,
    files: 'Files',
    templates: 'For another lab',
    used: 'As used',
    none: 'The nodes got no files: the lab was deployed without a cluster.',
    save: 'Save as…',
    deploy: 'Deploy another lab with these…',
    lead: (title: string, lab: string) =>
      `Filled in with the ${title.toLowerCase()} of ${lab}. Nothing is created until you choose Deploy.`,
  },
} as const;
