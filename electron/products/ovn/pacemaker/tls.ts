import { LabError } from '../../../../shared/errors.ts';
import type { Step } from '../../../core/steps/step.ts';
import type { OvnPlace } from '../info.ts';
import { authority, certificateSteps } from '../raft/tls.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import type { Tls } from '../client/test-client.ts';
import type { PacemakerSettings } from './settings.ts';

/**
 * Links to each node's own certificate. They have the same names on all nodes, because the resource has one set of
 * parameters.
 */
const shared = { key: '/etc/ovn/ovndb-privkey.pem', certificate: '/etc/ovn/ovndb-cert.pem' };

const usesTls = ({ nbProtocol, sbProtocol }: PacemakerSettings) => nbProtocol === 'ssl' || sbProtocol === 'ssl';

/** The certificate that a node's programs use. */
export const certificateOf = (node: string): Tls => ({
  certificate: `/etc/ovn/${node}-cert.pem`,
  key: `/etc/ovn/${node}-privkey.pem`,
  authority: '/etc/ovn/cacert.pem',
});

/** TLS options for OVSDB's tools. The tools of OVN on a node get them automatically. Empty with tcp. */
export function tlsOptions(node: string, settings: PacemakerSettings): readonly string[] {
  if (!usesTls(settings)) return [];
  const { key, certificate, authority: ca } = certificateOf(node);
  return [`--private-key=${key}`, `--certificate=${certificate}`, `--ca-cert=${ca}`];
}

/** Parameters of `ocf:ovn:ovndb-servers` (OVN 23.03) for a server with TLS. */
export const agentCertificates = (database: 'nb' | 'sb'): readonly string[] => [
  `ovn_${database}_db_privkey=${shared.key}`,
  `ovn_${database}_db_cert=${shared.certificate}`,
  `ovn_${database}_db_cacert=/etc/ovn/cacert.pem`,
];

/**
 * Certificates for these nodes, issued on node-1. Empty with tcp.
 * @param withAuthority whether to create the certificate authority on node-1 first
 */
export function tlsSteps(
  settings: PacemakerSettings,
  places: readonly OvnPlace[],
  withAuthority: boolean,
): readonly Step[] {
  if (!usesTls(settings) || places.length === 0) return [];
  const suffix = places.length === 1 ? `:${places[0]?.node}` : '';
  const link = (node: string, target: string, name: string) => ({ node, words: ['ln', '-sfn', target, name] });
  return [
    ...certificateSteps(places, withAuthority),
    commandsStep(
      `certificate-names${suffix}`,
      'Link the certificates with the same names on every node',
      places.map(({ node }) => {
        const { key, certificate } = certificateOf(node);
        return [link(node, key, shared.key), link(node, certificate, shared.certificate)];
      }),
      { timeout: 30_000 },
    ),
  ];
}

/** @throws LabError 'input/invalid' if this node issues the certificates, so that it cannot be removed */
export function refuseAuthority(settings: PacemakerSettings, node: string): void {
  if (!usesTls(settings) || node !== authority) return;
  throw new LabError('input/invalid', `${node} has the certificate authority of this lab.`, {
    field: 'node',
    fix: 'Remove another node.',
  });
}
