import { spawn } from 'node:child_process';

/** Starts processes that each keep a processor busy, and end by themselves if the test dies. Returns their stop. */
export function startBusyProcesses(count: number, limitMs: number): () => void {
  const loop = `for (const end = Date.now() + ${limitMs}; Date.now() < end; );`;
  const processes = Array.from({ length: count }, () => spawn(process.execPath, ['-e', loop]));
  return () => processes.forEach((one) => one.kill());
}
