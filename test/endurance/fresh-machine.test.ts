import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { beforeAll, describe, expect, test } from 'vitest';
import { bareMachine, type BareMachine } from './bare-machine.ts';

/**
 * Runs the commands of the README on a machine that has nothing but Node, so that a missing step of the set-up fails. The tests of a user
 * build on each other. The output has the seconds since each command began: `-t "root .*lab"` measures the time to the first lab.
 */
const project = join(import.meta.dirname, '..', '..');
const { ensurePackages } = (await import(join(project, 'electron', 'setup', 'packages.mjs'))) as {
  ensurePackages(names: readonly string[]): Promise<string>;
};
const timeout = 900_000;
const canRun = process.platform === 'linux' && process.getuid?.() === 0;

describe.runIf(canRun).each(['root', 'ada'] as const)('as %s on a bare Debian', { timeout }, (user) => {
  let machine: BareMachine;
  beforeAll(async () => {
    await ensurePackages(['mmdebstrap', 'debian-archive-keyring', 'slirp4netns']);
    machine = await bareMachine(project, user, AbortSignal.timeout(timeout));
    return () => machine.close();
  }, timeout);

  /** Runs a command to its end, or until it prints a line that matches. */
  async function run(command: string, until?: RegExp): Promise<{ code: unknown; output: string }> {
    const startedAt = performance.now();
    const child = machine.start(command);
    const closed = once(child, 'close');
    let output = '';
    process.stdout.write(`${user}$ ${command}\n`);
    for await (const line of createInterface({ input: child.stdout })) {
      process.stdout.write(
        `${((performance.now() - startedAt) / 1000).toFixed(1).padStart(7)} s  ${line.replace(/token=\S+/, 'token=…')}\n`,
      );
      output += `${line}\n`;
      if (until?.test(line) === true) return { code: null, output };
    }
    return { code: (await closed)[0], output };
  }
  const quorate = (words: string) => run(`npm run -s quorate -- ${words}`);

  test('without --yes, npm start changes nothing, and says what it needs', async () => {
    const { code, output } = await run('npm start');
    expect(output).toMatch(/docker\.io.*nothing was changed.*--yes/s);
    expect(code).toBe(3);
    expect((await run('test -e /usr/sbin/dockerd')).code).toBe(1);
  });

  test('one command sets up everything, deploys a lab and prints its state', async () => {
    const command = user === 'root' ? 'npm start --yes deploy microovn' : 'npm start -- deploy microovn --yes';
    const { code, output } = await run(command);
    expect(code).toBe(0);
    expect(output).toContain('base image … quorate/base:trixie');
    expect(output).toMatch(/^microovn-1 \(MicroOVN\), complete/m);
    expect(output.match(/^node-\d +running/gm)).toHaveLength(3);
  });

  test('the workloads ping each other, also after a kill and a start', async () => {
    const ping = 'exec microovn-1 node-1 -- ping -c 3 -w 90 -I vm1 10.0.0.2';
    for (const words of [ping, 'kill microovn-1 node-2', 'start microovn-1 node-2', ping, 'destroy microovn-1'])
      expect((await quorate(words)).code, words).toBe(0);
  });

  test.runIf(user === 'ada')('npm test installs what its suites need', async () => {
    const { code, output } = await run('npm test -y unit');
    expect(output).toMatch(/^[1-9]\d* passed, 0 failed/m);
    expect(code).toBe(0);
  });

  // Last, since the app keeps running and builds images.
  test('without a display, npm start serves the app', async () => {
    const address = /^http:\/\/127\.0\.0\.1:\d+\//m;
    const { output } = await run('npm start -y', address);
    expect(output).toContain('No window: there is no display.');
    const page = await run(
      `node -e 'fetch("${address.exec(output)?.[0]}").then((page) => page.text()).then(console.log)'`,
    );
    expect(page.output).toContain('<title>Quorate</title>');
  });
});
