import { createCertificateAuthority, expiresWithinDays } from './pki.ts';
import type { NodeMember } from './node-member.ts';
import { replaceAuthority } from './operations.ts';
import { describeThrownValue } from './refusal.ts';
import { getClusterAuthority, configKey } from './cluster-contents.ts';
import { writeDaemonLog } from './log.ts';

const RENEW_BEFORE_EXPIRY_DAYS = 10;

/**
 * Renews the certificate authority (CA) and this member's certificates, each only if it expires within 10 days. It
 * works in the background, and logs failures.
 */
export function renewCertificates(member: NodeMember): void {
  renewAuthority(member)
    .then(() => member.renewCertificates(RENEW_BEFORE_EXPIRY_DAYS))
    .catch((error: unknown) => writeDaemonLog(`renewal: ${describeThrownValue(error)}`));
}

/** Renews certificates every night between 02:00 and 02:30 local time, like MicroOVN. */
export function renewCertificatesDaily(member: NodeMember): void {
  const schedule = () => {
    setTimeout(
      () => {
        renewCertificates(member);
        schedule();
      },
      getMsUntilRenewal(new Date(), Math.random()),
    ).unref();
  };
  schedule();
}

/**
 * Milliseconds until the next renewal.
 * @param randomFraction random number from 0 to 1 that chooses the time between 02:00 and 02:30
 */
export function getMsUntilRenewal(now: Date, randomFraction: number): number {
  const nextRenewal = new Date(now);
  nextRenewal.setHours(2, 0, Math.floor(randomFraction * 1800), 0);
  if (nextRenewal.getTime() <= now.getTime()) nextRenewal.setDate(nextRenewal.getDate() + 1);
  return nextRenewal.getTime() - now.getTime();
}

/**
 * Renews the CA if this member leads the database, and the CA was generated (not supplied by the user) and expires
 * soon. The members notice the new CA in the database, and reissue their certificates.
 */
async function renewAuthority(member: NodeMember): Promise<void> {
  const databaseContents = await member.database.waitForContents();
  const isGeneratedCa = databaseContents.config.get(configKey.caAutoRenew) === 'yes';
  if (
    !member.database.isLeader ||
    !isGeneratedCa ||
    !expiresWithinDays(getClusterAuthority(databaseContents).certificate, RENEW_BEFORE_EXPIRY_DAYS)
  )
    return;
  await member.database.transactOnContents(() => replaceAuthority(createCertificateAuthority(), /* autoRenew */ true));
}
