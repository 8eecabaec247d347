import { nodeCommand } from '../../../core/recipes/commands.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';
import { remoteKeys } from '../client/remote-settings.ts';
import { ovnServices } from '../services.ts';
import {
  formatClientAddress,
  getRunScript,
  raftDatabases,
  type OvsdbTransport,
  type RaftOvnDatabase,
  type RaftServerNode,
} from './commands.ts';

/** A change of the servers that a node's clients know. */
export interface ServerChange {
  /** The nodes with servers after the change. */
  readonly servers: readonly RaftServerNode[];
  /** Those of them that a list may not have yet. */
  readonly added?: readonly RaftServerNode[];
  readonly removed?: readonly RaftServerNode[];
  readonly transport: OvsdbTransport;
  /** Set if the servers have formed a new cluster, so that a client must not insist on the old id. */
  readonly isNewCluster?: true;
}

/**
 * Builds the command that edits a node's lists of remotes: those in its Open vSwitch, and any that the user has put
 * into the run script of northd. A new server is appended to each list that names another server, in the same form,
 * so a list of relays stays as it is. The entries on a removed node are deleted, whatever their port.
 */
export function buildEditRemotesCommand(node: string, change: ServerChange): NodeCommand {
  const script = `edit() {
  old=$(ovs-vsctl --if-exists get open_vswitch . external_ids:$1)
  new=$(echo "$old" | sed -E "$2; $3")
  [ "$new" = "$old" ] || ovs-vsctl set open_vswitch . "external_ids:$1=$new"
  sed -i -E "$2" ${getRunScript(ovnServices.northd)}
}
${raftDatabases.map((database) => `edit ${remoteKeys[database.id]} '${listRemoteEdits(database, change).join("' '")}'`).join('\n')}`;
  return nodeCommand(node, 'sh', '-ec', script);
}

/**
 * Returns two programs of `sed -E`: one for any text with lists, and one for a list that is known to be this
 * database's.
 */
export function listRemoteEdits(database: RaftOvnDatabase, change: ServerChange): readonly [string, string] {
  const { servers, added = [], removed = [], transport, isNewCluster } = change;
  const byAddress = (server: RaftServerNode) => formatClientAddress(database, server, transport);
  const byName = (server: RaftServerNode) => byAddress(server).replace(/:.*:/, `:${server.node}:`);
  const forms = [byAddress, byName];
  const additions = added.flatMap((server) => {
    const others = servers.filter((other) => other !== server);
    return (others.length === 0 ? [] : forms).map(
      (form) =>
        `/(${byAddress(server)}|${byName(server)})\\b/!s/(${others.map(form).join('|')})\\b(, *(tcp|ssl):[-.:[:alnum:]]+)*/&,${form(server)}/`,
    );
  });
  const allServers = servers.map(byAddress).join(',');
  const hosts = removed.flatMap(({ node, addressByRole }) => [node, addressByRole.mgmt]).join('|');
  const removedEntry = `(tcp|ssl):(${hosts}):[0-9]+`;
  // A list must not become empty, so its last entry is replaced by all servers.
  const removals = [
    `s/, *${removedEntry}//g`,
    `s/${removedEntry}, *((tcp|ssl):)/\\3/g`,
    `s/(${removed.flatMap((server) => forms.map((form) => form(server))).join('|')})\\b/${allServers}/`,
  ];
  return [
    [
      ...(isNewCluster ? ['s/, *cid:[-0-9a-f]+|cid:[-0-9a-f]+, *//g'] : []),
      ...additions,
      ...(removed.length === 0 ? [] : removals),
    ].join('; '),
    removed.length === 0 ? '' : `s/${removedEntry}/${allServers}/`,
  ];
}
