import { writeFileSync } from 'node:fs';
import type { SerializedError } from 'vitest';
import type { Reporter, TestCase, TestModule } from 'vitest/node';
import { buildJournalEntry, recordJournalPass, passedEarlierSkipReason } from '../../electron/setup/journal.mjs';

/**
 * A Vitest reporter that writes the results of each test file as JSON to the file that `TEST_REPORT` names, in the
 * format of `Report` in `electron/setup/report.mjs`. Vitest's own JSON report omits the time that hooks take and errors
 * outside the tests. It also records passed files, and passed tests with the tag `independent`, so that a resumed run
 * can skip them.
 */
export class FileReport implements Reporter {
  onTestCaseResult(test: TestCase): void {
    if (test.tags.includes('independent') && test.result().state === 'passed')
      recordJournalPass(buildJournalEntry(test.module.moduleId, test.fullName));
  }

  onTestModuleEnd(module: TestModule): void {
    // A cancelled run skips the remaining tests, so a file with skipped tests is not known to be complete.
    const { failed, skipped } = summariseFile(module);
    if (failed + skipped === 0) recordJournalPass(buildJournalEntry(module.moduleId));
  }

  onTestRunEnd(modules: readonly TestModule[], outside: readonly SerializedError[]): void {
    const failures = outside.map((error) => ({ name: 'outside the tests', text: formatErrors([error]) }));
    writeFileSync(
      process.env['TEST_REPORT'] ?? '',
      JSON.stringify({ files: modules.map(summariseFile), outside: failures }),
    );
  }
}

function hasPassed(test: TestCase): boolean {
  const result = test.result();
  return result.state === 'passed' || (result.state === 'skipped' && result.note === passedEarlierSkipReason);
}

function summariseFile(module: TestModule) {
  const tests = [...module.children.allTests()];
  const failed = tests.flatMap((test) => {
    const { state, errors } = test.result();
    return state === 'failed' ? [{ name: test.fullName, text: formatErrors(errors) }] : [];
  });
  // Collect errors from loading the file and from suite hooks. The tests that depend on them did not run.
  const setupFailures = [module, ...module.children.allSuites()].flatMap((part) => {
    const name = part.type === 'module' ? 'the file itself' : part.fullName;
    return part.errors().length > 0 ? [{ name, text: formatErrors(part.errors()) }] : [];
  });
  const skips = tests.flatMap((test) => {
    const result = test.result();
    if (hasPassed(test) || result.state === 'failed') return [];
    const note = result.state === 'skipped' ? result.note : undefined;
    return [{ name: test.fullName, reason: note ?? (setupFailures.length > 0 ? 'A hook failed, see below.' : '') }];
  });
  const { collectDuration, duration } = module.diagnostic();
  return {
    file: module.moduleId,
    seconds: (collectDuration + duration) / 1000,
    passed: tests.filter(hasPassed).length,
    failed: failed.length + setupFailures.length,
    skipped: skips.length,
    skips,
    failures: [...failed, ...setupFailures],
  };
}

/** Formats errors with their stacks and diffs. Frames in `node_modules`, which make up most of a stack, are omitted. */
const formatErrors = (errors: readonly SerializedError[] | undefined) =>
  (errors ?? [])
    .map(({ stack, message, diff }) => `${stack ?? message}\n${diff ?? ''}`.split('\n'))
    .map((lines) => lines.filter((line) => line !== '' && !line.includes('node_modules')).join('\n'))
    .join('\n\n');
