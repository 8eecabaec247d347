import type { CaResult, CertificateName, MemberCertificates, PkiFile, ReissueResult } from '../../api.ts';
import { formatGoTime } from '../go-text.ts';
import { compareNatural } from '../natural-order.ts';

/** The certificates of the services in the order in which they are listed, with the titles of their sections. */
export const certificateTitles: readonly { readonly name: CertificateName; readonly title: string }[] = [
  { name: 'ovnnb', title: 'OVN Northbound Database' },
  { name: 'ovnsb', title: 'OVN Southbound Database' },
  { name: 'ovn-northd', title: 'OVN Northd Service' },
  { name: 'ovn-controller', title: 'OVN Chassis Service' },
  { name: 'client', title: 'Client' },
];

/** Formats the output of `microovn certificates list`: six sections with blank lines between them. */
export function formatCertificatesText({ ca, services }: MemberCertificates): string {
  const sections = certificateTitles.map(({ name, title }) => {
    const service = services[name];
    if (service === null) return `[${title}]\nNot present.\n`;
    return `[${title}]\n${formatFileLine(service.cert)}${formatExpirationLine(service.expires)}${formatFileLine(service.key)}`;
  });
  const caSection = `[OVN CA]\n${formatFileLine(ca.cert)}${formatExpirationLine(ca.expires)}Auto-renew: ${String(ca.autoRenew)}\n`;
  return [caSection, ...sections].join('\n');
}

function formatFileLine({ path, present }: PkiFile): string {
  return `${path} (${present ? 'OK: Present' : 'Error: Missing file'})\n`;
}

function formatExpirationLine(expires: number | null): string {
  return `expiration date: ${formatGoTime(expires)}\n`;
}

/**
 * Formats the output of `certificates list -f json`: one object on one line, without a trailing newline. Dates have the
 * same format as in the text output.
 */
export function formatCertificatesJson({ ca, services }: MemberCertificates): string {
  const entries = certificateTitles.map(({ name }) => {
    const service = services[name];
    const entry = service && {
      cert: service.cert.path,
      key: service.key.path,
      expiration_date: formatGoTime(service.expires),
    };
    return [name, entry] as const;
  });
  return JSON.stringify({
    ca: { cert: ca.cert.path, auto_renew: ca.autoRenew, expiration_date: formatGoTime(ca.expires) },
    ...Object.fromEntries(entries),
  });
}

/** Formats the output of `certificates reissue`. */
export function formatReissueResult({ reissued, failed }: ReissueResult): string {
  const formatNames = (names: readonly string[]) => names.map((name) => `${name}\n`).join('');
  const success = `Local certificates reissued successfully:\n${reissued.length === 0 ? 'None\n' : formatNames(reissued)}`;
  return failed.length === 0 ? success : `${success}\nLocal certificates reissue failed:\n${formatNames(failed)}`;
}

/** Formats the output of `certificates regenerate-ca` and `set-ca`. */
export function formatCaResult({ issued, hosts, errors }: CaResult): string {
  if (!issued) return 'New CA certificate: Not Issued\n';
  const blocks = [...hosts]
    .sort((left, right) => compareNatural(left.host, right.host))
    .map(({ host, services }) => {
      const lines = services.map(({ name, success }) => `${name}: ${success ? 'Success' : 'Failed!'}\n`);
      return `[Host ${host}]\n${lines.join('')}`;
    });
  const text = `New CA certificate: Issued\n\nService certificate re-issued for following services:\n${blocks.join('\n')}`;
  const hasFailures = errors.length > 0 || hosts.some(({ services }) => services.some(({ success }) => !success));
  if (!hasFailures) return text;
  const errorSection = errors.length === 0 ? '' : `\n[Errors]\n${errors.map((error) => `${error}\n`).join('')}`;
  return `${text}${errorSection}\nOn members that failed, run "microovn certificates reissue all" once the problem is fixed.\n`;
}
