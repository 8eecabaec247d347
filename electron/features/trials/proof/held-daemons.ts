import type { FoundResources } from '../../../engines/found-resources.ts';
import type { NodeAccess } from '../../../engines/node-access.ts';
import { tryRead } from '../../../lib/try-read.ts';

/**
 * A daemon that somebody has stopped or paused by hand. Restarting its node undoes that, so a proof that kills the node
 * changes the lab.
 */
export interface HeldDaemon {
  readonly node: string;
  /** The name of its unit if it is stopped, or of its process if it is paused. */
  readonly name: string;
  readonly state: 'stopped' | 'paused';
}

/** The time that a node has to respond. */
const execTimeoutMs = 10_000;

/**
 * Prints the status of all runit services (sv(8)), the services that each unit stands for, and the names of the
 * processes in state T, i.e. stopped by a signal (proc_pid_status(5)).
 */
const script = `sv status /etc/service/* 2>/dev/null
grep -Hs '^X-Runit=' /usr/local/lib/systemd/system/*
grep -ls '^State:.T' /proc/[0-9]*/status | while read -r file; do grep -s '^Name:' "$file"; done`;

/** Returns the stopped and paused daemons of all running nodes. Nodes that do not respond are skipped. */
export async function findStoppedOrPausedDaemons(
  engine: Pick<NodeAccess, 'exec'>,
  { nodes }: FoundResources,
): Promise<readonly HeldDaemon[]> {
  const queries = nodes
    .filter(({ state }) => state === 'running')
    .map(async ({ id, node }) => {
      const result = await tryRead(engine.exec(id, ['sh', '-c', script], { timeoutMs: execTimeoutMs }));
      return result === undefined ? [] : parseHeldDaemons(node, result.stdout);
    });
  return (await Promise.all(queries)).flat();
}

/**
 * Parses the script's output, with lines such as `down: /etc/service/cron: 5s, normally up` and `Name: cron`. A service
 * with `want up` is skipped, because runit is already starting it. A line such as
 * `…/ovsdb-server.service:X-Runit=ovs-db` gives a service the name of its unit. Older images have no such lines.
 */
export function parseHeldDaemons(node: string, output: string): readonly HeldDaemon[] {
  const matchNames = (pattern: RegExp) => [...output.matchAll(pattern)].map(([, name = '']) => name);
  const unitByService = new Map(
    [...output.matchAll(/([^/\n]+?)(?:\.service)?:X-Runit=(.+)$/gm)].flatMap(([, unit = '', services = '']) =>
      services.split(' ').map((service) => [service, unit] as const),
    ),
  );
  const stoppedUnits = matchNames(/^down: \/etc\/service\/([^:]+): \d+s, normally up(?!, want up)/gm).map(
    (service) => unitByService.get(service) ?? service,
  );
  const toDaemons = (names: readonly string[], state: HeldDaemon['state']) =>
    [...new Set(names)].map((name) => ({ node, name, state }));
  return [...toDaemons(stoppedUnits, 'stopped'), ...toDaemons(matchNames(/^Name:\s+(.+)$/gm), 'paused')];
}

/** Describes a held daemon for users, e.g. `cron is paused on node-1`. */
export const describeHeldDaemon = ({ node, name, state }: HeldDaemon): string => `${name} is ${state} on ${node}`;
