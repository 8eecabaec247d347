import { readFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import type { Engine } from '../../electron/engines/engine.ts';
import type { AttachedProcess } from '../../electron/engines/node-access.ts';
import type { EngineUnderTestSource } from './subjects.ts';
import { until } from './until.ts';

interface RunningNode {
  readonly engine: Engine;
  readonly id: string;
  /** The first two bytes of the node's subnets. */
  readonly net: string;
}

/**
 * Registers the engine contract's tests that need a real node: its interfaces, privileges, limits, processes and
 * terminals.
 * @param kind the engine. With `vm`, the node has its own kernel. With `incus`, it is unprivileged, and its user IDs
 *   differ from the host's
 */
export function testNodes(current: () => RunningNode, kind: EngineUnderTestSource['name']): void {
  const isMachine = kind === 'vm';
  const isContainer = kind === 'docker' || kind === 'podman';
  const run = async (script: string): Promise<string> => {
    const { engine, id } = current();
    const result = await engine.exec(id, ['sh', '-c', script], { timeoutMs: 10_000 });
    expect(result).toMatchObject({ exitCode: 0 });
    return result.stdout.trim();
  };
  /** Returns the command lines of all processes in the node. */
  const processes = () => run('head -v -c 4096 /proc/[0-9]*/cmdline 2>/dev/null | tr "\\0" " "; true');
  const timeoutFactor = () => current().engine.traits.timeoutFactor ?? 1;
  const waitForExit = (commandPrefix: string) =>
    until(
      async () => ((await processes()).split('\n').some((line) => line.startsWith(commandPrefix)) ? null : true),
      () => commandPrefix,
      4000 * timeoutFactor(),
    );
  const collectOutput = (attached: AttachedProcess) => {
    const got = { text: '', bytes: 0, ended: new Promise<number | null>((resolve) => attached.onEnd(resolve)) };
    attached.onData((bytes) => {
      got.bytes += bytes.length;
      got.text = (got.text + Buffer.from(bytes).toString()).slice(-10_000);
    });
    return got;
  };

  describe('a real node', () => {
    it('has its interfaces in the requested order, static addresses, its name and environment', async () => {
      const { net } = current();
      const routes = (await run('cat /proc/net/route')).split('\n').map((line) => line.split('\t'));
      const hex = (third: number) => {
        const [a, b] = net.split('.');
        return [third, b, a]
          .map((byte) => Number(byte).toString(16).padStart(2, '0'))
          .join('')
          .toUpperCase();
      };
      expect(routes.find(([, to]) => to === `00${hex(32)}`)?.[0]).toBe('eth1');
      expect(routes.find(([, to]) => to === `00${hex(31)}`)?.[0]).toBe('eth0');
      // The underlay is internal, so the default route uses mgmt. Only Docker and Podman containers have a default
      // route.
      expect(routes.filter(([, to]) => to === '00000000').map(([name]) => name)).toEqual(isContainer ? ['eth0'] : []);
      const local = await run('grep -B1 "host LOCAL" /proc/net/fib_trie');
      expect(local).toContain(`${net}.31.11\n`);
      expect(local).toContain(`${net}.32.11\n`);
      expect(await run('hostname; echo "$QUORATE_TEST"')).toBe('node-1\na b');
    });

    it('has exactly the requested capabilities, no new privileges, and tun', async ({ skip }) => {
      skip(!isContainer, 'Only for containers of Docker and Podman.');
      const status = await run('grep -E "^(CapEff|CapBnd|NoNewPrivs)" /proc/1/status /proc/self/status');
      // Bits 12 and 13: CAP_NET_ADMIN, CAP_NET_RAW (linux/capability.h).
      const facts = [...status.matchAll(/(CapEff|CapBnd|NoNewPrivs):\s*(\w+)/g)].map(([, name, value]) => [
        name,
        value,
      ]);
      const once = [
        ['CapEff', '0000000000003000'],
        ['CapBnd', '0000000000003000'],
        ['NoNewPrivs', '1'],
      ];
      const ordered = (list: unknown[]) => list.map((each) => JSON.stringify(each)).sort();
      expect(ordered(facts)).toEqual(ordered([...once, ...once]));
      expect(await run('test -c /dev/net/tun && echo tun')).toBe('tun');
    });

    it('has limits on memory and processes', async ({ skip }) => {
      skip(!isContainer, 'Only for containers of Docker and Podman.');
      const either = (v1: string, v2: string) =>
        run(`cat /sys/fs/cgroup/${v1} 2>/dev/null || cat /sys/fs/cgroup/${v2}`);
      expect(await either('memory/memory.limit_in_bytes', 'memory.max')).toBe(String(64 * 1024 * 1024));
      expect(await either('pids/pids.max', 'pids.max')).toBe('50');
    });

    it('has a kernel of its own, tun, and not more memory than it was given', async ({ skip }) => {
      skip(!isMachine, 'Only for virtual machines.');
      expect(await run('cat /proc/sys/kernel/random/boot_id')).not.toBe(
        (await readFile('/proc/sys/kernel/random/boot_id', 'utf8')).trim(),
      );
      expect(await run('test -c /dev/net/tun && echo tun')).toBe('tun');
      const [, kibibytes] = /^MemTotal:\s+(\d+)/.exec(await run('cat /proc/meminfo')) ?? [];
      expect(Number(kibibytes) / 1024).toBeLessThan(64 + 96);
    });

    it('is unprivileged, and has tun', async ({ skip }) => {
      skip(kind !== 'incus', 'Only for containers of Incus.');
      // Root in the node is another user outside of it.
      expect(await run('cat /proc/self/uid_map')).toMatch(/^0 +1\d+ /);
      expect(await run('test -c /dev/net/tun && echo tun')).toBe('tun');
    });

    it('has a limit on open files, an empty /run, and an init that reaps zombies', async () => {
      expect(await run('ulimit -n; ulimit -Hn')).toBe('4096\n4096');
      expect(await run('grep " /run " /proc/mounts')).toMatch(/^tmpfs \/run tmpfs rw,/);
      // The node's first process reaps orphans, so no zombies remain.
      await run('(sh -c "sleep 0.1 & exec true" &) ; true');
      await until(async () =>
        (await run('grep -c "^State:.Z" /proc/[0-9]*/status | grep -c ":1$" || true')) === '0' ? true : null,
      );
    });

    it('ends a command with all its children at the time limit', async () => {
      const { engine, id } = current();
      const command = ['sh', '-c', 'trap "" TERM; sleep 5151 & sleep 5152; sleep 5153'];
      const result = await engine.exec(id, command, { timeoutMs: 300 });
      expect(result).toMatchObject({ timedOut: true });
      for (const each of ['sleep 5151', 'sleep 5152', 'sleep 5153']) await waitForExit(each);
    });

    it('ends a command with all its children when its signal fires, even immediately', async () => {
      const { engine, id } = current();
      for (const delay of [0, 20, 300]) {
        const abort = new AbortController();
        const command = ['sh', '-c', 'sleep 5251 & sleep 5252'];
        const result = engine.exec(id, command, { timeoutMs: 60_000, signal: abort.signal });
        setTimeout(() => abort.abort(), delay);
        await expect(result).rejects.toMatchObject({ code: 'cancelled' });
        await waitForExit('sleep 525');
      }
    });

    it('keeps a daemon running when the command that started it is killed', async () => {
      const { engine, id } = current();
      const attached = await engine.attach(id, ['sh', '-c', 'setsid -f sleep 5351; sleep 5352'], { tty: false });
      await until(async () => ((await processes()).includes('sleep 5352') ? true : null));
      await attached.kill();
      await waitForExit('sleep 5352');
      expect(await processes()).toContain('sleep 5351');
    });

    it('has terminals with the requested size, which echo input, can be resized, and end when killed', async () => {
      const { engine, id } = current();
      const attached = await engine.attach(id, ['bash', '--norc', '-i'], { tty: true, cols: 100, rows: 30 });
      const got = collectOutput(attached);
      attached.write(Buffer.from('stty size; sleep 5451 &\n'));
      await until(
        () => (/30 100\r/.test(got.text) ? true : null),
        () => got.text,
      );
      expect(got.text).toContain('stty size');
      await attached.resize(77, 22);
      attached.write(Buffer.from('stty size\n'));
      await until(
        () => (/22 77\r/.test(got.text) ? true : null),
        () => got.text,
      );
      await attached.kill();
      await got.ended;
      await waitForExit('bash --norc');
      await waitForExit('sleep 5451');
      await expect(attached.resize(80, 24)).resolves.toBeUndefined();
    });

    it('separates stderr from stdout if there is no terminal', async () => {
      const { engine, id } = current();
      const attached = await engine.attach(id, ['sh', '-c', 'echo out; echo err >&2; exit 5'], { tty: false });
      let errors = '';
      attached.onStderr((bytes) => (errors += Buffer.from(bytes).toString()));
      const got = collectOutput(attached);
      expect([await got.ended, got.text, errors]).toEqual([5, 'out\n', 'err\n']);
    });

    it.each([false, true])('blocks a program with endless output while its reader is paused (tty: %s)', async (tty) => {
      const { engine, id } = current();
      const attached = await engine.attach(id, ['yes', 'q'.repeat(1000)], { tty });
      const got = collectOutput(attached);
      await until(
        () => (got.bytes > 1_000_000 ? true : null),
        () => got.bytes,
      );
      attached.pause();
      const bytesAtPause = got.bytes;
      const before = process.memoryUsage().rss;
      // When the engine's buffers are full, the program sleeps in its write.
      const asleep =
        'for p in $(grep -la "^yes" /proc/[0-9]*/cmdline | cut -d/ -f3); do grep State /proc/$p/status; done';
      await until(async () => (/S \(sleeping\)/.test(await run(`${asleep}; true`)) ? true : null));
      expect(got.bytes).toBe(bytesAtPause);
      expect(process.memoryUsage().rss - before).toBeLessThan(50_000_000);
      attached.resume();
      await until(
        () => (got.bytes > bytesAtPause + 1_000_000 ? true : null),
        () => got.bytes,
      );
      attached.pause();
      await attached.kill();
      await waitForExit('yes');
    });

    it('limits the collected output of a command', async () => {
      const { engine, id } = current();
      const result = await engine.exec(id, ['yes'], { timeoutMs: 1500 });
      expect(result.timedOut).toBe(true);
      expect(result.stdout.length).toBeLessThan(20 * 1024 * 1024);
    });
  });
}
