import { mentionsWord } from '../../text/mentions.ts';
import { formatList } from '../../text/sentences.ts';
import { listForeignReplicas } from '../../verdict/foreign.ts';
import { getTally } from '../../verdict/quorum.ts';
import type { DatabaseView } from '../database.ts';
import type { LabView } from '../lab.ts';
import type { MemberView } from '../member-view.ts';
import { pendingMemberRole } from '../members.ts';
import { hasElections } from '../replication.ts';
import { findDuplicates, type Inconsistency } from './inconsistency.ts';

/** Checks the ids that the servers of a database report about themselves: their own, and that of their cluster. */
export function checkServerIds(database: DatabaseView): readonly Inconsistency[] {
  const { id, short, replicas } = database;
  const ownReplicas = replicas.filter(({ answers, foreign }) => answers && foreign !== true);
  const clones = findDuplicates(ownReplicas, ({ serverId }) => serverId).map(([serverId, group]): Inconsistency => ({
    warning: {
      code: 'member/duplicate',
      message: `${short} has the same id, ${serverId}, on ${formatList(group.map(({ node }) => node))}.`,
      fix: "That happens when one node gets a copy of another's files. Replace the node that has the copy.",
      database: id,
    },
    names: [serverId],
  }));
  return [...clones, ...findOtherClusterIds(database)];
}

/** Finds the servers whose cluster id is not that of the majority or, without elections, that of the only primary. */
function findOtherClusterIds(database: DatabaseView): readonly Inconsistency[] {
  const { leader } = getTally(database);
  const ownId = database.replicas.find(({ node }) => node === leader)?.clusterId ?? null;
  const candidates = hasElections(database)
    ? listForeignReplicas(database)
    : database.replicas.filter(({ kind, clusterId }) => kind === 'standby' && ownId !== null && clusterId !== ownId);
  return candidates.flatMap(({ node, answers, clusterId }): readonly Inconsistency[] => {
    if (!answers || clusterId === null) return [];
    const comparison = ownId === null || ownId === clusterId ? '' : `, and that of ${leader} is ${ownId}`;
    const message = `${database.short} on ${node} is in another cluster. Its cluster id is ${clusterId}${comparison}.`;
    return [
      {
        warning: { code: 'replica/foreign', message, node, database: database.id },
        names: [clusterId],
        explainedBy: [node],
      },
    ];
  });
}

/** Checks the product's list of members: each is a node of the lab, and has a name and an address of its own. */
export function checkMembers({ members: allMembers, nodes }: LabView): readonly Inconsistency[] {
  const members = allMembers.filter(
    ({ answers, joining, role }) => answers && joining !== true && role !== pendingMemberRole,
  );
  const isNode = (member: MemberView) =>
    nodes.some(
      ({ name, addresses }) =>
        name === (member.node ?? member.name) || addresses.some(({ address }) => mentionsWord(member.address, address)),
    );
  const format = ({ name, address }: MemberView) => (address === '' ? name : `${name} at ${address}`);
  const unknownMembers = members
    .filter((member) => !isNode(member))
    .map((member): Inconsistency => ({
      warning: {
        code: 'member/unknown',
        message: `The cluster lists a member that is no node of this lab: ${format(member)}.`,
        fix: "If that member is gone or will never start, remove it with the product's own command.",
        // If it has a vote, the check of the database's servers reports that.
        informational: true,
      },
      names: [member.name, member.address],
    }));
  const duplicates = [
    ...findDuplicates(members, ({ name }) => name).map(([key, group]) => ['name', key, group] as const),
    // Some products print a word in place of an address that they do not know.
    ...findDuplicates(members, ({ address }) => (/\d/.test(address) ? address : null)).map(
      ([key, group]) => ['address', key, group] as const,
    ),
  ].map(([property, key, group]): Inconsistency => ({
    warning: {
      code: 'member/duplicate',
      message: `The cluster lists ${group.length} members with the same ${property}: ${formatList(group.map(format))}.`,
      fix: "If one of them is an earlier member, remove it with the product's own command.",
    },
    names: [key],
  }));
  return [...unknownMembers, ...duplicates];
}
