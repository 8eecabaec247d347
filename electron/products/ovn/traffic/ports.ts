import type { Message } from '../../../../shared/model/capture.ts';
import type { KnownPort } from '../../../recipes/known-port.ts';
import { unwrapGeneve } from './geneve.ts';
import { JsonRpcReader, wordOf, type Request } from './json-rpc.ts';
import { raftMessage } from './raft-messages.ts';

/** A message between a database and its client (RFC 7047). A transaction is shown with its operations. */
function clientMessage({ method, params }: Request): Message {
  const operations = method === 'transact' ? params.map((one) => wordOf((one as { op?: unknown } | null)?.op)) : [];
  const text = [...new Set(operations)].filter((word) => word !== '').slice(0, 8);
  return { name: wordOf(method), text: text.join(', '), kind: 'other' };
}

const tcp = (port: number, name: string, describe: (request: Request) => Message): KnownPort => ({
  transport: 'TCP',
  port,
  name,
  messages: () => new JsonRpcReader(describe),
});

/** The ports of the databases for their clients and backups, and that of the tunnels. */
export const ovnPorts = (nb = 6641, sb = 6642): readonly KnownPort[] => [
  tcp(nb, 'OVN NB', clientMessage),
  tcp(sb, 'OVN SB', clientMessage),
  { transport: 'UDP', port: 6081, name: 'Geneve', unwrap: unwrapGeneve },
];

/** The same if the databases are clusters. */
export const ovnRaftPorts: readonly KnownPort[] = [
  tcp(6643, 'NB Raft', raftMessage),
  tcp(6644, 'SB Raft', raftMessage),
  ...ovnPorts(),
];
