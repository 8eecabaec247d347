import type { DiskFaults } from '../../../shared/model/disk.ts';

/**
 * The files by which `with-faults` in a node is told what to do
 * (`resources/images/ovn/shell/usr/local/bin/with-faults`).
 */
export const diskFiles = { faults: '/var/lib/disk-faults/faults', power: '/var/lib/disk-faults/power' } as const;

/** Words for `with-faults --add`, which are also the lines of the file. */
export const faultWords = ({ slowMs, full, errors }: DiskFaults): readonly string[] => [
  ...(slowMs === undefined ? [] : [`slow=${slowMs}`]),
  ...(full ? ['full'] : []),
  ...(errors ? ['errors'] : []),
];

/** The inverse. Null if the text has no fault. */
export function readFaults(text: string): DiskFaults | null {
  const slow = /^slow=(\d+)$/m.exec(text)?.[1];
  const faults: DiskFaults = {
    ...(slow === undefined ? {} : { slowMs: Number(slow) }),
    ...(/^full$/m.test(text) ? { full: true } : {}),
    ...(/^errors$/m.test(text) ? { errors: true } : {}),
  };
  return Object.keys(faults).length === 0 ? null : faults;
}
