import { isSocketListening } from '../../electron/lib/socket-listening.ts';
import type { HeldMachine } from './hold-machine.ts';

/** What happens to an engine on a laptop. README.md says how each event differs from the real one. */
export interface Laptop {
  /** Kills the engine and its containers at once. */
  powerOff(): Promise<void>;
  /** Starts the machine, and waits until the engine responds. */
  boot(): Promise<void>;
  /** Quits the engine `docker` in the regular way, which stops its containers, and waits until it has exited. */
  quitEngine(): Promise<void>;
  /** Starts the engine after `quitEngine`, and waits until it responds. */
  startEngine(): Promise<void>;
  /** Freezes the engine and its containers until `wake`, together with these other processes, such as the backend. */
  sleep(pids?: readonly number[]): Promise<void>;
  wake(): Promise<void>;
}

/** Creates the {@link Laptop} of a machine. `queryEngine` must resolve once the engine has responded. */
export function createLaptop(
  machine: HeldMachine,
  queryEngine: () => Promise<unknown>,
  startTimeoutMs: number,
): Laptop {
  const runScript = async (script: string) => {
    const { exitCode, stderr } = await machine.run(['sh', '-ec', script]);
    if (exitCode !== 0) throw new Error(`${script} ended with ${exitCode}: ${stderr}`);
  };
  const waitForEngine = async () => {
    await machine.waitUntil(() => isSocketListening(machine.socketPath), startTimeoutMs);
    await queryEngine();
  };
  return {
    powerOff: () => machine.send('power-off'),
    boot: () => machine.send('boot').then(waitForEngine),
    quitEngine: () => runScript('pid=$(cat /run/docker.pid); kill "$pid"; tail --pid "$pid" -s 0.1 -f /dev/null'),
    startEngine: () => runScript('echo >/run/start-engine').then(waitForEngine),
    sleep: (pids) => machine.send('sleep', pids),
    wake: () => machine.send('wake'),
  };
}
