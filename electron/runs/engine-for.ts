import type { LabRequest } from '../../shared/model/request.ts';
import type { Engine, Engines } from '../engines/engine.ts';

/** The engine of a new lab. @throws LabError 'input/*' | 'engine/*' if it cannot run this lab */
export async function engineFor(engines: Engines, { on, vm }: LabRequest): Promise<Engine> {
  const engine = await engines.at(on);
  if (vm) await engine.nodes.checkMachines?.();
  return engine;
}
