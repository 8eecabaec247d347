/** The user interface texts of the traffic table, which shows who sent how much to whom in a packet capture. */
export const trafficWords = {
  name: 'Traffic',
  columns: { service: 'Service', from: 'From', to: 'To', packets: 'Packets', size: 'Size' },
  encrypted: 'encrypted',
} as const;
