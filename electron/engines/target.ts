import type { EngineHealth } from '../../shared/model/engine.ts';
import type { Engine, EngineImages } from './engine.ts';
import type { HostEnvironment } from '../lib/host.ts';

/** A destination on which labs can run, e.g. Docker on this machine. Users select one with `--on`. */
export interface EngineTarget {
  /** The value that `--on` takes, e.g. `docker`, `podman` or the name of a Docker context. */
  readonly name: string;
  /** The display name, e.g. `Docker`. */
  readonly title: string;
  /**
   * Checks whether to offer this target to the user, by inspecting files only. Without this method, it is always
   * offered.
   */
  isOffered?(): Promise<boolean>;
  /**
   * Whether DOCKER_HOST or CONTAINER_HOST has chosen the container engine. Unless this target is in use, Quorate then
   * only connects to it for `--on`, and does not check its health.
   */
  readonly isOverridden?: boolean;
  /** Checks whether labs can run on this target. Without this method, the check connects to the engine. */
  checkHealth?(): Promise<EngineHealth>;
  /**
   * Connects to the target's engine within a few seconds. Never throws: on failure, the result's `health` gives the
   * reason and the fix.
   * @param defaultEngineImages the node images of the default container engine
   */
  connect(defaultEngineImages: EngineImages): Promise<DetectedEngine>;
}

/** Lists the targets of one kind. Only reads files, so that it is fast. */
export type TargetSource = (host: HostEnvironment) => Promise<readonly EngineTarget[]>;

/** The result of engine discovery. */
export interface DetectedEngine {
  readonly health: EngineHealth;
  /** Null unless `health.state` is `ready`. */
  readonly engine: Engine | null;
  /** Closes the engine, and stops the Podman service if this process started it. */
  close(): Promise<void>;
  /** The target on which the engine was found; absent if there is no engine. */
  readonly target?: Pick<EngineTarget, 'name' | 'title'>;
  /** Repeats discovery for the same engine. */
  readonly redetect?: () => Promise<DetectedEngine>;
  /** Identifies the engine. It is the same however the engine is reached, e.g. through different sockets. */
  readonly identity?: string;
  /** Other engines that responded during discovery, in order of preference. */
  readonly otherEngines?: readonly DetectedEngine[];
}
