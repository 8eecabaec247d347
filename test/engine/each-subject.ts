import { describe, it } from 'vitest';
import type { SubjectSource } from './subjects.ts';

/** Defines the same tests for each engine. For one that this machine does not have, a skipped test says so. */
export function eachSubject(sources: readonly SubjectSource[], define: (source: SubjectSource) => void): void {
  for (const source of sources) {
    describe(`on ${source.name}`, () => {
      if (source.missing === undefined) define(source);
      else it('all tests', ({ skip }) => skip(source.missing));
    });
  }
}
