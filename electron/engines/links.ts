import { LabError } from '../../shared/errors.ts';
import { listLabLinks } from '../../shared/links/reach.ts';
import type { LabLink } from '../../shared/model/link.ts';
import { withProcessLock } from '../lib/state/process-lock.mjs';
import type { FoundResources } from './found-resources.ts';
import { labelKeys } from './labels.ts';
import type { AttachedProcess } from './node-access.ts';
import type { SidecarSpec } from './specs.ts';

/** The options of an operation that changes link faults. */
export interface LinkChangeOptions {
  /** Cancels a change that has not started yet. A change that has started runs to completion. */
  readonly signal: AbortSignal;
  /** Returns the tag of the sidecar image, and builds the image if necessary. It is only needed for new faults. */
  readonly ensureImage?: () => Promise<string>;
  /** Called as each engine call starts, with the equivalent shell command and a promise of the call's completion. */
  readonly onCommand?: (line: string, done: Promise<unknown>) => void;
}

/** Maps the current link faults of a lab to the desired ones. It can be called more than once. */
export type LinkEdit = (current: readonly LabLink[]) => readonly LabLink[];

/**
 * Injects faults (loss, delay, rate limits) into the links between nodes. The engine lists the active faults with a
 * lab's networks, and emits an event of kind `network` for each change.
 */
export interface EngineLinks {
  /**
   * Replaces the faults of a lab and resolves when all are in effect. Changes to one lab are serialised, even across
   * processes. The faults of a stopped node are reapplied by `EngineNodes.start`.
   * @returns the faults after the change
   * @throws LabError 'engine/refused' if the kernel lacks a required feature | 'engine/*'
   */
  change(lab: string, edit: LinkEdit, options: LinkChangeOptions): Promise<readonly LabLink[]>;
  /**
   * Returns the shell commands that `change` would report, without changing anything.
   * @throws as `change`
   */
  previewCommands(lab: string, edit: LinkEdit, sidecarImageTag: string): Promise<readonly string[]>;
}

/** Returns the link faults that are recorded in a lab's networks. */
export const listLinkFaultsOfResources = ({ networks }: Pick<FoundResources, 'networks'>): readonly LabLink[] =>
  listLabLinks({ networks: networks.map((network) => ({ ...network, role: network.labels[labelKeys.role] ?? '' })) });

/** How long to wait for another change to the same lab's links. */
const lockTimeoutMs = 180_000;

/**
 * Runs `work` under a machine-wide lock on the link faults of a lab.
 * @throws LabError 'lab/busy' | 'cancelled'
 */
export function withLinksLock<T>(lab: string, signal: AbortSignal | null, work: () => Promise<T>): Promise<T> {
  const tooLong = () => new LabError('lab/busy', `Another change of the links of ${lab} does not end.`);
  const runUnlessCancelled = () =>
    signal?.aborted === true ? Promise.reject(new LabError('cancelled', 'Cancelled.')) : work();
  return withProcessLock(`links of ${lab}`, runUnlessCancelled, { limit: lockTimeoutMs, tooLong });
}

/**
 * Runs sidecars: programs from the sidecar image (`net`) that share the network namespace of a node. Docker and Podman
 * run each in its own container, which is removed with the node.
 */
export interface EngineSidecars {
  /**
   * Starts a sidecar and attaches to its streams. The sidecar is removed when its command exits, on `kill()`, or when
   * the signal aborts. Its stdin closes if this process dies, so the command should exit at the end of its input. If
   * the node stops or restarts, the sidecar stays in the old network namespace.
   * @throws LabError 'node/not-running' | 'input/invalid' if the engine has no sidecars (`EngineTraits.hasSidecars`) |
   *   'engine/*'
   */
  run(spec: SidecarSpec, signal: AbortSignal): Promise<AttachedProcess>;
  /** Full names of all sidecars of a lab, running or not. */
  list(lab: string): Promise<readonly string[]>;
  remove(name: string): Promise<void>;
}

/**
 * Creates the `EngineSidecars` of an engine whose nodes cannot share their network namespace. It refuses to run any.
 * @param nodeKind names the kind of node in the error message, e.g. `Virtual machines`
 */
export const createUnsupportedSidecars = (nodeKind: string): EngineSidecars => ({
  run: () =>
    Promise.reject(
      new LabError('input/invalid', `${nodeKind} cannot share their network with a container of Quorate.`, {
        field: 'lab',
        fix: 'Deploy the lab on Docker or Podman.',
      }),
    ),
  list: () => Promise.resolve([]),
  remove: () => Promise.resolve(),
});
