import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { stripVTControlCharacters } from 'node:util';
import { beforeAll, describe, expect, test } from 'vitest';
import { formatShellLine } from '../../shared/text/shell-line.ts';
import { expectDownload, getDemoWorkload, type NodeExec } from '../engine/tunnels.ts';
import { createBareMachine, type BareMachine } from './bare-machine.ts';

/**
 * Runs the commands of the README on a machine that has nothing but Node, so that a missing step of the set-up fails.
 * The tests of a user build on each other. The output has the seconds since each command began: `-t "root.* deploys"`
 * measures the time to the first lab.
 */
const project = join(import.meta.dirname, '..', '..');
const { ensurePackages } = (await import(join(project, 'electron', 'setup', 'packages.mjs'))) as {
  ensurePackages(names: readonly string[]): Promise<string>;
};
const timeout = 900_000;
const canRun = process.platform === 'linux' && process.getuid?.() === 0;

const firstCommands = {
  root: 'npm start --yes deploy microovn',
  sudoer: 'npm start -- deploy microovn --yes',
  // In a terminal.
  typist: `script -qec 'npm start deploy microovn' /dev/null`,
};

describe.runIf(canRun).each(['root', 'sudoer', 'typist'] as const)('as %s on a bare Debian', { timeout }, (user) => {
  let machine: BareMachine;
  beforeAll(async () => {
    await ensurePackages(['mmdebstrap', 'debian-archive-keyring', 'slirp4netns']);
    machine = await createBareMachine(project, user, AbortSignal.timeout(timeout));
    return () => machine.close();
  }, timeout);

  /** Runs a command to its end, or until it prints a line that matches. Agrees to questions, and types the password. */
  async function run(command: string, until?: RegExp): Promise<{ code: unknown; output: string }> {
    const startedAt = performance.now();
    const child = machine.start(command);
    const closed = once(child, 'close');
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      if (text.includes('[Y/n]')) child.stdin.write('\n');
      if (text.includes('[sudo] password')) child.stdin.write(`${user}\n`);
    });
    let output = '';
    process.stdout.write(`${user}$ ${command}\n`);
    for await (const raw of createInterface({ input: child.stdout })) {
      const line = stripVTControlCharacters(raw);
      // Progress that a terminal overwrites.
      if (line.startsWith('… ')) continue;
      const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
      process.stdout.write(`${seconds.padStart(7)} s  ${line.replace(/token=\S+/, 'token=…')}\n`);
      output += `${line}\n`;
      if (until?.test(line) === true) return { code: null, output };
    }
    return { code: (await closed)[0], output };
  }

  test('without --yes and a terminal, npm start deploy changes nothing, and says what it needs', async () => {
    const { code, output } = await run('npm start deploy microovn');
    expect(output).toMatch(/docker\.io.*nothing was changed.*--yes/s);
    expect(code).toBe(3);
    expect((await run('test -e /usr/sbin/dockerd')).code).toBe(1);
  });

  test('one command sets up everything, deploys a lab and prints its state', async () => {
    const { code, output } = await run(firstCommands[user]);
    expect(code).toBe(0);
    expect(output.split('[Y/n]').length - 1, 'questions').toBe(user === 'typist' ? 1 : 0);
    expect(output).toContain('base image … quorate/base:trixie');
    expect(output).toMatch(/^microovn-1 \(MicroOVN\), complete/m);
    expect(output.match(/^node-\d +running/gm)).toHaveLength(3);
  });

  test('the workloads ping each other, also after a kill and a start', async () => {
    const ping = 'exec microovn-1 node-1 -- ping -c 3 -w 90 -I vm1 10.0.0.2';
    for (const words of [ping, 'kill microovn-1 node-2', 'start microovn-1 node-2', ping, 'destroy microovn-1'])
      expect((await run(`npm run -s quorate -- ${words} </dev/null`)).code, words).toBe(0);
  });

  if (user === 'root')
    describe('with Podman beside a stopped Docker', () => {
      const quorate = (words: string) => run(`npm run -s quorate -- ${words} </dev/null`);
      beforeAll(async () => {
        const install = 'apt-get update -qq && apt-get install -qq -y --no-install-recommends podman netavark';
        const stop =
          'kill $(cat /run/docker.pid) && timeout 60 sh -c "while [ -e /run/docker.pid ]; do sleep 0.1; done"';
        // As Docker leaves them, unless packets were forwarded before its first start.
        const filter = 'iptables -P FORWARD DROP && echo 1 >/proc/sys/net/bridge/bridge-nf-call-iptables';
        expect((await run(`${install} >/dev/null && ${stop} && ${filter}`)).code).toBe(0);
      }, timeout);

      test('a plain deploy is refused before its first step, with both fixes', async () => {
        const { code, output } = await quorate('deploy microovn');
        expect(output).toMatch(/^quorate: The packet filter .*\n +fix: `iptables .*`service docker start`\n$/);
        expect(code).not.toBe(0);
      });

      test('the first command starts Docker, and two workloads exchange 10 MB', async () => {
        const { code, output } = await run(firstCommands[user]);
        expect(output).toMatch(/container engine … docker /);
        expect(code).toBe(0);
        const exec: NodeExec = async (node, ...command) => {
          const ended = await quorate(formatShellLine(['exec', 'microovn-1', node, '--', ...command]));
          return { exitCode: Number(ended.code), stdout: ended.output, stderr: '' };
        };
        await expectDownload(exec, getDemoWorkload('node-1'), getDemoWorkload('node-2'), { bytes: 10_000_000 });
        expect((await quorate('destroy microovn-1')).code).toBe(0);
      });
    });

  if (user === 'sudoer')
    test('npm test installs what its suites need', async () => {
      const { code, output } = await run('npm test -y unit');
      expect(output).toMatch(/^[1-9]\d* passed, 0 failed/m);
      expect(code).toBe(0);
    });

  // Last, since the app keeps running and builds images.
  const [variables, reason] =
    user === 'typist'
      ? ['DISPLAY=:0 ELECTRON_MIRROR=http://127.0.0.1:9/', 'Electron could not be downloaded']
      : ['', 'there is no display'];
  test(`npm start serves the app to a browser if ${reason}`, async () => {
    const address = /^http:\/\/127\.0\.0\.1:\d+\//m;
    const { output } = await run(`${variables} npm start -y`, address);
    expect(output).toContain(`No window: ${reason}`);
    const page = `fetch("${address.exec(output)?.[0]}").then((page) => page.text())`;
    const title = await run(`node -e '${page}.then((text) => console.log(/<title>.*/.exec(text)[0]))'`);
    expect(title.output).toBe('<title>Quorate</title>\n');
  });
});
