import { LabError } from '../../../../shared/errors.ts';
import type { Step } from '../../../core/steps/step.ts';
import type { OvnNodeAddresses } from '../info.ts';
import { certificateAuthorityNode, certificateSteps, createForeignAuthorityError } from '../raft/tls.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { getNodeTlsFiles } from '../client/tls-files.ts';
import type { PacemakerSettings } from './settings.ts';

/**
 * The symbolic links to a node's own key and certificate. They have the same paths on all nodes, because the Pacemaker
 * resource of the databases has one set of parameters for all.
 */
const symlinkPaths = { key: '/etc/ovn/ovndb-privkey.pem', certificate: '/etc/ovn/ovndb-cert.pem' };

const usesTls = ({ nbProtocol, sbProtocol }: PacemakerSettings) => nbProtocol === 'ssl' || sbProtocol === 'ssl';

/**
 * Returns the TLS options for OVSDB's tools, or none if the lab uses plain TCP. OVN's own tools on a node get them
 * automatically.
 */
export function tlsOptions(node: string, settings: PacemakerSettings): readonly string[] {
  if (!usesTls(settings)) return [];
  const { key, certificate, caCertificate } = getNodeTlsFiles(node);
  return [`--private-key=${key}`, `--certificate=${certificate}`, `--ca-cert=${caCertificate}`];
}

/** Returns the TLS parameters of the Pacemaker resource (`ocf:ovn:ovndb-servers`, OVN 23.03) for one database. */
export const listAgentCertificateParameters = (database: 'nb' | 'sb'): readonly string[] => [
  `ovn_${database}_db_privkey=${symlinkPaths.key}`,
  `ovn_${database}_db_cert=${symlinkPaths.certificate}`,
  `ovn_${database}_db_cacert=/etc/ovn/cacert.pem`,
];

/**
 * Plans the certificates for these nodes, which are issued on node-1. Returns no steps if the lab uses plain TCP.
 * @param createsAuthority whether to create the certificate authority on node-1 first
 */
export function pacemakerTlsSteps(
  settings: PacemakerSettings,
  labNodes: readonly OvnNodeAddresses[],
  createsAuthority: boolean,
): readonly Step[] {
  if (!usesTls(settings) || labNodes.length === 0) return [];
  const stepIdSuffix = labNodes.length === 1 ? `:${labNodes[0]?.node}` : '';
  const symlinkCommand = (node: string, target: string, name: string) => ({
    node,
    words: ['ln', '-sfn', target, name],
  });
  return [
    ...certificateSteps(labNodes, createsAuthority),
    commandsStep(
      `certificate-names${stepIdSuffix}`,
      'Link the certificates with the same names on every node',
      labNodes.map(({ node }) => {
        const { key, certificate } = getNodeTlsFiles(node);
        return [
          symlinkCommand(node, key, symlinkPaths.key),
          symlinkCommand(node, certificate, symlinkPaths.certificate),
        ];
      }),
      { timeout: 30_000 },
    ),
  ];
}

/**
 * Checks that a node that is about to be removed does not hold the lab's certificate authority.
 * @throws LabError 'input/invalid' if it does
 */
export function assertNotCertificateAuthority(settings: PacemakerSettings, node: string): void {
  if (!usesTls(settings) || node !== certificateAuthorityNode) return;
  throw new LabError('input/invalid', `${node} has the certificate authority of this lab.`, {
    field: 'node',
    fix: 'Remove another node.',
  });
}

/**
 * Checks that a new node can get a certificate if it needs one. Only a deploy with TLS creates an authority.
 * @throws LabError 'input/invalid' if it cannot
 */
export function assertCanIssueCertificate(
  deployed: PacemakerSettings,
  observed: PacemakerSettings,
  node: string,
): void {
  if (usesTls(observed) && !usesTls(deployed))
    throw createForeignAuthorityError(node, `${observed.nbProtocol === 'ssl' ? 'nb' : 'sb'}_master_protocol=ssl`);
}
