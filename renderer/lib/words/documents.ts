/** The user interface texts of the dialog that shows the files that a lab was deployed with, e.g. preseeds. */
export const documentWords = {
  documents: {
    dialogTitle: (title: string, lab: string) => `${title} of ${lab}`,
    showAction: (title: string, lab: string) => `Show the ${title.toLowerCase()} of ${lab}…`,
    menuItem: (title: string) => `${title}…`,
    files: 'Files',
    templatesHeading: 'For another lab',
    usedFilesHeading: 'As used',
    noFiles: 'The nodes got no files: the lab was deployed without a cluster.',
    save: 'Save as…',
    deploy: 'Deploy another lab with these…',
    deployFormLead: (title: string, lab: string) =>
      `Filled in with the ${title.toLowerCase()} of ${lab}. Nothing is created until you choose Deploy.`,
  },
} as const;
