import { writeFileSync } from 'node:fs';
import type { SerializedError } from 'vitest';
import type { Reporter, TestCase, TestModule } from 'vitest/node';
import {
  appendToJournal,
  buildJournalEntry,
  passedEarlierSkipReason,
  recordViolations,
} from '../../electron/setup/journal.mjs';
import { findViolation } from './safety.ts';

/**
 * A Vitest reporter that writes the results of each test file as JSON to the file that `TEST_REPORT` names, in the
 * format of `Report` in `electron/setup/report.mjs`. Vitest's own JSON report omits the time that hooks take and errors
 * outside the tests. It also records passed files, and passed tests with the tag `independent`, so that a resumed run
 * can skip them, and violations of safety as soon as they happen, so that no interruption hides them.
 */
export class FileReport implements Reporter {
  onTestCaseResult(test: TestCase): void {
    recordViolations(test.module.moduleId, listFailures(test));
    if (test.tags.includes('independent') && test.result().state === 'passed')
      appendToJournal(buildJournalEntry(test.module.moduleId, test.fullName));
  }

  onTestModuleEnd(module: TestModule): void {
    // A cancelled run skips the remaining tests, so a file with skipped tests is not known to be complete.
    const { failed, skipped, failures } = summariseFile(module);
    recordViolations(module.moduleId, failures);
    if (failed + skipped === 0) appendToJournal(buildJournalEntry(module.moduleId));
  }

  onTestRunEnd(modules: readonly TestModule[], outside: readonly SerializedError[]): void {
    const failures = outside.map((error) => toFailure('outside the tests', [error]));
    recordViolations(process.cwd(), failures);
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

const toFailure = (name: string, errors: readonly SerializedError[]) => ({
  name,
  text: formatErrors(errors),
  violation: errors.map(findViolation).find((violation) => violation !== undefined),
});

function listFailures(test: TestCase) {
  const result = test.result();
  return result.state === 'failed' ? [toFailure(test.fullName, result.errors)] : [];
}

function summariseFile(module: TestModule) {
  const tests = [...module.children.allTests()];
  const failed = tests.flatMap(listFailures);
  // Collect errors from loading the file and from suite hooks. The tests that depend on them did not run.
  const setupFailures = [module, ...module.children.allSuites()].flatMap((part) => {
    const name = part.type === 'module' ? 'the file itself' : part.fullName;
    return part.errors().length > 0 ? [toFailure(name, part.errors())] : [];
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
const formatErrors = (errors: readonly SerializedError[]) =>
  errors
    .map(({ stack, message, diff }) => `${stack ?? message}\n${diff ?? ''}`.split('\n'))
    .map((lines) => lines.filter((line) => line !== '' && !line.includes('node_modules')).join('\n'))
    .join('\n\n');
