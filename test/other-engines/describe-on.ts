import { afterAll, beforeAll, describe } from 'vitest';
import { buildCli, testStateEnvironment } from '../engine/quorate.ts';
import type { OtherEngineName } from './catalog.ts';
import { startOtherEngine, findUnavailabilityReason, type OtherEngine } from './other-engine.ts';

/**
 * Registers a suite whose tests run on an additional engine, not the machine's own. While they run, `process.env`
 * selects that engine, so `quorate()` and `openEngine()` use it. If this machine cannot provide it, the reason is
 * printed and the tests are skipped.
 * @param images folders of `resources/images` that the tests need
 * @param define defines the tests. Its argument returns the engine while they run
 * @param prepareMore provides what else the tests need. If it throws an `EngineUnavailableError`, they are skipped
 */
export async function describeOnOtherEngine(
  name: OtherEngineName,
  images: readonly string[],
  define: (other: () => OtherEngine) => void,
  prepareMore?: () => Promise<unknown>,
): Promise<void> {
  const why = await findUnavailabilityReason(name, prepareMore);
  if (why !== null) process.stderr.write(`The tests on the other engine "${name}" are skipped: ${why}.\n`);
  describe.skipIf(why !== null)(why === null ? `on ${name}` : `on ${name} (${why})`, () => {
    let other: OtherEngine | undefined;
    const before = { ...process.env };
    const stateBefore = { ...testStateEnvironment };
    beforeAll(async () => {
      await buildCli();
      other = await startOtherEngine(name);
      await other.provideImages(images);
      Object.assign(process.env, other.environment);
      testStateEnvironment.XDG_STATE_HOME = other.environment['XDG_STATE_HOME'] ?? '';
    }, 1_200_000);
    afterAll(async () => {
      for (const key of Object.keys(other?.environment ?? {})) {
        if (before[key] === undefined) delete process.env[key];
        else process.env[key] = before[key];
      }
      Object.assign(testStateEnvironment, stateBefore);
      await other?.stop();
    });
    define(() => {
      if (other === undefined) throw new Error(`${name} only runs during its tests.`);
      return other;
    });
  });
}
