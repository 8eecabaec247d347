/** Has the form `area/reason`. A released code must not change, because users' scripts and walkthroughs refer to it. */
export type WarningCode = `${string}/${string}`;

/** Each code is of one kind. */
type WarningKind =
  | 'cause' // It says what is wrong in one place.
  | 'effect' // Any fault can lead to it.
  | 'notice'; // It says what Quorate, the engine or the computer is doing. No excuse hides it.

/** What the rules about warnings know of a code. */
export type WarningTrait =
  | WarningKind
  | 'absence' // It says why its node is down, or that the cluster waits for it to be.
  | 'client' // It reports what a client got from one server.
  | 'diagnosis' // It rests on the server's disk, data or exits. Only Quorate's own work on the node hides it.
  | 'disk' // The disk of its node is faulty, or the server cannot store anything on it.
  | 'duplicate' // A failover manager has given one role or address to several nodes.
  | 'informational' // It reports no fault beyond what the nodes' states and the headline show.
  | 'layout' // It only says how few nodes the lab can lose.
  | 'link-symptom' // One server reports it about another if the link between them is faulty.
  | 'never-hidden' // No excuse hides it.
  | 'node-fault' // The incident card tells it as a part of its node's fault.
  | 'other-process' // Another Quorate process is changing the lab.
  | 'outage' // A whole database accepts no writes. Its remedies work around whatever the cause is.
  | 'removed' // Its node was removed from the cluster, or from a part of it.
  | 'root' // It follows from no other warning, since it was injected, or outlasts its cause.
  | 'server-down' // It only says that a server does not run or respond.
  | 'standing' // It is about how the lab is built, and not about how it works at the moment.
  | 'unusable'; // The data of a replica is unusable, so that only a new replica helps.

/** For each code, its meaning for the manual, and its traits. */
export type WarningCodes<Code extends WarningCode = WarningCode> = Readonly<
  Record<Code, { readonly meaning: string; readonly traits: readonly WarningTrait[] }>
>;

/** Declares codes that have the same traits, each with its meaning. */
export function declareWarnings<Code extends WarningCode>(
  traits: readonly [WarningKind, ...Exclude<WarningTrait, WarningKind>[]],
  meanings: Readonly<Record<Code, string>>,
): WarningCodes<Code> {
  const entries = Object.entries<string>(meanings).map(([code, meaning]) => [code, { meaning, traits }]);
  return Object.fromEntries(entries) as WarningCodes<Code>;
}

/** The warnings that are not specific to a product. Each product declares further ones in `RecipeInfo.warnings`. */
export const genericWarnings = {
  ...declareWarnings(['notice'], {
    'challenge/running': 'A challenge hides all other warnings, and what the product reports.',
    'computer/overloaded': 'Nothing reaches Quorate from some nodes, so their state is unknown. They may well work.',
    'computer/waking': 'This computer has just woken up, and the servers are not back to their earlier state yet.',
    'engine/away': 'The engine does not respond. Its nodes may still run.',
    'engine/restarted': 'The nodes are stopped, and the engine or its computer was restarted. Start the lab.',
    'lab/starting': 'The lab is starting after a restart of the engine or its computer, and is not healthy yet.',
    'work/change': 'Quorate is running an action on a node. That is no fault.',
    'work/join': 'Quorate is adding a node. That is no fault.',
    'work/leave': 'Quorate is removing a node. That is no fault.',
    'work/rejoin': 'Quorate is making a former primary a standby. That is no fault.',
    'work/replace': 'Quorate is replacing a node. That is no fault.',
    'work/restore': 'Quorate is restoring a node from a snapshot. That is no fault.',
    'work/return': 'A trial is bringing back a node that it has broken. That is no fault.',
    'work/upgrade': 'Quorate is upgrading a node. That is no fault.',
  }),
  ...declareWarnings(['notice', 'informational'], {
    'computer/slept': 'This computer has woken up within the last minute. The state is current again.',
  }),
  ...declareWarnings(['notice', 'other-process'], {
    'change/running': 'Another Quorate process is changing the lab, which is not complete yet.',
    'experiment/running': 'Another Quorate process is running an experiment in the lab.',
    'proof/running': 'Another Quorate process is proving the lab.',
  }),
  ...declareWarnings(['effect', 'outage'], {
    'database/commits-wait': 'Commits wait for synchronous standbys that the lab does not have.',
    'database/no-active': 'No server of a database without votes accepts writes.',
    'database/no-quorum': 'Fewer voters than needed respond.',
  }),
  ...declareWarnings(['effect', 'client'], {
    'client/refused': 'A server refuses the login or the write of a client on another node.',
    'client/unreachable': 'A server works, but clients on other nodes cannot reach it.',
  }),
  ...declareWarnings(['effect', 'layout', 'informational'], {
    'lab/at-risk':
      'The lab is too small to lose a node, its quorum needs every vote, or no other warning says why it is not green.',
  }),
  ...declareWarnings(['effect', 'layout', 'informational', 'standing'], {
    'database/even-voters': 'The number of voters is even, so one of them adds no fault tolerance.',
  }),
  ...declareWarnings(['cause', 'never-hidden'], {
    'change/interrupted':
      'A change was interrupted between two steps that belong together. Finishing the lab completes it.',
    'change/replacing':
      'A replacement did not end. Finishing the new lab deletes the old one, which is still a snapshot.',
    'host/away': 'A host does not respond. Its nodes may still run.',
    'drill/interrupted': 'A drill did not bring its node back. Finishing the lab does.',
    'experiment/interrupted': 'An experiment did not end its faults, or remove its rows. Finishing the lab does.',
    'proof/interrupted': 'A proof did not end. Finishing the lab starts the nodes that it has killed.',
    'recipe-test/interrupted': 'A recipe test did not remove its lab. Finishing the lab does.',
  }),
  ...declareWarnings(['cause', 'never-hidden', 'root'], {
    'link/cut': 'Links between nodes are cut, for all ports or for one.',
    'link/slow': 'Links between nodes delay or lose packets, or have a limited rate.',
  }),
  ...declareWarnings(['cause', 'never-hidden', 'root', 'diagnosis', 'disk'], {
    'disk/fault': 'The disk of a node was made slow, full or failing. Healing the lab ends that.',
  }),
  ...declareWarnings(['cause', 'never-hidden', 'absence', 'node-fault'], {
    'node/out-of-memory': 'A node, or a program in it, was killed because the node used up its memory.',
  }),
  ...declareWarnings(['cause', 'root'], {
    'database/split': 'Several servers of a database without votes accept writes.',
  }),
  ...declareWarnings(['cause', 'root', 'informational'], {
    'node/away': 'A member is stopped, paused or disconnected.',
  }),
  ...declareWarnings(['cause', 'diagnosis', 'disk'], {
    'replica/cannot-write': 'A server cannot write, e.g. because its disk is full.',
    'replica/low-on-disk': 'The disk of a server is full, or will be with one of the next writes.',
  }),
  ...declareWarnings(['cause', 'diagnosis', 'unusable'], {
    'replica/damaged': 'A server cannot work, because its database is damaged or missing.',
    'replica/foreign':
      'A server is in a different cluster from the other nodes, and accepts writes that they never see.',
    'replica/stale-membership':
      'A server is down or cut off, and no longer belongs to the cluster of the other nodes. Do not bring it back as it is.',
  }),
  ...declareWarnings(['cause', 'diagnosis', 'server-down'], {
    'replica/crashing': 'A server exits after each start.',
  }),
  ...declareWarnings(['cause', 'server-down'], {
    'replica/stopped': 'A node runs, but its server is stopped, does not start, or accepts no sessions.',
  }),
  ...declareWarnings(['cause', 'link-symptom'], {
    'database/disagreement': 'Servers name different leaders.',
    'replica/behind': 'The replica on a server does not keep up.',
    'replica/not-in-sync': 'A backup or standby does not replicate.',
    'replica/offline': 'The product counts a server as offline.',
    'replica/unreachable': 'A server responds, but the leader gets no messages from it.',
  }),
  ...declareWarnings(['cause', 'removed', 'informational'], {
    'node/removed': 'A node was removed from the cluster, and still has its old database.',
  }),
  ...declareWarnings(['cause', 'removed'], {
    'replica/kicked': 'A server was removed from its cluster, but still runs and asks for votes.',
  }),
  ...declareWarnings(['cause', 'informational'], {
    'node/not-a-member': 'A node is not a member of the cluster.',
    'replica/paused': 'A replica receives the writes, but was told not to apply them.',
  }),
  ...declareWarnings(['cause'], {
    'entity/failed': 'An object of the product, such as a storage pool, is in a state of error.',
    'entity/incomplete':
      'An object of the product is still pending on some of its members, or is defined on only some.',
    'entity/unknown-node': 'An object of the product is on a member that is no node of the lab.',
    'interface/down': 'A network interface that connects a node to its lab was set down inside the node.',
    'join/failed': 'A bootstrap or a join that the user has typed has failed, or does not come to an end.',
    'join/second-cluster': 'A node has created a cluster of its own, instead of joining the others.',
    'log/repeated-error':
      'A node of a healthy lab keeps logging an error that it did not log until the end of its deploy.',
    'member/duplicate': 'Several servers or members have the same id, name or address, or a node is listed twice.',
    'member/lists-differ': 'Servers of one cluster have different lists of its members.',
    'member/no-container': 'The cluster counts a member whose container is gone.',
    'member/other-address':
      'The cluster lists the server of a node at an address that the lab has not given to that node.',
    'member/other-id': 'The server on a node has another id than the one that the cluster lists for that node.',
    'member/unknown': 'The cluster lists a voter or another member that is no node of the lab.',
    'product/diagnosis': 'The product itself rates something as abnormal. The message has its words.',
    'replica/blocked': 'A server runs, but something keeps it from voting or taking over.',
    'replica/half-connected': 'Two servers respond, but one cannot connect to the other.',
    'replica/restoring': 'A server is being recovered, or a tool is working on its data. A repair would undo that.',
    'status/locked-out': 'A server runs, but refuses the login with which Quorate reads its state.',
  }),
};

/** The warnings that only labs of recipe folders have. */
export const folderWarnings = {
  ...declareWarnings(['cause', 'diagnosis', 'unusable'], {
    'replica/lost': 'A node that was a member has lost its data or its set-up.',
  }),
  ...declareWarnings(['cause', 'server-down'], {
    'status/failed':
      "The recipe's status script fails, hangs, or prints an invalid line. The server's role is unknown.",
    'status/stopped': 'A service runs, but the status script reports that its server does not.',
  }),
  ...declareWarnings(['cause', 'informational'], {
    'status/ignored': 'The status line has a field that its kind of database has no use for.',
  }),
  ...declareWarnings(['cause'], {
    'node/unfinished': 'A node has not run all steps of its recipe. Finishing the lab completes it.',
    'replica/learner': 'A member copies the data, but has no vote.',
    'replica/outside': 'A server runs, but is not part of the group, or follows no leader.',
    'status/outage': 'The status script reports that clients cannot write.',
    'status/refused': "A server responds to the status script with an error from the recipe's `causes`.",
    'status/unobservable':
      'A server runs, but the status script cannot query it, e.g. because of TLS, a login or another port. Clients may well work.',
    'status/warning': 'The status script reports another problem.',
  }),
};

/** The codes that belong to no product. */
export type GenericWarningCode = keyof typeof genericWarnings | keyof typeof folderWarnings;
