import { hostname, userInfo } from 'node:os';
import type { LabSummary } from '../../shared/model/lab.ts';
import type { FoundResources } from './found-resources.ts';
import { labelKeys } from './labels.ts';

/** Returns the name of the user who runs Quorate, e.g. `anna`. Under sudo, this is the user who invoked sudo. */
export function getCurrentUser(env: Readonly<Record<string, string | undefined>> = process.env): string {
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
 * Returns the owner to record on newly deployed labs, e.g. `anna@laptop`. The domain is left out, because it can change
 * with the network.
 */
export const getCurrentOwner = (): string => `${getCurrentUser()}@${hostname().split('.')[0] ?? ''}`;

/**
 * Reads who deployed a lab from the labels of its networks, which are created first and never recreated. Returns an
 * empty object for labs deployed by earlier versions.
 */
export function readLabOwner(
  { networks }: Pick<FoundResources, 'networks'>,
  ownName = getCurrentOwner(),
): Pick<LabSummary, 'owner'> {
  const name = networks.map(({ labels }) => labels[labelKeys.owner]).find(Boolean);
  return name === undefined ? {} : { owner: { name, isYou: name === ownName } };
}
