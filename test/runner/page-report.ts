import { writeFileSync } from 'node:fs';
import type { Reporter, TestCase, TestError, TestResult } from '@playwright/test/reporter';

interface FileResult {
  file: string;
  seconds: number;
  passed: number;
  failed: number;
  skipped: number;
  skips: { name: string; reason: string }[];
  failures: { name: string; text: string }[];
}

/**
 * Writes what `file-report.ts` writes for Vitest, to the file that `TEST_REPORT` names: Playwright's own JSON does not
 * have the time that hooks take, e.g. to bring up a lab.
 */
export default class PageReport implements Reporter {
  readonly #files = new Map<string, FileResult>();
  readonly #begun = new Map<TestResult, number>();
  readonly #outside: { name: string; text: string }[] = [];

  onTestBegin(_test: TestCase, result: TestResult): void {
    this.#begun.set(result, Date.now());
  }

  onTestEnd(test: TestCase, result: TestResult): void {
    const { file } = test.location;
    const sum = this.#files.get(file) ?? {
      file,
      seconds: 0,
      passed: 0,
      failed: 0,
      skipped: 0,
      skips: [],
      failures: [],
    };
    this.#files.set(file, sum);
    sum.seconds += (Date.now() - (this.#begun.get(result) ?? Date.now())) / 1000;
    // From the project down, without the file, which is told beside it.
    const name = test.titlePath().slice(1).toSpliced(1, 1).join(' › ');
    if (result.status === 'skipped') {
      sum.skipped++;
      sum.skips.push({ name, reason: test.annotations.find(({ type }) => type === 'skip')?.description ?? '' });
    } else if (test.outcome() === 'expected') sum.passed++;
    else {
      sum.failed++;
      sum.failures.push({ name, text: textOf(result.errors) });
    }
  }

  onError(error: TestError): void {
    this.#outside.push({ name: 'outside the tests', text: textOf([error]) });
  }

  onEnd(): void {
    const to = process.env['TEST_REPORT'] ?? '';
    writeFileSync(to, JSON.stringify({ files: [...this.#files.values()], outside: this.#outside }));
  }
}

const textOf = (errors: readonly TestError[]) =>
  errors.map(({ message, value }) => message ?? value ?? '').join('\n\n');
