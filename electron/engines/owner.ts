import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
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

/** How a user is recognised as the owner of a lab. */
export interface OwnerIdentity {
  readonly name: string;
  /** Returns an id that survives a change of the host name, or null if there is none. */
  readonly findId: () => string | null;
}

/**
 * Derives an owner's id from the user's name and the hardware UUID of a Mac, which it does not reveal.
 * @param registry the output of `ioreg -rd1 -c IOPlatformExpertDevice`, with a line `"IOPlatformUUID" = "…"`
 */
export function deriveOwnerId(user: string, registry: string): string | null {
  const uuid = /"IOPlatformUUID" = "([\dA-F-]{36})"/i.exec(registry)?.[1];
  // Some virtual machines share a UUID of zeros.
  if (uuid === undefined || /^[0-]+$/.test(uuid)) return null;
  return createHash('sha256').update(['quorate owner', user, uuid].join(' ')).digest('hex').slice(0, 32);
}

let currentOwnerId: string | null | undefined;

/**
 * Only macOS has an id, because it takes its host name from the network. Linux's machine id would not do, since
 * containers and cloned machines of different people can share it.
 */
function findCurrentOwnerId(): string | null {
  if (process.platform !== 'darwin') return null;
  if (currentOwnerId === undefined) {
    const options = { encoding: 'utf8', timeout: 5000 } as const;
    const { stdout, status } = spawnSync('/usr/sbin/ioreg', ['-rd1', '-c', 'IOPlatformExpertDevice'], options);
    currentOwnerId = status === 0 ? deriveOwnerId(getCurrentUser(), stdout) : null;
  }
  return currentOwnerId;
}

const getCurrentIdentity = (): OwnerIdentity => ({ name: getCurrentOwner(), findId: findCurrentOwnerId });

type Labels = Readonly<Record<string, string>>;

/** Returns a network's labels with this user as its owner, in place of any earlier one. */
export function withOwnerLabels(labels: Labels, { name, findId } = getCurrentIdentity()): Labels {
  const otherLabels = Object.fromEntries(Object.entries(labels).filter(([key]) => key !== labelKeys.ownerId));
  const id = findId();
  return { ...otherLabels, [labelKeys.owner]: name, ...(id === null ? {} : { [labelKeys.ownerId]: id }) };
}

/**
 * Whether a network's labels name this user as its owner. If both have an id, that decides, since two Macs can get the
 * same host name one after the other.
 */
export function isOwnedByUser(labels: Labels, { name, findId } = getCurrentIdentity()): boolean {
  const labelledId = labels[labelKeys.ownerId];
  const ownId = labelledId === undefined ? null : findId();
  return ownId === null ? labels[labelKeys.owner] === name : ownId === labelledId;
}

/**
 * Reads who deployed a lab from the labels of its networks, which are created first and never recreated. Returns an
 * empty object for labs deployed by earlier versions.
 */
export function readLabOwner(
  { networks }: Pick<FoundResources, 'networks'>,
  user = getCurrentIdentity(),
): Pick<LabSummary, 'owner'> {
  const labels = networks.find((network) => Boolean(network.labels[labelKeys.owner]))?.labels;
  const name = labels?.[labelKeys.owner];
  return labels === undefined || name === undefined ? {} : { owner: { name, isYou: isOwnedByUser(labels, user) } };
}
