import { LabError } from '../../../../shared/errors.ts';
import type { Found } from '../../../engines/found.ts';
import type { NodeAccess } from '../../../engines/node-access.ts';

/** A daemon that somebody has stopped or paused in a way that its node forgets when it starts. */
export interface HeldDaemon {
  readonly node: string;
  /** Of its runit service or its process. */
  readonly name: string;
  readonly state: 'stopped' | 'paused';
}

/** Milliseconds for a node to answer. */
const timeout = 10_000;

/**
 * Prints the services of runit that are meant to run and do not (sv(8)), and the names of processes in state T
 * (proc_pid_status(5)).
 */
const script = `sv status /etc/service/* 2>/dev/null
grep -ls '^State:.T' /proc/[0-9]*/status | while read -r file; do grep -s '^Name:' "$file"; done`;

/** The held daemons of all running nodes. Leaves out nodes that cannot be asked. */
export async function heldDaemons(engine: Pick<NodeAccess, 'exec'>, { nodes }: Found): Promise<readonly HeldDaemon[]> {
  const asked = nodes
    .filter(({ state }) => state === 'running')
    .map(async ({ id, node }) => {
      try {
        return readHeld(node, (await engine.exec(id, ['sh', '-c', script], { timeout })).stdout);
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        return [];
      }
    });
  return (await Promise.all(asked)).flat();
}

/**
 * Reads lines such as `down: /etc/service/cron: 5s, normally up` and `Name: cron`. With `want up`, runit is already
 * starting the service.
 */
export function readHeld(node: string, output: string): readonly HeldDaemon[] {
  const named = (pattern: RegExp, state: HeldDaemon['state']) =>
    [...new Set([...output.matchAll(pattern)].map(([, name = '']) => name))].map((name) => ({ node, name, state }));
  return [
    ...named(/^down: \/etc\/service\/([^:]+): \d+s, normally up(?!, want up)/gm, 'stopped'),
    ...named(/^Name:\s+(.+)$/gm, 'paused'),
  ];
}

export const heldWords = ({ node, name, state }: HeldDaemon): string => `${name} is ${state} on ${node}`;
