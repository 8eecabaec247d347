import { closeSync, constants, existsSync, openSync, readFileSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { runSystemProgram } from './command.ts';
import { writeDaemonLog } from './log.ts';
import { describeThrownValue } from './refusal.ts';
import { getRestartDelayMs } from './restart-delay.ts';
import { pollUntil } from './until.ts';

/**
 * A unit is a runit service that the MicroOVN daemon starts and stops. Units are named after MicroOVN's systemd units
 * where those exist. runit does not start a unit whose folder has a file `down`.
 */
export type Unit =
  | 'ovn-ovsdb-server-nb'
  | 'ovn-ovsdb-server-sb'
  | 'ovn-northd'
  | 'chassis'
  | 'switch-database'
  | 'switch';

export const allUnits: readonly Unit[] = [
  'ovn-northd',
  'chassis',
  'switch',
  'switch-database',
  'ovn-ovsdb-server-nb',
  'ovn-ovsdb-server-sb',
];

const SERVICES_FOLDER = '/etc/service';

/** Starts units, now and whenever the node starts. Does not wait until they are ready. */
export async function start(...names: readonly Unit[]): Promise<void> {
  for (const name of names) rmSync(join(SERVICES_FOLDER, name, 'down'), { force: true });
  await sendControl('up', names);
}

const postponedRestarts = new Set<Unit>();

/**
 * Restarts a unit if it is running. runit pauses for a second if a service exits within its first second. The restart
 * of a unit that has just started is therefore postponed, and this function returns without waiting for it.
 */
export async function restart(name: Unit): Promise<void> {
  if (postponedRestarts.has(name)) return;
  const delayMs = getRestartDelayMs(readFileSync(join(SERVICES_FOLDER, name, 'supervise', 'status')), Date.now());
  if (delayMs === 0) return sendControl('term', [name]);
  postponedRestarts.add(name);
  setTimeout(() => {
    postponedRestarts.delete(name);
    restart(name).catch((error: unknown) => writeDaemonLog(`restart of ${name}: ${describeThrownValue(error)}`));
  }, delayMs);
}

/** Tells runit not to restart the unit when it exits. */
export async function disableRestart(name: Unit): Promise<void> {
  await sendControl('once', [name]);
}

/** Stops units (kills them after 7 s), and does not start them with the node any more. */
export async function stop(...names: readonly Unit[]): Promise<void> {
  for (const name of names) writeFileSync(join(SERVICES_FOLDER, name, 'down'), '');
  const folders = names.map((name) => join(SERVICES_FOLDER, name));
  try {
    await runSystemProgram('sv', ['force-stop', ...folders], 15_000);
  } catch {
    // sv also fails if it has had to kill a unit (sv(8) of runit 2.2). This only fails if one is still not down.
    await runSystemProgram('sv', ['stop', ...folders], 15_000);
  }
}

/** Whether a unit starts with the node. */
export function isEnabled(name: Unit): boolean {
  return !existsSync(join(SERVICES_FOLDER, name, 'down'));
}

/** The letters that `sv` writes to `supervise/control` (runsv(8)). Writing them directly saves a process. */
const controlLetters = { up: 'u', term: 't', once: 'o' } as const;

async function sendControl(verb: keyof typeof controlLetters, names: readonly Unit[]): Promise<void> {
  for (const name of names) {
    // Right after the node has started, the supervisor of a service may not be ready.
    await pollUntil(`runit to supervise ${name}`, 5000, async () => {
      const control = openSync(
        join(SERVICES_FOLDER, name, 'supervise', 'control'),
        constants.O_WRONLY | constants.O_NONBLOCK,
      );
      try {
        writeSync(control, controlLetters[verb]);
      } finally {
        closeSync(control);
      }
      return true;
    });
  }
}
