import type { ConnectionTemplate } from '../../../shared/model/recipe.ts';
import type { TlsFiles } from './client/tls-files.ts';

const titles = { nb: 'OVN Northbound', sb: 'OVN Southbound' } as const;

/**
 * Describes how to connect to a lab's database with `ovn-nbctl` or `ovn-sbctl` from the user's computer. The commands
 * are templates, in which `$lab`, `$node` and `$port` are filled in later.
 * @param tls the paths of a client's key and certificates on the node; null for plain TCP
 */
export function ovnConnection(
  database: 'nb' | 'sb',
  port: ConnectionTemplate['port'],
  tls: TlsFiles | null,
): ConnectionTemplate {
  const clientCommand = `ovn-${database}ctl --db`;
  const commands =
    tls === null
      ? [`${clientCommand} tcp:127.0.0.1:$port show`]
      : [
          `quorate cp $lab $node:${tls.key} $lab-key.pem`,
          `quorate cp $lab $node:${tls.certificate} $lab-cert.pem`,
          `quorate cp $lab $node:${tls.caCertificate} $lab-ca.pem`,
          `${clientCommand} ssl:127.0.0.1:$port -p $lab-key.pem -c $lab-cert.pem -C $lab-ca.pem show`,
        ];
  return { title: titles[database], port, commands, database };
}

/**
 * Returns a plain TCP and a TLS connection to a database. The protocol of its servers decides which of them applies.
 * @param protocolSetting the key of the lab setting, with the value `tcp` or `ssl`, that decides while that is unknown
 */
export const listConnectionsByProtocol = (
  database: 'nb' | 'sb',
  port: ConnectionTemplate['port'],
  protocolSetting: string,
  tls: TlsFiles,
): readonly ConnectionTemplate[] =>
  (['tcp', 'ssl'] as const).map((protocol) => ({
    ...ovnConnection(database, port, protocol === 'ssl' ? tls : null),
    protocol,
    where: { setting: protocolSetting, is: protocol },
  }));
