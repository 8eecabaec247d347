/** The table of who sent how much, in a capture and in its result. */
export const trafficWords = {
  name: 'Traffic',
  columns: { service: 'Service', from: 'From', to: 'To', packets: 'Packets', size: 'Size' },
  encrypted: 'encrypted',
} as const;
