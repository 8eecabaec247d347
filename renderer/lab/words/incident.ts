/** The texts of the incident card, which explains what is wrong with a lab and how to repair it. */
export const incidentWords = {
  incident: {
    name: 'Incident',
    fold: 'Fold the incident',
    unfold: 'Show the incident',
    happened: 'What happened',
    now: 'now',
    promoted: (node: string, role: string) => `${node} became ${role}`,
    more: (parts: readonly string[]) => (parts.length === 0 ? 'More below' : `More below: ${parts.join(', ')}`),
    ways: 'Ways to repair it',
    why: 'Why',
    atRisk: 'At risk',
    repairs: 'Repairs',
    typeOn: (node: string | undefined) => (node === undefined ? 'Type the command' : `Type the command on ${node}`),
    noSafeWay: 'Every known repair has a cost.',
    otherWays: 'Other ways',
    riskyWays: 'Risky ways',
    effects: 'Warnings that follow from this',
    fault: (number: number) => `Fault ${String(number)}`,
  },
} as const;
