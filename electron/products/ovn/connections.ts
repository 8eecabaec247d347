import type { ConnectionTemplate } from '../../../shared/model/recipe.ts';
import type { TlsFiles } from './client/test-client.ts';

const titles = { nb: 'OVN Northbound', sb: 'OVN Southbound' } as const;

/**
 * Describes how to connect to a lab's database with `ovn-nbctl` or `ovn-sbctl` from the user's computer.
 * @param tls the paths of a client's key and certificates on `$node`; null for plain TCP
 */
export function ovnConnection(
  database: 'nb' | 'sb',
  port: ConnectionTemplate['port'],
  tls: TlsFiles | null,
): ConnectionTemplate {
  const client = `ovn-${database}ctl --db`;
  const commands =
    tls === null
      ? [`${client} tcp:127.0.0.1:$port show`]
      : [
          `quorate cp $lab $node:${tls.key} $lab-key.pem`,
          `quorate cp $lab $node:${tls.certificate} $lab-cert.pem`,
          `quorate cp $lab $node:${tls.authority} $lab-ca.pem`,
          `${client} ssl:127.0.0.1:$port -p $lab-key.pem -c $lab-cert.pem -C $lab-ca.pem show`,
        ];
  return { title: titles[database], port, commands };
}

/**
 * Returns a plain TCP and a TLS connection to a database. Each applies only if the lab setting `setting` is `tcp` or
 * `ssl`, respectively.
 */
export const listConnectionsByProtocol = (
  database: 'nb' | 'sb',
  port: ConnectionTemplate['port'],
  setting: string,
  tls: TlsFiles,
): readonly ConnectionTemplate[] => [
  { ...ovnConnection(database, port, null), where: { setting, is: 'tcp' } },
  { ...ovnConnection(database, port, tls), where: { setting, is: 'ssl' } },
];
