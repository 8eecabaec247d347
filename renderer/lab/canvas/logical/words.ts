/** The texts about OVN's logical network in the Cluster view. */
export const logicalWords = {
  northboundName: 'OVN Northbound',
  noSwitch: 'No logical switch.',
  emptyDatabaseHint: 'OVN Northbound is empty. Try',
  chassisSource: 'in OVN Southbound',
} as const;
