import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { OpenAtticError } from './refusal.ts';

/** The software's version. It must be the same on all hosts. */
export const readOpenAtticVersion = (): string => readFileSync('/usr/share/openattic/version', 'utf8').trim();

const namesHint = 'Set a full name in /etc/hosts, e.g. "172.28.31.11 openattic01.yourdomain.com openattic01" (step 1).';

/**
 * Returns this host's fully qualified name, under which it owns its objects.
 * @throws OpenAtticError if the name is unknown or invalid
 */
export function readFullHostName(): string {
  let name: string;
  try {
    name = execFileSync('hostname', ['--fqdn'], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim();
  } catch {
    throw new OpenAtticError(400, 'This host does not know its own full name: `hostname --fqdn` fails.', namesHint);
  }
  return validateHostName(name);
}

/**
 * Validates a host name as openATTIC does: it needs a domain, and its short form must have fewer than 16 characters and
 * not only digits.
 * @throws OpenAtticError if the name breaks one of these rules
 */
export function validateHostName(name: string): string {
  const [shortName = '', domain] = name.split('.');
  if (domain === undefined) throw new OpenAtticError(400, `The host name "${name}" has no domain.`, namesHint);
  if (/^\d+$/.test(shortName) || shortName.length > 15)
    throw new OpenAtticError(400, `"${shortName}" must have fewer than 16 characters, and not only digits.`, namesHint);
  return name;
}

/** Returns the address at which other hosts reach this one. @throws OpenAtticError if the host has no network */
export function ownAddress(): string {
  const addresses = Object.values(networkInterfaces()).flatMap((list) => list ?? []);
  const external = addresses.find(({ family, internal }) => family === 'IPv4' && !internal);
  if (external !== undefined) return external.address;
  throw new OpenAtticError(500, 'This host has no network.');
}
