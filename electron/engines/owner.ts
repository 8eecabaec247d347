import { hostname, userInfo } from 'node:os';
import type { LabSummary } from '../../shared/model/lab.ts';
import type { Found } from './found.ts';
import { label } from './labels.ts';

/** Who uses Quorate, e.g. `anna`. With sudo, that is the person who called it. */
export function currentUser(env: Readonly<Record<string, string | undefined>> = process.env): string {
  const caller = env['SUDO_USER'];
  if (caller !== undefined && caller !== '') return caller;
  try {
    return userInfo().username;
  } catch {
    // In some containers, the user has no name.
    return String(process.getuid?.() ?? 'unknown');
  }
}

/**
 * The owner of labs that are deployed now, e.g. `anna@laptop`. The domain is left out, because it can change with the
 * network.
 */
export const currentOwner = (): string => `${currentUser()}@${hostname().split('.')[0] ?? ''}`;

/** Who deployed a lab. Its networks tell it: they are created first, and once. Empty for labs of earlier versions. */
export function ownerOf({ networks }: Pick<Found, 'networks'>, present = currentOwner()): Pick<LabSummary, 'owner'> {
  const name = networks.map(({ labels }) => labels[label.owner]).find(Boolean);
  return name === undefined ? {} : { owner: { name, isYou: name === present } };
}
