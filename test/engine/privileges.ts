import { expect } from 'vitest';

type Exec = (node: string, ...command: string[]) => Promise<{ readonly exitCode: number; readonly stdout: string }>;

/**
 * Checks that a node has exactly these capabilities and cannot get more: the bounding set (`CapBnd`) is the same, none
 * are inheritable, programs cannot gain privileges, system calls are filtered, and the settings of the machine are
 * read-only.
 * @param capabilities in the kernel's format, e.g. `0000000000003000` (capabilities(7), linux/capability.h)
 */
export async function expectPrivileges(exec: Exec, node: string, capabilities: string): Promise<void> {
  const none = '0'.repeat(capabilities.length);
  const { stdout } = await exec(node, 'grep', '-E', '^(Cap|NoNewPrivs|Seccomp:)', '/proc/1/status');
  expect(
    Object.fromEntries(
      stdout
        .trim()
        .split('\n')
        .map((line) => line.split(/:\s+/)),
    ),
  ).toEqual({
    CapInh: none,
    CapPrm: capabilities,
    CapEff: capabilities,
    CapBnd: capabilities,
    CapAmb: none,
    NoNewPrivs: '1',
    // 2 means that a filter is active (linux/seccomp.h).
    Seccomp: '2',
  });
  const written = await exec(node, 'sh', '-c', 'cat /proc/sys/kernel/core_pattern >/proc/sys/kernel/core_pattern');
  expect(written.exitCode).not.toBe(0);
}
