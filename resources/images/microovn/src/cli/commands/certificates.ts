import { readFile } from 'node:fs/promises';
import { CERTIFICATE_NAMES, type CertificateAuthority } from '../../api.ts';
import { exactArgs, oneArgOf, type MicroOvnCommand, type MicroOvnInvocation } from '../command.ts';
import { CommandError, DaemonError, prefixCommandError } from '../command-error.ts';
import {
  formatCaResult,
  formatCertificatesJson,
  formatCertificatesText,
  formatReissueResult,
} from './certificate-text.ts';

/** The timeout for reissuing the certificates of all members. */
const CA_TIMEOUT_SECONDS = 120;

/** The command `microovn certificates`, which lists and renews the TLS certificates that OVN uses. */
export const certificatesCommand: MicroOvnCommand = {
  name: 'certificates',
  summary: 'Show and renew the certificates OVN uses',
  subcommands: [
    {
      name: 'list',
      summary: 'List the certificates of this member',
      argumentRule: exactArgs(0),
      flags: [
        { name: 'format', shorthand: 'f', kind: 'text', usage: 'Output `FORMAT`: text or json', defaultValue: 'text' },
      ],
      run: listCertificates,
    },
    {
      name: 'regenerate-ca',
      summary: 'Generate a new CA and reissue all certificates in the cluster',
      argumentRule: exactArgs(0),
      run: async ({ daemon, print }) => {
        print(formatCaResult(await daemon.call('PUT /1.0/ca', { body: null, timeoutSeconds: CA_TIMEOUT_SECONDS })));
      },
    },
    {
      name: 'reissue',
      argumentNames: 'CERTIFICATE',
      summary: `Reissue a certificate of this member: ${CERTIFICATE_NAMES.join(', ')} or all`,
      argumentRule: oneArgOf([...CERTIFICATE_NAMES, 'all']),
      run: reissueCertificate,
    },
    {
      name: 'set-ca',
      summary: 'Use your own CA and reissue all certificates in the cluster',
      argumentRule: exactArgs(0),
      flags: [
        { name: 'cert', kind: 'text', usage: 'Certificate of the CA, PEM `FILE`' },
        { name: 'combined', kind: 'bool', usage: 'Read certificate and private key from stdin' },
        { name: 'key', kind: 'text', usage: 'Private key of the CA, PEM `FILE`' },
      ],
      run: async (invocation) => {
        const body = await readAuthorityFromFlags(invocation);
        invocation.print(
          formatCaResult(await invocation.daemon.call('PUT /1.0/ca', { body, timeoutSeconds: CA_TIMEOUT_SECONDS })),
        );
      },
    },
  ],
};

async function listCertificates({ daemon, flags, print }: MicroOvnInvocation): Promise<void> {
  const format = flags.text('format');
  if (format !== 'text' && format !== 'json') throw new CommandError(`unknown output format specified: ${format}`);
  const memberCertificates = await daemon.call('GET /1.0/certificates');
  print(format === 'json' ? formatCertificatesJson(memberCertificates) : formatCertificatesText(memberCertificates));
}

async function reissueCertificate({ daemon, args, print }: MicroOvnInvocation): Promise<void> {
  const name = CERTIFICATE_NAMES.find((candidate) => candidate === args[0]) ?? 'all';
  try {
    print(formatReissueResult(await daemon.call('PUT /1.0/certificates/:name', { params: { name } })));
  } catch (thrown) {
    const wasRefused = thrown instanceof DaemonError && thrown.status === 400;
    throw prefixCommandError(
      thrown,
      wasRefused ? 'command failed: failed to reissue certificate: ' : 'command failed: ',
    );
  }
}

/**
 * Reads the user's CA (certificate authority) for `set-ca`, in one of two forms: from stdin with `--combined`, or from
 * the files of `--cert` and `--key`.
 */
async function readAuthorityFromFlags({ flags, readAllStdin }: MicroOvnInvocation): Promise<CertificateAuthority> {
  const [certificateFile, keyFile] = [flags.text('cert'), flags.text('key')];
  const hasFileFlag = certificateFile !== '' || keyFile !== '';
  const usesBothOrNeither = flags.bool('combined') === hasFileFlag;
  if (usesBothOrNeither) {
    throw new CommandError('you must use --combined xor (--key and --cert)');
  }
  if (flags.bool('combined')) return splitPem(await readAllStdin());
  if (certificateFile === '' || keyFile === '')
    throw new CommandError('you must use either both or none of --key and --cert');
  return readAuthority(certificateFile, keyFile);
}

/**
 * Reads a CA from two files.
 * @throws CommandError `failed to read certificate file: open F: no such file or directory`, or the like for the key
 */
export async function readAuthority(certificateFile: string, keyFile: string): Promise<CertificateAuthority> {
  return {
    certificate: await readText(certificateFile, 'certificate'),
    key: await readText(keyFile, 'private key'),
  };
}

async function readText(file: string, contentName: string): Promise<string> {
  try {
    return await readFile(file, 'utf8');
  } catch (thrown) {
    const code = thrown instanceof Error && 'code' in thrown ? String(thrown.code) : '';
    const reasonsByErrorCode = new Map([
      ['ENOENT', 'no such file or directory'],
      ['EACCES', 'permission denied'],
      ['EISDIR', 'is a directory'],
    ]);
    throw new CommandError(
      `failed to read ${contentName} file: open ${file}: ${reasonsByErrorCode.get(code) ?? code}`,
      {
        cause: thrown,
      },
    );
  }
}

/**
 * Separates the certificates and the private key in a PEM text, in which they can have any order.
 * @throws CommandError if either is missing
 */
function splitPem(text: string): CertificateAuthority {
  const blocks = text.match(/-----BEGIN ([A-Z ]+)-----[\s\S]+?-----END \1-----/g) ?? [];
  const certificates = blocks.filter((block) => block.startsWith('-----BEGIN CERTIFICATE-----'));
  const key = blocks.find((block) => /^-----BEGIN ([A-Z]+ )?PRIVATE KEY-----/.test(block));
  if (certificates.length === 0 || key === undefined) {
    const problem = certificates.length === 0 ? 'no certificates found' : 'no private key found';
    throw new CommandError(`failed to parse certificates and keys from stdin: ${problem}`);
  }
  return { certificate: `${certificates.join('\n')}\n`, key: `${key}\n` };
}
