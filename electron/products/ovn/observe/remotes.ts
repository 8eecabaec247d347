import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import { remoteKeys, setRemotesLine } from '../client/probe.ts';

/** How the clients on a node find a clustered database. */
export interface NodeRemotes {
  readonly node: string;
  readonly id: keyof typeof remoteKeys;
  /** The nodes that its setting leads to. Null if that cannot be told. */
  readonly reaches: readonly string[] | null;
  /** The setting with all servers. */
  readonly right: string;
}

/**
 * A warning if a loss that the database survives would cut these clients off. `ovn-nbctl` needs the leader, which any
 * server can become. ovn-controller takes any server, and has a warning of its own if it knows none.
 */
export function fewRemotes(
  lab: string,
  database: DatabaseView,
  { node, id, reaches, right }: NodeRemotes,
): Warning | null {
  if (reaches === null) return null;
  const { members } = quorumOf(database);
  const known = members.filter((one) => reaches.includes(one));
  const lacking = members.filter((one) => !known.includes(one));
  if (id === 'nb' ? lacking.length === 0 : known.length === 0 || known.length >= lacking.length) return null;
  const effect =
    id === 'nb'
      ? `Its clients cannot write while ${listed(lacking, 'or')} leads.`
      : `Without ${listed(known)}, its flows would no longer follow changes of the network.`;
  return {
    code: 'client/few-addresses',
    message: `${remoteKeys[id]} on ${node} lacks the address of ${database.short} on ${listed(lacking)}. ${effect}`,
    ...advise(lab, 'Name all servers', { do: 'type', node, command: setRemotesLine(id, right) }),
    node,
    database: id,
  };
}
