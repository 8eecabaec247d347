import { findClientAddress } from '../../../../shared/connections.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { parseEndpoint } from '../observe/routes/endpoints.ts';
import { ovnCentralOptionsFile, type ServerPorts } from './commands.ts';

/**
 * Checks that no database was moved to TLS. The plans replace the options of `ovn-ctl`, which would drop the keys and
 * open an unencrypted port.
 * @throws LabError 'input/invalid' if one was
 */
function assertPlainTcp({ databases }: LabView): void {
  const database = databases.find((one) => findClientAddress(one)?.startsWith('ssl:'));
  if (database === undefined) return;
  throw new LabError(
    'input/invalid',
    `${database.short} uses TLS, but this recipe only sets up servers with plain TCP.`,
    {
      field: 'lab',
      fix: `Change roles by hand, with \`ovn-ctl\` and ${ovnCentralOptionsFile}. To add a node, move the databases back to plain TCP first.`,
    },
  );
}

/**
 * Returns the TCP ports of a node's servers. A new node gets those of the active servers.
 * @throws LabError as {@link assertPlainTcp} does
 */
export function getServerPorts(view: LabView, node: string): ServerPorts {
  assertPlainTcp(view);
  return Object.fromEntries(
    view.databases.map(({ id, ports, replicas }) => {
      const address = replicas.find((replica) => replica.node === node)?.clientAddress;
      return [id, parseEndpoint(address ?? '')?.port ?? ports?.clients];
    }),
  );
}
