import { writeFileSync } from 'node:fs';
import type { SerializedError } from 'vitest';
import type { Reporter, TestCase, TestModule } from 'vitest/node';
import { entryOf, notePassed, passedEarlier } from '../../electron/setup/journal.mjs';

/**
 * Writes what each test file came to, as JSON to the file that `TEST_REPORT` names: `Report` in
 * `electron/setup/report.mjs`. Vitest's own JSON has neither the time that hooks take nor what failed outside the
 * tests.
 */
export class FileReport implements Reporter {
  onTestCaseResult(test: TestCase): void {
    if (test.tags.includes('independent') && test.result().state === 'passed')
      notePassed(entryOf(test.module.moduleId, test.fullName));
  }

  onTestModuleEnd(module: TestModule): void {
    // A cancelled run skips the remaining tests, so a file with skipped tests is not known to be complete.
    const { failed, skipped } = fileOf(module);
    if (failed + skipped === 0) notePassed(entryOf(module.moduleId));
  }

  onTestRunEnd(modules: readonly TestModule[], outside: readonly SerializedError[]): void {
    const failures = outside.map((error) => ({ name: 'outside the tests', text: textOf([error]) }));
    writeFileSync(process.env['TEST_REPORT'] ?? '', JSON.stringify({ files: modules.map(fileOf), outside: failures }));
  }
}

function hasPassed(test: TestCase): boolean {
  const result = test.result();
  return result.state === 'passed' || (result.state === 'skipped' && result.note === passedEarlier);
}

function fileOf(module: TestModule) {
  const tests = [...module.children.allTests()];
  const failed = tests.flatMap((test) => {
    const { state, errors } = test.result();
    return state === 'failed' ? [{ name: test.fullName, text: textOf(errors) }] : [];
  });
  // A file that does not load, and hooks around the tests: those they are for did not run.
  const around = [module, ...module.children.allSuites()].flatMap((part) => {
    const name = part.type === 'module' ? 'the file itself' : part.fullName;
    return part.errors().length > 0 ? [{ name, text: textOf(part.errors()) }] : [];
  });
  const skips = tests.flatMap((test) => {
    const result = test.result();
    if (hasPassed(test) || result.state === 'failed') return [];
    const note = result.state === 'skipped' ? result.note : undefined;
    return [{ name: test.fullName, reason: note ?? (around.length > 0 ? 'A hook failed, see below.' : '') }];
  });
  const { collectDuration, duration } = module.diagnostic();
  return {
    file: module.moduleId,
    seconds: (collectDuration + duration) / 1000,
    passed: tests.filter(hasPassed).length,
    failed: failed.length + around.length,
    skipped: skips.length,
    skips,
    failures: [...failed, ...around],
  };
}

/** Without Vitest's own calls, which are most of a stack. */
const textOf = (errors: readonly SerializedError[] | undefined) =>
  (errors ?? [])
    .map(({ stack, message, diff }) => `${stack ?? message}\n${diff ?? ''}`.split('\n'))
    .map((lines) => lines.filter((line) => line !== '' && !line.includes('node_modules')).join('\n'))
    .join('\n\n');
