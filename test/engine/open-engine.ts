import { detectEngine, createNotReadyError } from '../../electron/engines/discovery/detect.ts';
import type { Engine } from '../../electron/engines/engine.ts';

/** Connects to this machine's container engine. @throws LabError 'engine/unreachable' | 'engine/denied' with the fix */
export async function openEngine(): Promise<Engine> {
  const { engine, health, close } = await detectEngine();
  if (engine === null) throw createNotReadyError(health);
  return { ...engine, close: () => void close() };
}
