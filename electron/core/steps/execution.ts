import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Deferred } from '../../lib/deferred.ts';
import type { Engine } from '../../engines/engine.ts';
import type { ExecutionRecord } from './execution-record.ts';

/** The parts of the backend that an execution uses. */
export interface ExecutionDeps {
  readonly engine: Engine;
  readonly images: {
    ensure(name: string, onLine: (line: string) => void, signal: AbortSignal, engine: Engine): Promise<string>;
  };
  readonly labs: {
    waitFor(
      lab: string,
      unmet: (view: LabView) => string | null,
      options: { timeout: number; signal: AbortSignal; onUnmet?: (words: string) => void },
    ): Promise<void>;
  };
}

/** A running execution. */
export interface Execution extends ExecutionDeps {
  readonly lab: string;
  readonly record: ExecutionRecord;
  readonly signal: AbortSignal;
  /** Called after each change of the record. */
  readonly changed: () => void;
  /** Engine ids by short node name, including nodes created by this execution. */
  readonly ids: Map<string, string>;
  /** Full names of the existing networks. */
  readonly networks: Set<string>;
  /** Short names of running nodes. */
  readonly running: Set<string>;
  /**
   * Nodes that a step is starting while the next step already runs, by short name. Resolves to whether the node was
   * started.
   */
  readonly starting: Map<string, Deferred<boolean>>;
}

/** The engine's id of a node. @throws LabError 'node/not-running' if there is no such container */
export function idOf(execution: Execution, node: string): string {
  const id = execution.ids.get(node);
  if (id === undefined) throw new LabError('node/not-running', `${node} does not exist.`);
  return id;
}
