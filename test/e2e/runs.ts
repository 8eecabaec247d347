import type { LabView } from '../../shared/model/lab.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';
import type { RunView } from '../../shared/model/run.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';

/** Waits until a run has ended. @throws with its error if it failed */
export function finished(client: BackendClient, runId: string): Promise<RunView> {
  return new Promise((resolve, reject) => {
    const undo = client.subscribe('run', { runId }, (run) => {
      if (run.state === 'running' || run.state === 'undoing') return;
      queueMicrotask(() => undo());
      if (run.state === 'done') resolve(run);
      else reject(new Error(`${run.title}: ${run.state}. ${run.error?.message ?? ''} ${run.error?.detail ?? ''}`));
    });
  });
}

/**
 * Resumes, starts and reconnects the nodes that a test broke, and waits until the lab can lose a node again.
 * @throws with the last view after a minute
 */
export async function repairLab(client: BackendClient, lab: string): Promise<void> {
  const view = await client.call('lab.inspect', { lab });
  for (const { name: node, state, cut } of view.nodes) {
    if (state === 'paused') await client.call('node.act', { lab, node, action: 'resume' });
    if (state === 'stopped') await client.call('node.act', { lab, node, action: 'start' });
    if (cut) await client.call('node.act', { lab, node, action: 'reconnect' });
  }
  await until(client, lab, (seen) => computeVerdict(seen, seen.at).text === 'Can lose any 1 node');
}

/** Waits until `wanted` accepts the view of a lab. @throws with the last view after a minute */
export function until(client: BackendClient, lab: string, wanted: (view: LabView) => boolean): Promise<LabView> {
  return new Promise((resolve, reject) => {
    let seen: LabView | null = null;
    const timer = setTimeout(() => {
      undo();
      const headline = seen === null ? 'nothing' : computeVerdict(seen, seen.at).text;
      reject(new Error(`${lab} is not as wanted after a minute: ${headline}, ${JSON.stringify(seen?.warnings)}`));
    }, 60_000);
    const undo = client.subscribe('lab', { lab }, (view) => {
      seen = view;
      if (!wanted(view)) return;
      clearTimeout(timer);
      queueMicrotask(() => undo());
      resolve(view);
    });
  });
}

/** Waits until a database has a leader, and returns that node's name. @throws if there is none after a minute */
export async function leaderOf(client: BackendClient, lab: string, database: string): Promise<string> {
  const view = await until(client, lab, (seen) => findLeader(seen, database) !== null);
  return findLeader(view, database) ?? '';
}

function findLeader(view: LabView, database: string): string | null {
  const replicas = view.databases.find(({ id }) => id === database)?.replicas ?? [];
  return replicas.find(({ answers, leads }) => answers && leads)?.node ?? null;
}
