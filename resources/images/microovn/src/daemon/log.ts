/** Writes one line to the MicroOVN daemon's log, with the time in UTC. */
export function writeDaemonLog(text: string): void {
  process.stdout.write(`${new Date().toISOString()} ${text}\n`);
}
