import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { Deadline } from '../../lib/deadline.ts';
import type { Deferred } from '../../lib/deferred.ts';
import type { Engine } from '../../engines/engine.ts';
import type { ExecutionRecord } from './execution-record.ts';
import type { StarvationMeter } from './starvation-meter.ts';

/** The backend services needed to execute steps. */
export interface ExecutionDeps {
  readonly engine: Engine;
  readonly images: {
    ensure(name: string, onLine: (line: string) => void, signal: AbortSignal, engine: Engine): Promise<string>;
  };
  readonly labs: {
    waitFor(
      lab: string,
      unmet: (view: LabView) => string | null,
      options: {
        timeoutMs: number;
        deadline?: Deadline | undefined;
        signal: AbortSignal;
        onUnmet?: (reason: string) => void;
      },
    ): Promise<void>;
    /** Returns the lab's current warnings, including those about nodes that are not set up yet. */
    listProductWarnings?(lab: string): Promise<readonly Warning[]>;
  };
}

/**
 * The context that is passed to every step while a run's steps are executed. It tracks the lab's nodes and networks as
 * the steps change them.
 */
export interface ExecutionContext extends ExecutionDeps {
  readonly lab: string;
  readonly record: ExecutionRecord;
  readonly signal: AbortSignal;
  /** Called after each change to the record. */
  readonly notifyChange: () => void;
  /** The engine's id of each node, by node name (e.g. `node-1`). It includes nodes created by this execution. */
  readonly engineIdsByNode: Map<string, string>;
  /** The engine's names of the existing networks. */
  readonly networkNames: Set<string>;
  readonly runningNodes: Set<string>;
  readonly starvation: StarvationMeter;
  /**
   * By node name, the nodes that the previous step is still starting. Each entry resolves to whether its node was
   * started.
   */
  readonly pendingNodeStarts: Map<string, Deferred<boolean>>;
}

/** Returns the engine's id of a node. @throws LabError 'node/not-running' if there is no such container */
export function getNodeId(execution: ExecutionContext, node: string): string {
  const id = execution.engineIdsByNode.get(node);
  if (id === undefined) throw new LabError('node/not-running', `${node} does not exist.`);
  return id;
}
