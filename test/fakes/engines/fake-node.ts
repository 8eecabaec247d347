import { LabError } from '../../../shared/errors.ts';
import type { FoundNode } from '../../../electron/engines/found-resources.ts';
import type { NodeSpec } from '../../../electron/engines/specs.ts';
import { labelKeys } from '../../../electron/engines/labels.ts';
import type { FakeProcess } from './fake-process.ts';

/**
 * The state of one node of a FakeEngine. `found` is the node as the engine lists it, and `files` is its file system, by
 * path.
 */
export interface FakeNode {
  found: FoundNode;
  readonly spec: NodeSpec;
  readonly files: Map<string, Uint8Array>;
  readonly processes: Set<FakeProcess>;
  /** Aborted when the node stops, which kills its commands. */
  life: AbortController;
}

/** Builds the listing entry of a node that was created from `spec` at the time `at`. */
export function buildFoundNode(spec: NodeSpec, id: string, at: number): FoundNode {
  const addresses = Object.fromEntries(spec.networks.map(({ name, address }) => [name, address]));
  return {
    id,
    name: spec.name,
    lab: spec.lab,
    node: spec.node,
    state: spec.labels[labelKeys.staysStopped] === undefined ? 'created' : 'stopped',
    since: at,
    exitCode: null,
    createdAt: at,
    memoryMiB: spec.memoryMiB,
    labels: {
      [labelKeys.lab]: spec.lab,
      [labelKeys.node]: spec.node,
      [labelKeys.addresses]: JSON.stringify(addresses),
      ...(spec.volumes === undefined
        ? {}
        : { [labelKeys.volumes]: JSON.stringify(spec.volumes.map(({ name }) => name)) }),
      ...spec.labels,
    },
    attachedNetworks: spec.networks
      .map(({ name, address }) => ({ network: name, address }))
      .sort((a, b) => a.network.localeCompare(b.network)),
  };
}

/** Returns whether the node is running or paused. */
export function isRunningOrPaused(node: FakeNode): boolean {
  return node.found.state === 'running' || node.found.state === 'paused';
}

/** Checks that the signal has not fired. @throws LabError 'cancelled' once it has */
export function assertFakeCallNotCancelled(signal: AbortSignal): void {
  if (signal.aborted) throw fakeCancelledError();
}

/** Reads a stream to its end and discards the data. @throws LabError 'cancelled' */
export async function discardStream(stream: NodeJS.ReadableStream, signal: AbortSignal): Promise<void> {
  const chunks = stream[Symbol.asyncIterator]();
  while ((await chunks.next()).done !== true) assertFakeCallNotCancelled(signal);
}

/** Creates the error of a cancelled call. */
export function fakeCancelledError(): LabError {
  return new LabError('cancelled', 'Cancelled.');
}

/** Creates the error for a name or resource that is in use. */
export function fakeConflictError(detail: string): LabError {
  return new LabError('engine/conflict', detail);
}

/** Creates the error of a command on a stopped or paused node. */
export function fakeNotRunningError(node: FakeNode): LabError {
  const state = node.found.state === 'paused' ? 'paused' : 'not running';
  return new LabError('node/not-running', `The node is ${state}.`);
}
