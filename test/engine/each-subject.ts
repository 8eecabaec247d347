import { describe, it } from 'vitest';
import type { EngineUnderTestSource } from './subjects.ts';

/**
 * Registers the same tests for each engine under test. An engine that this machine does not have gets one skipped test,
 * which gives the reason.
 */
export function describeEachEngine(
  sources: readonly EngineUnderTestSource[],
  define: (source: EngineUnderTestSource) => void,
): void {
  for (const source of sources) {
    describe(`on ${source.name}`, () => {
      if (source.missing === undefined) define(source);
      else it('all tests', ({ skip }) => skip(source.missing));
    });
  }
}
