/** The texts of the incident card, which explains what is wrong with a lab and how to repair it. */
export const incidentWords = {
  incident: {
    name: 'Incident',
    fold: 'Fold the incident',
    unfold: 'Show the incident',
    whatHappened: 'What happened',
    now: 'now',
    nodeBecameRole: (node: string, role: string) => `${node} became ${role}`,
    moreBelow: (parts: readonly string[]) => {
      if (parts.length === 0) return 'More below';
      const fitsOneLine = parts.join(', ').length <= 28;
      return `More below: ${fitsOneLine ? parts.join(', ') : `${parts[0]}, …`}`;
    },
    repairSection: 'Ways to repair it',
    why: 'Why',
    atRisk: 'At risk',
    notes: 'Other warnings',
    olderChanges: 'Older changes',
    otherLogLines: 'Other new lines',
    notCompared: 'Not compared',
    repairs: 'Repairs',
    typeCommandOn: (node: string | undefined) =>
      node === undefined ? 'Type the command' : `Type the command on ${node}`,
    noSafeRepair: 'Every known repair has a cost.',
    otherRepairs: 'Other ways',
    riskyRepairs: 'Risky ways',
    effects: 'Warnings that follow from this',
    faultNumber: (number: number) => `Fault ${String(number)}`,
  },
} as const;
