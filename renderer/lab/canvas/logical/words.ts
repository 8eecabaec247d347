/** The texts about OVN's logical network in the Cluster view. */
export const logicalWords = {
  source: 'OVN Northbound',
  noSwitch: 'No logical switch.',
  isEmpty: 'OVN Northbound is empty. Try',
  chassisSource: 'in OVN Southbound',
} as const;
