import type { MemberCertificates, ExpectedSchema, MemberServices, OvnDatabase } from '../../api.ts';
import type { MicroOvnCommand, MicroOvnInvocation } from '../command.ts';
import { CommandError, prefixCommandError } from '../command-error.ts';
import { stripPort } from '../host-address.ts';
import { certificateTitles } from './certificate-text.ts';

const DATABASE_TITLES = { nb: 'OVN Northbound', sb: 'OVN Southbound' } as const;

/**
 * The command `microovn status`, which shows the members, their services, the schema versions of the OVN databases and
 * any expired certificates.
 */
export const microOvnStatusCommand: MicroOvnCommand = {
  name: 'status',
  summary: 'Show members, their services and the OVN databases',
  run: async ({ daemon, print, now }) => {
    let members: readonly MemberServices[];
    try {
      members = await daemon.call('GET /1.0/services');
    } catch (thrown) {
      throw prefixCommandError(thrown, 'failed listing services: ');
    }
    print(`MicroOVN deployment summary:\n${formatMembers(members)}OVN Database summary:\n`);
    // The requests run in parallel, and their texts are printed in this order.
    const summaries = [
      describeDatabase(daemon, 'nb'),
      describeDatabase(daemon, 'sb'),
      describeExpiredCertificates(daemon, now().getTime()),
    ];
    for (const summary of summaries) print(await summary);
  },
};

/**
 * Compares the active schema version of a database with the version that each member's software expects. If a request
 * fails, its error is printed above the summary.
 */
async function describeDatabase(daemon: MicroOvnInvocation['daemon'], database: OvnDatabase): Promise<string> {
  let errorLine = '';
  const recordError = (thrown: unknown) => {
    if (!(thrown instanceof CommandError)) throw thrown;
    errorLine = `Error creating ${DATABASE_TITLES[database]} Database summary: ${thrown.message}\n`;
  };
  const params = { database };
  const [active, expected] = await Promise.all([
    daemon.call('GET /1.0/ovsdb/schema/:database/active', { params }).catch(recordError),
    daemon.call('GET /1.0/ovsdb/schema/:database/expected/all', { params }).catch(recordError),
  ]);
  return errorLine + formatSchemaVersions(DATABASE_TITLES[database], active?.version ?? '', expected ?? []);
}

async function describeExpiredCertificates(daemon: MicroOvnInvocation['daemon'], nowMs: number): Promise<string> {
  try {
    return formatExpiredCertificates(await daemon.call('GET /1.0/certificates'), nowMs);
  } catch (thrown) {
    if (!(thrown instanceof CommandError)) throw thrown;
    return `Error checking certificates: ${thrown.message}\n`;
  }
}

/** Formats the members, two lines each, sorted by name. */
function formatMembers(members: readonly MemberServices[]): string {
  return [...members]
    .sort((left, right) => (left.name < right.name ? -1 : 1))
    .map(({ name, address, services }) => {
      return `- ${name} (${stripPort(address)})\n  Services: ${[...services].sort().join(', ')}\n`;
    })
    .join('');
}

/** Formats one line if every member expects the active schema version, and otherwise a warning with all versions. */
function formatSchemaVersions(title: string, active: string, expected: readonly ExpectedSchema[]): string {
  const didRequestsSucceed = active !== '' && expected.length > 0;
  if (didRequestsSucceed && expected.every(({ version }) => version === active)) {
    return `${title}: OK (${active})\n`;
  }
  const report = expected.map(({ member, version, problem }) => {
    if (problem === 'missing-api') return `\t${member}: Missing API. MicroOVN needs upgrade\n`;
    return `\t${member}: ${version ?? 'Error. Failed to contact member'}\n`;
  });
  return (
    `${title}: Upgrade or attention required!\n` +
    `Currently active schema: ${active}\n` +
    `Cluster report (expected schema versions):\n${report.join('')}\n`
  );
}

/** Formats a line for each of this member's certificates that has expired. */
function formatExpiredCertificates(certificates: MemberCertificates, nowMs: number): string {
  const expirations = [
    { title: 'OVN CA', expires: certificates.ca.expires },
    ...certificateTitles.map(({ name, title }) => ({ title, expires: certificates.services[name]?.expires ?? null })),
  ];
  return expirations
    .filter(({ expires }) => expires !== null && expires < nowMs)
    .map(({ title }) => `${title} certificate has expired\n`)
    .join('');
}
