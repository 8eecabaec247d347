import type { ProductRoleNames } from '../../../../shared/model/replication.ts';
import type { Trouble } from './trouble.ts';

/** The node actions that take a node away, each with the resulting state. */
export const nodeLosses = [
  ['kill', 'killed'],
  ['pause', 'paused'],
  ['cut', 'disconnected'],
] as const;

/**
 * Builds the troubles that apply to every recipe: the leader's node is killed, paused or disconnected.
 * @param roleNames null if no node leads; a follower is used then
 */
export function nodeTroubles(roleNames: Pick<ProductRoleNames, 'leader'> | null): readonly Trouble[] {
  const targetRole = roleNames === null ? 'follower' : 'leader';
  return nodeLosses.map(([nodeAction, state]) => ({
    name: `node-${state}`,
    title: `${roleNames === null ? 'A node' : `The ${roleNames.leader}'s node`} is ${state}`,
    stage: [{ on: targetRole, act: nodeAction }],
    // The expected warning must name the lost node.
    says: { about: targetRole },
    // A replica that was paused or disconnected can have writes that no other replica has, so the repair may lose
    // writes.
    ...(nodeAction === 'kill' ? {} : { loses: true }),
    // The next test case can reuse the lab.
    leavesNoTrace: true,
  }));
}

/** Returns a shell expression for a client script's timeout in seconds, scaled by `$slowdown`. @see Trouble.slowdown */
export const clientTimeoutExpression = (seconds: number): string => `$((${seconds} * \${slowdown:-1}))`;

/** A daemon that runs in each node. */
export interface TroubleService {
  /** The prefix of the names of its troubles. */
  readonly name: string;
  /** A script that stops the daemon in the usual way. */
  readonly stopScript: string;
  /** A script that sends it SIGSTOP. */
  readonly freezeScript: string;
}

/** Builds the troubles that apply to any daemon: on a follower, it is stopped or hangs. */
export const serviceTroubles = ({ name, stopScript, freezeScript }: TroubleService): readonly Trouble[] =>
  [
    {
      name: `${name}-stopped`,
      title: `${name} is stopped on a node`,
      run: stopScript,
      challenge: { level: 'easy' } as const,
    },
    { name: `${name}-hangs`, title: `${name} hangs on a node`, run: freezeScript },
  ].map(({ run, ...trouble }) => ({
    ...trouble,
    stage: [{ on: 'follower', run }],
    says: { about: 'follower' },
    leavesNoTrace: true,
  }));

/**
 * A script that fills `/dev/shm`, which has 64 MiB in every node. It appends 70 MiB, and fails if that write succeeds,
 * since the file system is then too large. It repeats the append until no space is left, because a server whose own
 * write has failed may remove a temporary file and so free space.
 */
export const fillSmallDiskScript =
  '{ until df --output=avail /dev/shm | grep -qx " *0"; do ! head -c 70M /dev/zero >>/dev/shm/fill || exit 1; done; }';

/** Undoes {@link fillSmallDiskScript}. */
export const freeSmallDiskScript = 'rm /dev/shm/fill';

/** Returns a script that drops what a node sends from a TCP port. Nodes have no iptables, so it uses a routing rule. */
export const blockPortScript = (port: number, verb: 'add' | 'del' = 'add'): string =>
  `ip rule ${verb} ipproto tcp sport ${port} blackhole`;
