import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Engine } from '../../electron/engines/engine.ts';
import { Terminals } from '../../electron/features/terminals/terminals.ts';
import type { NodeImageSubject } from './node-base-subjects.ts';
import { openUserTerminal, type UserTerminal } from './node-base-terminal.ts';
import { openEngine } from './open-engine.ts';
import { buildCli, quorate } from './quorate.ts';
import { listAllowArguments } from './allow-needs.ts';

/** The most rows that a greeting may take of the terminal's 16. */
const maxGreetingRows = 7;

/** Edits a new file with arrow keys, backspace and letters outside ASCII, and checks what was saved. */
async function expectEditorWorks(terminal: UserTerminal, editor: string): Promise<void> {
  await terminal.run('file=$(mktemp -u)');
  terminal.type(`${editor} $file\r`);
  await terminal.waitFor((text) => text.includes('~\n~'));
  const { left, up } = terminal.getArrowKeys();
  terminal.type(`ihéllo\rsecond${up}${left}${left}\x7f\x7fü\x1b:wq\r`);
  await terminal.waitForPrompt();
  expect(await terminal.run('cat $file'), editor).toBe('hülo\nsecond');
}

/** Presses Tab at the `^` of each line, and waits for the rest of the line. */
async function expectCompletions(terminal: UserTerminal, lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    await terminal.clear();
    terminal.type(line.replace(/\^.*/, '\t'));
    await terminal.waitFor((text) => !text.includes('\n') && text.endsWith(` ${line.replace('^', '')}`));
  }
}

/** Returns the items in one row of a greeting, which continues on lines without a label. */
const readGreetingRow = (greeting: string, label: string) =>
  new RegExp(`^  ${label} +(.*(?:\\n {12}.*)?)`, 'm').exec(greeting)?.[1]?.split(/\s{2,}/) ?? [];

/** Registers the tests that hold a node image to the common base. They run in a real lab, in the app's terminal. */
export function describeNodeImage(subject: NodeImageSubject): void {
  const { image, deploy, action, node = 'node-1', pages, programWithoutPage = 'ls', completions, user } = subject;
  const lab = `shell-${image}-${process.pid}`;
  let engine: Engine;
  let terminals: Terminals;
  let nodeId: string;
  let terminalCount = 0;

  const runScript = (script: string) => engine.exec(nodeId, ['bash', '-c', script], { timeoutMs: 120_000 });
  const openTerminal = async () => {
    const terminal = await openUserTerminal(terminals, lab, node, `terminal-${(terminalCount += 1)}`);
    return { ...terminal, greeting: (await terminal.waitForPrompt()).replace(/\n?.*$/, '') };
  };

  describe(`the image ${image}`, () => {
    beforeAll(async () => {
      await buildCli();
      engine = await openEngine();
      terminals = new Terminals({ engine });
      const [kind = '', ...options] = deploy.split(' ');
      expect(await quorate('deploy', kind, ...options, ...listAllowArguments(kind), '--name', lab)).toMatchObject({
        exitCode: 0,
      });
      if (action !== undefined) expect(await quorate('do', lab, action, node, '--yes')).toMatchObject({ exitCode: 0 });
      const found = (await engine.list(lab)).nodes.find((one) => one.node === node);
      nodeId = found?.id ?? '';
      const images = (await engine.images.list()).filter(({ usedBy }) => usedBy.includes(found?.name ?? ''));
      expect(images.map(({ tag }) => tag)).toContainEqual(expect.stringMatching(`^quorate/(own-)?${image}:`));
    }, 600_000);

    afterAll(async () => {
      await terminals.dispose();
      engine.close();
      await quorate('destroy', lab, '--yes');
    });

    it('greets once, and names services, configuration and logs that exist', async () => {
      const { greeting, run } = await openTerminal();
      const [heading, ...rows] = greeting.split('\n');
      expect(heading).toMatch(new RegExp(`^${node}\\b.* the lab ${lab} \\(.+\\)$`));
      expect(rows.length, greeting).toBeLessThan(maxGreetingRows);
      // The rest of a line that was too long would not be indented.
      for (const row of rows) expect(row).toMatch(/^ {2}/);
      const [services = [], config = [], logs = []] = ['Services', 'Config', 'Logs'].map((label) =>
        readGreetingRow(greeting, label),
      );
      expect([services, config, logs], greeting).not.toContainEqual([]);
      const paths = [...config, ...logs].filter((item) => item.startsWith('/'));
      expect(await runScript(`ls -d ${paths.join(' ')} && systemctl cat ${services.join(' ')}`)).toMatchObject({
        exitCode: 0,
      });
      expect(await runScript(`systemctl is-active ${services[0]}`)).toMatchObject({ stdout: 'active\n' });
      expect((await runScript(`${logs[0]} -n 1`)).stdout).toMatch(/^\w{3} \d\d \d\d:\d\d:\d\d \S+ \S+: /m);
      expect(await run('bash -l')).toBe('');
      expect(await run('sudo -i')).toBe('');
    });

    it('has working editors and a pager', async () => {
      const terminal = await openTerminal();
      for (const editor of ['vi', 'vim']) await expectEditorWorks(terminal, editor);
      terminal.type('$EDITOR $file\r');
      await terminal.waitFor((text) => text.includes('GNU nano') && text.includes('hülo'));
      terminal.type('\x18');
      await terminal.waitForPrompt();
      terminal.type('less $file\r');
      await terminal.waitFor((text) => text.includes('hülo') && text.includes('(END)'));
    });

    it("has the product's manual pages, and explains one that is missing", async () => {
      const { stdout } = await runScript(`for page in ${pages.join(' ')}; do man $page | grep -cim 1 '^NAME'; done`);
      expect(stdout).toBe('1\n'.repeat(pages.length));
      expect((await runScript(`man -k ${pages[0]}`)).stdout).toMatch(new RegExp(`^${pages[0]} \\(\\d\\) +- \\w`, 'm'));
      expect(await runScript(`man ${programWithoutPage}`)).toMatchObject({
        exitCode: 16,
        stderr: expect.stringContaining(`Use: ${programWithoutPage} --help`) as string,
      });
    });

    it("completes the product's commands", async () => {
      if (subject.createObject !== undefined)
        expect(await runScript(subject.createObject)).toMatchObject({ exitCode: 0 });
      await expectCompletions(await openTerminal(), completions);
    });

    if (user !== undefined)
      it(`gives the user ${user} the same shell`, async () => {
        const terminal = await openTerminal();
        expect(await terminal.run(`sudo -iu ${user}`)).toBe('');
        expect(await terminal.run('id -un')).toBe(user);
        await expectEditorWorks(terminal, 'vi');
        await expectCompletions(
          terminal,
          completions.filter((line) => !line.startsWith('sudo ')),
        );
        expect(await terminal.run('ssh node-2')).toContain(`quorate shell ${lab} NODE`);
        expect(await terminal.run(`whatis ${pages[0]}`)).toContain(`${pages[0]} (1)`);
      });

    it('says what to use instead of a command that cannot work, without pretending to have it', async () => {
      const { run } = await openTerminal();
      expect(await run('ssh node-2; echo $?')).toMatch(new RegExp(`quorate shell ${lab} NODE\\n.*\\n127$`));
      expect(await run('sudo reboot')).toContain(`quorate restart ${lab} ${node}`);
      expect(await run('modprobe none')).toContain('shares the kernel');
      expect(await run('htop')).toContain('apt install');
      expect(await run('command -v ssh scp dnf ufw firewall-cmd hostnamectl docker')).toBe('');
    });

    it('has the everyday tools, and leaves the configuration files of their packages alone', async () => {
      const changed = await runScript("dpkg --verify bash base-files bash-completion man-db vim-tiny | grep ' c /'");
      expect(changed.stdout).toBe('');
      const { stdout, stderr } = await runScript(
        await readFile(join(import.meta.dirname, 'node-base-tools.sh'), 'utf8'),
      );
      expect(stdout.trimEnd().split('\n'), stderr).toEqual([
        'curl, jq: 42',
        'nc: {"answer": 42}',
        'ss: "ncat"',
        'lsof: cncat',
        'dig: 192.0.2.7',
        'strace: "response", O_RDONLY',
        'slim: the page of the test, macros',
        'installed later: the program of the test',
      ]);
    });

    // The rest does not depend on the image, so one is enough.
    if (image !== 'ovn') return;

    it('gives the advice in `quorate exec` too, and no greeting', async () => {
      for (const command of [['scp'], ['sh', '-c', 'scp a b'], ['bash', '-lc', 'scp a b'], ['sudo', 'scp']]) {
        const { exitCode, stderr } = await quorate('exec', lab, node, '--', ...command);
        expect(exitCode).not.toBe(0);
        expect(stderr.split(`quorate cp ${lab} ${node}:PATH`), command.join(' ')).toHaveLength(2);
      }
      expect(await quorate('exec', lab, node, '--', 'bash', '-lic', 'echo only')).toMatchObject({ stdout: 'only\n' });
    });

    it('does not greet again after a restart of the node', async () => {
      const terminal = await openTerminal();
      expect(await quorate('restart', lab, node)).toMatchObject({ exitCode: 0 });
      await terminal.waitFor((text) => text.includes('This is a new shell.'));
      expect((await terminal.waitForPrompt()).split('a node of the lab')).toHaveLength(2);
    });
  });
}
