import { writeFileSync } from 'node:fs';
import type { Reporter, TestCase, TestError, TestResult } from '@playwright/test/reporter';
import { recordViolations } from '../../electron/setup/journal.mjs';
import { violationAnnotation } from './safety.ts';

interface FileResult {
  file: string;
  seconds: number;
  passed: number;
  failed: number;
  skipped: number;
  skips: { name: string; reason: string }[];
  failures: { name: string; text: string; violation: string | undefined }[];
}

/**
 * A Playwright reporter that writes the results of each test file as JSON to the file that `TEST_REPORT` names, in the
 * same format as `file-report.ts` does for Vitest. Playwright's own JSON report omits the time that hooks take, e.g. to
 * deploy a lab.
 */
export default class PageReport implements Reporter {
  readonly #files = new Map<string, FileResult>();
  readonly #startedAt = new Map<TestResult, number>();
  readonly #outside: { name: string; text: string }[] = [];

  onTestBegin(_test: TestCase, result: TestResult): void {
    this.#startedAt.set(result, Date.now());
  }

  onTestEnd(test: TestCase, result: TestResult): void {
    const { file } = test.location;
    const fileResult = this.#files.get(file) ?? {
      file,
      seconds: 0,
      passed: 0,
      failed: 0,
      skipped: 0,
      skips: [],
      failures: [],
    };
    this.#files.set(file, fileResult);
    fileResult.seconds += (Date.now() - (this.#startedAt.get(result) ?? Date.now())) / 1000;
    // The name is the title path from the project down, without the file, which the report lists separately.
    const name = test.titlePath().slice(1).toSpliced(1, 1).join(' › ');
    if (result.status === 'skipped') {
      fileResult.skipped++;
      fileResult.skips.push({ name, reason: test.annotations.find(({ type }) => type === 'skip')?.description ?? '' });
    } else if (test.outcome() === 'expected') fileResult.passed++;
    else {
      fileResult.failed++;
      const violation = result.annotations.find(({ type }) => type === violationAnnotation)?.description;
      const failure = { name, text: formatErrors(result.errors), violation };
      fileResult.failures.push(failure);
      recordViolations(file, [failure]);
    }
  }

  onError(error: TestError): void {
    this.#outside.push({ name: 'outside the tests', text: formatErrors([error]) });
  }

  onEnd(): void {
    const reportPath = process.env['TEST_REPORT'] ?? '';
    writeFileSync(reportPath, JSON.stringify({ files: [...this.#files.values()], outside: this.#outside }));
  }
}

const formatErrors = (errors: readonly TestError[]) =>
  errors.map(({ message, value }) => message ?? value ?? '').join('\n\n');
