import { LabError } from '../../shared/errors.ts';
import type { LabLink } from '../../shared/model/link.ts';
import type { Attached } from './node-access.ts';
import type { SidecarSpec } from './specs.ts';

/** What an engine needs while it changes links. */
export interface LinkWork {
  readonly signal: AbortSignal;
  /** Returns the tag of the image `net`, and builds it if necessary. Only called if a sidecar is needed. */
  readonly image: () => Promise<string>;
  /** Called for each call of the engine when it begins, with the line that does the same. */
  readonly onCommand: (line: string, done: Promise<unknown>) => void;
}

/** Faults of the links between nodes. Those that act are in `FoundNetwork.links`, and each change is an event of kind `network`. */
export interface EngineLinks {
  /**
   * Replaces the faults of a lab, and resolves when all act. Changes of one lab take turns, also between processes. A fault of a stopped
   * node acts again when `EngineNodes.start` starts it.
   * @param edit gets the current faults, and returns the wanted ones. It can be called more than once
   * @returns the faults afterwards
   * @throws LabError 'input/invalid' if the engine has no such faults | 'engine/refused' if its kernel lacks something | 'engine/*'
   */
  change(
    lab: string,
    edit: (now: readonly LabLink[]) => readonly LabLink[],
    work: LinkWork,
  ): Promise<readonly LabLink[]>;
}

/** Containers that share the network of a node, but are not nodes. They are removed with their node. */
export interface EngineSidecars {
  /**
   * Starts one, with its streams. It is removed when its command ends, at `kill()`, and when the signal fires. Its input ends if this process
   * dies, so the command should end with its input. It stays in the old network if the node stops or restarts.
   * @throws LabError 'node/not-running' | 'input/invalid' if the engine has none (`EngineTraits.hasSidecars`) | 'engine/*'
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

/** For engines that cannot change links. There is nothing to heal, so only faults are refused. @param why a sentence */
export const noLinks = (why: string): EngineLinks => ({
  change: async (_lab, edit) => {
    if (edit([]).length === 0) return [];
    throw new LabError('input/invalid', why, {
      field: 'lab',
      fix: 'Deploy the lab on Docker, on Podman or with `--on vm`. `quorate cut` disconnects a whole node.',
    });
  },
});
