import type { RoleWords } from '../../../../shared/model/database.ts';
import type { Trouble } from './trouble.ts';

/** The ways to lose a node, each with the state that it is in then. */
export const nodeLosses = [
  ['kill', 'killed'],
  ['pause', 'paused'],
  ['cut', 'disconnected'],
] as const;

/** What the engine can do to the nodes of any recipe. @param words missing if no node leads */
export function nodeTroubles(words: Pick<RoleWords, 'leader'> | null): readonly Trouble[] {
  const on = words === null ? 'follower' : 'leader';
  return nodeLosses.map(([act, state]) => ({
    name: `node-${state}`,
    title: `${words === null ? 'A node' : `The ${words.leader}'s node`} is ${state}`,
    stage: [{ on, act }],
    says: { about: on },
    // A copy that was cut off can have writes that no other one has.
    ...(act === 'kill' ? {} : { loses: true }),
    leavesNoTrace: true,
  }));
}

/** The time limit of a client as a word of its script. @see Trouble.slowdown */
export const clientTimeout = (seconds: number): string => `$((${seconds} * \${slowdown:-1}))`;

/** A program in each node. */
export interface Service {
  /** Begins the names of its troubles. */
  readonly name: string;
  /** Stops it as its users do. */
  readonly stop: string;
  /** Sends it SIGSTOP. */
  readonly freeze: string;
}

/** What can happen to any program, on a follower. */
export const serviceTroubles = ({ name, stop, freeze }: Service): readonly Trouble[] =>
  [
    {
      name: `${name}-stopped`,
      title: `${name} is stopped on a node`,
      run: stop,
      challenge: { level: 'easy' } as const,
    },
    { name: `${name}-hangs`, title: `${name} hangs on a node`, run: freeze },
  ].map(({ run, ...named }) => ({
    ...named,
    stage: [{ on: 'follower', run }],
    says: { about: 'follower' },
    leavesNoTrace: true,
  }));

/**
 * Fills the file system of `/dev/shm`, which has 64 MiB in every node, and fails if it is larger. It repeats, because a
 * server whose write has failed can free space by removing its temporary file.
 */
export const fillSmallDisk =
  '{ until df --output=avail /dev/shm | grep -qx " *0"; do ! head -c 70M /dev/zero >>/dev/shm/fill || exit 1; done; }';

/** Undoes {@link fillSmallDisk}. */
export const freeSmallDisk = 'rm /dev/shm/fill';

/** Drops what a node sends from a port. Nodes have no iptables, and a routing rule does the same. */
export const blockPort = (port: number, verb: 'add' | 'del' = 'add'): string =>
  `ip rule ${verb} ipproto tcp sport ${port} blackhole`;
