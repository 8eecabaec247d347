/** What the Cluster view says about OVN. */
export const logicalWords = {
  source: 'OVN Northbound',
  noSwitch: 'No logical switch.',
  isEmpty: 'OVN Northbound is empty. Try',
  chassisSource: 'in OVN Southbound',
} as const;
