import { LabError } from '../../../../../shared/errors.ts';

/** A member of the Corosync partition that a node is in. */
export interface CorosyncMember {
  readonly id: string;
  readonly votes: number;
  readonly name: string;
  /** Whether this is the reporting node itself. */
  readonly local: boolean;
}

/** Membership and votes, as seen by Corosync on one node. */
export interface QuorumtoolStatus {
  /** The id of the reporting node. */
  readonly nodeId: string;
  /** The id of the membership, e.g. `1.9`: the id of the node that represents it, and a hexadecimal sequence number. */
  readonly ringId: string;
  readonly isQuorate: boolean;
  readonly expectedVotes: number;
  readonly totalVotes: number;
  /** The number of votes needed for a quorum. */
  readonly quorumVotes: number;
  /** The flags as printed, e.g. `2Node`, `Quorate`, `WaitForAll`. */
  readonly flags: readonly string[];
  /** Whether the tool prints `Activity blocked`, as it does without a quorum. */
  readonly isActivityBlocked: boolean;
  readonly members: readonly CorosyncMember[];
}

/**
 * Parses the output of `corosync-quorumtool -s` of Corosync 3.1 (tools/corosync-quorumtool.c): lines `Key: value`, then
 * a table. The tool's exit code only says whether there is a quorum, so a failure is recognised by missing fields.
 * @throws LabError 'source/unreadable'
 */
export function parseQuorumtool(text: string): QuorumtoolStatus {
  const readField = (key: string): string => {
    const value = new RegExp(`^${key}:[ \\t]*(.*?)[ \\t]*$`, 'm').exec(text)?.[1];
    if (value === undefined) throw createUnreadableError('corosync-quorumtool', text);
    return value;
  };
  return {
    nodeId: readField('Node ID'),
    ringId: readField('Ring ID'),
    isQuorate: readField('Quorate') === 'Yes',
    expectedVotes: Number(readField('Expected votes')),
    totalVotes: Number(readField('Total votes')),
    quorumVotes: parseInt(readField('Quorum'), 10),
    flags: readField('Flags').split(/\s+/).filter(Boolean),
    isActivityBlocked: /^Quorum:.*Activity blocked/m.test(text),
    // A row of the table has the node id, the votes and the name, e.g. `  1  1 node-1 (local)`.
    members: [...text.matchAll(/^ +([0-9]+) +([0-9]+) +(\S+)( \(local\))?$/gm)].map(
      ([, id = '', votes, name = '', localMarker]) => ({
        id,
        votes: Number(votes),
        name,
        local: localMarker !== undefined,
      }),
    ),
  };
}

/** A Corosync link between the nodes (a ring in older versions), as seen by one node. */
export interface CorosyncLink {
  readonly id: string;
  /** The node's own address on this link. */
  readonly address: string;
  /** The state of each node on this link: `localhost`, `connected` or `disconnected`. */
  readonly nodes: readonly { readonly id: string; readonly state: string }[];
}

export interface CfgtoolStatus {
  /** The transport, e.g. `knet`. */
  readonly transport: string;
  readonly links: readonly CorosyncLink[];
}

/**
 * Parses the output of `corosync-cfgtool -s` of Corosync 3.1: a paragraph for each link, which lists all configured
 * nodes, connected or not.
 * @throws LabError 'source/unreadable'
 */
export function parseCfgtool(text: string): CfgtoolStatus {
  const transport = /^Local node ID [0-9]+, transport (\S+)$/m.exec(text)?.[1];
  if (transport === undefined) throw createUnreadableError('corosync-cfgtool', text);
  const [, ...paragraphs] = text.split(/^LINK ID /m);
  return {
    transport,
    links: paragraphs.map((paragraph) => ({
      id: /^[0-9]+/.exec(paragraph)?.[0] ?? '',
      address: /^\s*addr\s*=\s*(\S+)$/m.exec(paragraph)?.[1] ?? '',
      nodes: [...paragraph.matchAll(/^\s*nodeid:\s*([0-9]+):\s*(\S+)$/gm)].map(([, id = '', state = '']) => ({
        id,
        state,
      })),
    })),
  };
}

/** A node in Corosync's configuration. */
export interface ConfiguredNode {
  readonly id: string;
  readonly name: string;
}

/**
 * Parses the nodes in `corosync.conf`(5): the sections `node { … }` of its `nodelist`, each with `nodeid` and `name`,
 * as pcs writes them.
 */
export function parseCorosyncNodes(text: string): readonly ConfiguredNode[] {
  return [...text.matchAll(/^\s*node \{([^}]*)\}/gm)].flatMap(([, section = '']) => {
    const readField = (key: string) => new RegExp(`^\\s*${key}:\\s*(\\S+)\\s*$`, 'm').exec(section)?.[1];
    const [id, name] = [readField('nodeid'), readField('name')];
    return id === undefined || name === undefined ? [] : [{ id, name }];
  });
}

function createUnreadableError(tool: string, text: string): LabError {
  return new LabError('source/unreadable', `${tool} cannot be read: ${text.trim().slice(0, 200)}`);
}
