import type { Reporter, TestModule, Vitest } from 'vitest/node';

/** Fails a run whose `-t` matches no test. Vitest would skip them all and call that a success. */
export class NameFilterReport implements Reporter {
  #pattern: RegExp | undefined;

  onInit({ config }: Vitest): void {
    this.#pattern = config.testNamePattern;
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    const pattern = this.#pattern;
    const names = modules.flatMap(({ children }) => [...children.allTests()].map(({ fullName }) => fullName));
    if (pattern === undefined || names.some((name) => pattern.test(name.replaceAll(' > ', ' ')))) return;
    console.error(`No test matches "${pattern.source}". A name in these files is, for example: ${names.at(-1)}`);
    process.exitCode = 1;
  }
}
