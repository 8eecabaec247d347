/**
 * The meaning of each warning, by its code, which has the form `area/reason`. A released code must not change, because
 * users' scripts and walkthroughs refer to it. Each product lists further codes in `RecipeInfo.warnings`.
 */
export type WarningCodes = Readonly<Record<WarningCode, string>>;

export type WarningCode = `${string}/${string}`;

/** The warnings that are not specific to a product. */
export const genericWarnings: WarningCodes = {
  'challenge/running': 'A challenge hides all other warnings, and what the product reports.',
  'change/interrupted':
    'A change was interrupted between two steps that belong together. Finishing the lab completes it.',
  'change/replacing':
    'A replacement did not end. Finishing the new lab deletes the old one, which is still a snapshot.',
  'change/running': 'Another Quorate process is changing the lab, which is not complete yet.',
  'client/refused': 'A server refuses the login or the write of a client on another node.',
  'client/unreachable': 'A server works, but clients on other nodes cannot reach it.',
  'computer/overloaded': 'Nothing reaches Quorate from some nodes, so their state is unknown. They may well work.',
  'computer/slept': 'This computer has woken up within the last minute. The state is current again.',
  'computer/waking': 'This computer has just woken up, and the servers are not back to their earlier state yet.',
  'database/commits-wait': 'Commits wait for synchronous standbys that the lab does not have.',
  'database/disagreement': 'Servers name different leaders.',
  'database/even-voters': 'The number of voters is even, so one of them adds no fault tolerance.',
  'database/no-active': 'No server of a database without votes accepts writes.',
  'database/no-quorum': 'Fewer voters than needed respond.',
  'database/split': 'Several servers of a database without votes accept writes.',
  'disk/fault': 'The disk of a node was made slow, full or failing. Healing the lab ends that.',
  'host/away': 'A host does not respond. Its nodes may still run.',
  'drill/interrupted': 'A drill did not bring its node back. Finishing the lab does.',
  'engine/away': 'The engine does not respond. Its nodes may still run.',
  'engine/restarted': 'The nodes are stopped, and the engine or its computer was restarted. Start the lab.',
  'entity/failed': 'An object of the product, such as a storage pool, is in a state of error.',
  'entity/incomplete': 'An object of the product is still pending on some of its members, or is defined on only some.',
  'entity/unknown-node': 'An object of the product is on a member that is no node of the lab.',
  'experiment/interrupted': 'An experiment did not end its faults, or remove its rows. Finishing the lab does.',
  'experiment/running': 'Another Quorate process is running an experiment in the lab.',
  'interface/down': 'A network interface that connects a node to its lab was set down inside the node.',
  'join/failed': 'A bootstrap or a join that the user has typed has failed, or does not come to an end.',
  'join/second-cluster': 'A node has created a cluster of its own, instead of joining the others.',
  'lab/at-risk':
    'The lab is too small to lose a node, its quorum needs every vote, or no other warning says why it is not green.',
  'lab/starting': 'The lab is starting after a restart of the engine or its computer, and is not healthy yet.',
  'link/cut': 'Links between nodes are cut, for all ports or for one.',
  'link/slow': 'Links between nodes delay or lose packets, or have a limited rate.',
  'log/repeated-error':
    'A node of a healthy lab keeps logging an error that it did not log until the end of its deploy.',
  'member/duplicate': 'Several servers or members have the same id, name or address, or a node is listed twice.',
  'member/lists-differ': 'Servers of one cluster have different lists of its members.',
  'member/no-container': 'The cluster counts a member whose container is gone.',
  'member/other-address':
    'The cluster lists the server of a node at an address that the lab has not given to that node.',
  'member/other-id': 'The server on a node has another id than the one that the cluster lists for that node.',
  'member/unknown': 'The cluster lists a voter or another member that is no node of the lab.',
  'node/away': 'A member is stopped, paused or disconnected.',
  'node/not-a-member': 'A node is not a member of the cluster.',
  'node/out-of-memory': 'A node, or a program in it, was killed because the node used up its memory.',
  'node/removed': 'A node was removed from the cluster, and still has its old database.',
  'product/diagnosis': 'The product itself rates something as abnormal. The message has its words.',
  'proof/interrupted': 'A proof did not end. Finishing the lab starts the nodes that it has killed.',
  'proof/running': 'Another Quorate process is proving the lab.',
  'recipe-test/interrupted': 'A recipe test did not remove its lab. Finishing the lab does.',
  'replica/behind': 'The replica on a server does not keep up.',
  'replica/blocked': 'A server runs, but something keeps it from voting or taking over.',
  'replica/cannot-write': 'A server cannot write, e.g. because its disk is full.',
  'replica/crashing': 'A server exits after each start.',
  'replica/damaged': 'A server cannot work, because its database is damaged or missing.',
  'replica/foreign': 'A server is in a different cluster from the other nodes, and accepts writes that they never see.',
  'replica/half-connected': 'Two servers respond, but one cannot connect to the other.',
  'replica/kicked': 'A server was removed from its cluster, but still runs and asks for votes.',
  'replica/low-on-disk': 'The disk of a server is full, or will be with one of the next writes.',
  'replica/not-in-sync': 'A backup or standby does not replicate.',
  'replica/offline': 'The product counts a server as offline.',
  'replica/paused': 'A replica receives the writes, but was told not to apply them.',
  'replica/restoring': 'A server is being recovered, or a tool is working on its data. A repair would undo that.',
  'replica/stale-membership':
    'A server is down or cut off, and no longer belongs to the cluster of the other nodes. Do not bring it back as it is.',
  'replica/stopped': 'A node runs, but its server is stopped, does not start, or accepts no sessions.',
  'replica/unreachable': 'A server responds, but the leader gets no messages from it.',
  'status/locked-out': 'A server runs, but refuses the login with which Quorate reads its state.',
  'work/change': 'Quorate is running an action on a node. That is no fault.',
  'work/join': 'Quorate is adding a node. That is no fault.',
  'work/leave': 'Quorate is removing a node. That is no fault.',
  'work/rejoin': 'Quorate is making a former primary a standby. That is no fault.',
  'work/replace': 'Quorate is replacing a node. That is no fault.',
  'work/restore': 'Quorate is restoring a node from a snapshot. That is no fault.',
  'work/return': 'A trial is bringing back a node that it has broken. That is no fault.',
  'work/upgrade': 'Quorate is upgrading a node. That is no fault.',
};

/** Returns all warnings that labs of a recipe can have. */
export const getRecipeWarningCodes = ({ warnings }: { readonly warnings?: WarningCodes }): WarningCodes => ({
  ...genericWarnings,
  ...warnings,
});
