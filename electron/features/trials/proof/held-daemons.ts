import { LabError } from '../../../../shared/errors.ts';
import type { FoundResources } from '../../../engines/found-resources.ts';
import type { NodeAccess } from '../../../engines/node-access.ts';

/**
 * A daemon that somebody has stopped or paused by hand. Restarting its node undoes that, so a proof that kills the node
 * changes the lab.
 */
export interface HeldDaemon {
  readonly node: string;
  /** The name of its runit service or of its process. */
  readonly name: string;
  readonly state: 'stopped' | 'paused';
}

/** The time that a node has to respond. */
const execTimeoutMs = 10_000;

/**
 * Prints the status of all runit services (sv(8)), and the names of the processes in state T, i.e. stopped by a signal
 * (proc_pid_status(5)).
 */
const script = `sv status /etc/service/* 2>/dev/null
grep -ls '^State:.T' /proc/[0-9]*/status | while read -r file; do grep -s '^Name:' "$file"; done`;

/** Returns the stopped and paused daemons of all running nodes. Nodes that do not respond are skipped. */
export async function findStoppedOrPausedDaemons(
  engine: Pick<NodeAccess, 'exec'>,
  { nodes }: FoundResources,
): Promise<readonly HeldDaemon[]> {
  const queries = nodes
    .filter(({ state }) => state === 'running')
    .map(async ({ id, node }) => {
      try {
        return parseHeldDaemons(
          node,
          (await engine.exec(id, ['sh', '-c', script], { timeoutMs: execTimeoutMs })).stdout,
        );
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        return [];
      }
    });
  return (await Promise.all(queries)).flat();
}

/**
 * Parses the script's output, with lines such as `down: /etc/service/cron: 5s, normally up` and `Name: cron`. A service
 * with `want up` is skipped, because runit is already starting it.
 */
export function parseHeldDaemons(node: string, output: string): readonly HeldDaemon[] {
  const matchDaemons = (pattern: RegExp, state: HeldDaemon['state']) =>
    [...new Set([...output.matchAll(pattern)].map(([, name = '']) => name))].map((name) => ({ node, name, state }));
  return [
    ...matchDaemons(/^down: \/etc\/service\/([^:]+): \d+s, normally up(?!, want up)/gm, 'stopped'),
    ...matchDaemons(/^Name:\s+(.+)$/gm, 'paused'),
  ];
}

/** Describes a held daemon for users, e.g. `cron is paused on node-1`. */
export const describeHeldDaemon = ({ node, name, state }: HeldDaemon): string => `${name} is ${state} on ${node}`;
