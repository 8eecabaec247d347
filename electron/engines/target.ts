import type { EngineHealth } from '../../shared/model/engine.ts';
import type { Engine, EngineImages } from './engine.ts';
import type { Host } from '../lib/host.ts';

/** Somewhere labs can run, e.g. Docker on this machine. */
export interface EngineTarget {
  /** What `--on` takes, e.g. `docker`, `podman` or the name of a Docker context. */
  readonly name: string;
  /** For people, e.g. `Docker`. */
  readonly title: string;
  /** Whether lists show it. By default they do. Only looks at files. */
  isOffered?(): Promise<boolean>;
  /** Whether labs can run there now. By default this connects to the engine. */
  look?(): Promise<EngineHealth>;
  /**
   * Connects to its engine. Takes at most some seconds, and does not throw: if it fails, `health` says why and what
   * helps.
   * @param containers the node images, which the default container engine has
   */
  connect(containers: EngineImages): Promise<Detected>;
}

/** Finds the targets of one kind. Only reads files, so that it is quick. */
export type TargetSource = (host: Host) => Promise<readonly EngineTarget[]>;

/** The result of a search for an engine. */
export interface Detected {
  readonly health: EngineHealth;
  /** Null unless `health.state` is `ready`. */
  readonly engine: Engine | null;
  /** Closes the engine, and ends the Podman service if this process started it. */
  close(): Promise<void>;
  /** Where the engine was found; missing if there is none. */
  readonly target?: Pick<EngineTarget, 'name' | 'title'>;
  /** Searches for the same engine again. */
  readonly again?: () => Promise<Detected>;
  /** The same for each way to reach this engine, e.g. through another socket. */
  readonly identity?: string;
  /** Other engines that also responded to the search, best first. */
  readonly others?: readonly Detected[];
}
