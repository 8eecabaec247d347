import { LabError } from '../../shared/errors.ts';
import { labLinks } from '../../shared/links/reach.ts';
import type { KernelCheck, LabLink } from '../../shared/model/link.ts';
import { withProcessLock } from '../lib/state/process-lock.mjs';
import type { Found } from './found.ts';
import { label } from './labels.ts';
import type { Attached } from './node-access.ts';
import type { SidecarSpec } from './specs.ts';

/** What an engine needs while it changes links. */
export interface LinkWork {
  /** Cancels a change that has not begun. One that has is completed. */
  readonly signal: AbortSignal;
  /** Returns the tag of the image `net`, and builds it if necessary. Only needed, and only called, for new faults. */
  readonly image?: () => Promise<string>;
  /** Called for each call of the engine when it begins, with the line that does the same. */
  readonly onCommand?: (line: string, done: Promise<unknown>) => void;
}

/** Gets the current faults of a lab, and returns the wanted ones. It can be called more than once. */
export type LinkEdit = (now: readonly LabLink[]) => readonly LabLink[];

/**
 * Faults of the links between nodes. Those that act are in `FoundNetwork.links`, and each change is an event of kind
 * `network`.
 */
export interface EngineLinks {
  /**
   * Replaces the faults of a lab, and resolves when all act. Changes of one lab take turns, also between processes. A
   * fault of a stopped node acts again when `EngineNodes.start` starts it.
   * @returns the faults afterwards
   * @throws LabError 'engine/refused' if its kernel lacks something | 'engine/*'
   */
  change(lab: string, edit: LinkEdit, work: LinkWork): Promise<readonly LabLink[]>;
  /**
   * The lines that `change` would report now. Changes nothing.
   * @param image tag of the image `net`
   * @throws as `change`
   */
  lines(lab: string, edit: LinkEdit, image: string): Promise<readonly string[]>;
  /**
   * Tries what sidecars need of the kernel. Missing if that cannot be done without a node.
   * @param image tag of the image `net`, which has to exist
   */
  check?(image: string): Promise<readonly KernelCheck[]>;
}

/** The faults in the listing of one lab. */
export const linksFound = ({ networks }: Pick<Found, 'networks'>): readonly LabLink[] =>
  labLinks({ networks: networks.map((network) => ({ ...network, role: network.labels[label.role] ?? '' })) });

/** Milliseconds that another change of the same lab can take. */
const turnTimeout = 180_000;

/**
 * Does work while no other caller on this machine changes the links of this lab.
 * @throws LabError 'lab/busy' | 'cancelled'
 */
export function linksInTurn<T>(lab: string, signal: AbortSignal | null, work: () => Promise<T>): Promise<T> {
  const tooLong = () => new LabError('lab/busy', `Another change of the links of ${lab} does not end.`);
  const begin = () => (signal?.aborted === true ? Promise.reject(new LabError('cancelled', 'Cancelled.')) : work());
  return withProcessLock(`links of ${lab}`, begin, { limit: turnTimeout, tooLong });
}

/**
 * Programs of the image `net` in the network of a node. Docker and Podman run each in a container, which is removed
 * with its node.
 */
export interface EngineSidecars {
  /**
   * Starts one, with its streams. It is removed when its command ends, at `kill()`, and when the signal fires. Its
   * input ends if this process dies, so the command should end with its input. It stays in the old network if the node
   * stops or restarts.
   * @throws LabError 'node/not-running' | 'input/invalid' if the engine has none (`EngineTraits.hasSidecars`) |
   *   'engine/*'
   */
  run(spec: SidecarSpec, signal: AbortSignal): Promise<Attached>;
  /** Full names of all sidecars of a lab, running or not. */
  list(lab: string): Promise<readonly string[]>;
  remove(name: string): Promise<void>;
}

/** For engines whose nodes share their network with nothing. @param nodes e.g. `Virtual machines` */
export const noSidecars = (nodes: string): EngineSidecars => ({
  run: () =>
    Promise.reject(
      new LabError('input/invalid', `${nodes} cannot share their network with a container of Quorate.`, {
        field: 'lab',
        fix: 'Deploy the lab on Docker or Podman.',
      }),
    ),
  list: () => Promise.resolve([]),
  remove: () => Promise.resolve(),
});
