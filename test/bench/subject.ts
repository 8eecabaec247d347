import { LabError } from '../../shared/errors.ts';
import { RpcClient } from '../../shared/rpc/rpc-client.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';
import type { RequestInput } from '../../shared/model/request.ts';
import type { RunView } from '../../shared/model/run.ts';
import { createMemoryTransports } from '../../electron/lib/rpc/memory-transport.ts';
import { serveClient } from '../../electron/lib/rpc/rpc-server.ts';
import { spread } from './measure.ts';
import { createWorkbench, type Workbench } from '../../electron/backend/workbench.ts';
import { allowAllNeeds } from '../engine/allow-needs.ts';

/** The system under test in benchmarks: a workbench in this process with an RPC client, as the command line uses it. */
export interface Subject {
  readonly workbench: Workbench;
  readonly client: BackendClient;
  deploy(input: RequestInput): Promise<Timed>;
  destroy(lab: string): Promise<Timed>;
  /** Destroys a lab if it exists. A refused deploy leaves no lab, and an error about that would hide the refusal. */
  cleanUp(lab: string): Promise<void>;
  close(): Promise<void>;
}

/** A run, and the milliseconds from its call until the client knows that it has ended. */
export interface Timed {
  readonly ms: number;
  readonly run: RunView;
}

/** Starts Quorate. Resolves when an engine responds. */
export async function openSubject(): Promise<Subject> {
  const workbench = createWorkbench({ retainsPastViews: false });
  const [clientTransport, serverTransport] = createMemoryTransports();
  serveClient(serverTransport, workbench.handlers);
  const client = new RpcClient(clientTransport);
  await client.call('engine.look', {});
  await allowAllNeeds(client);
  const timed = async (call: () => Promise<{ readonly runId: string }>): Promise<Timed> => {
    const begun = performance.now();
    const { runId } = await call();
    const run = await ended(client, runId);
    return { ms: performance.now() - begun, run };
  };
  const destroy = (lab: string) => timed(() => client.call('lab.destroy', { lab }));
  return {
    workbench,
    client,
    deploy: (input) => timed(() => client.call('lab.deploy', input)),
    destroy,
    cleanUp: (lab) => destroyIfPresent(client, lab),
    close: async () => {
      client.close();
      await workbench.close();
    },
  };
}

/** Destroys a lab. One that does not exist is no error, since its deploy may have failed. */
export async function destroyIfPresent(client: BackendClient, lab: string): Promise<void> {
  try {
    await ended(client, (await client.call('lab.destroy', { lab })).runId);
  } catch (error) {
    if (!(error instanceof LabError && error.code === 'input/unknown')) throw error;
  }
}

/** Waits until a run has ended. @throws if its state is not `done` */
export function ended(client: BackendClient, runId: string): Promise<RunView> {
  return new Promise((resolve, reject) => {
    const undo = client.subscribe('run', { runId }, (run) => {
      if (run.state === 'running' || run.state === 'undoing') return;
      queueMicrotask(() => undo());
      if (run.state === 'done') resolve(run);
      else reject(new Error(`${run.title}: ${run.state}: ${run.error?.message ?? ''} ${run.error?.detail ?? ''}`));
    });
  });
}

/** The median time of each step in these runs, e.g. `640 ms Start 3 nodes`, and of the time outside of all steps. */
export function stepTimes(all: readonly Timed[]): readonly string[] {
  const steps = all[0]?.run.steps ?? [];
  const took = (one: Timed, index: number) => {
    const { startedAt = null, endedAt = null } = one.run.steps[index] ?? {};
    return startedAt === null || endedAt === null ? 0 : endedAt - startedAt;
  };
  const describe = (ms: readonly number[], what: string) => `${Math.round(spread(ms).median)} ms ${what}`;
  return [
    ...steps.map((step, index) =>
      describe(
        all.map((one) => took(one, index)),
        step.title,
      ),
    ),
    describe(
      all.map((one) => one.ms - covered(one)),
      'before, between and after the steps',
    ),
  ];
}

/** Milliseconds during which at least one step was running. Steps can run in parallel. */
function covered({ run }: Timed): number {
  let [sum, until] = [0, 0];
  for (const { startedAt, endedAt } of run.steps) {
    if (startedAt === null || endedAt === null) continue;
    sum += Math.max(0, endedAt - Math.max(startedAt, until));
    until = Math.max(until, endedAt);
  }
  return sum;
}
