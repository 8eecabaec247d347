import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ContractLab, signal } from './contract-lab.ts';
import { testNodes } from './node-contract.ts';
import { until } from './until.ts';

/**
 * Registers the engine contract's tests for running commands in a node, for their streams, and for copying files. On
 * real engines it also registers the tests that need a real node.
 */
export function testCommands(fixture: ContractLab): void {
  describe('commands', () => {
    let id = '';
    beforeAll(async () => {
      await fixture.twoNetworks();
      id = await fixture.engine.nodes.create(fixture.spec('node-1'), signal);
      await fixture.engine.nodes.start(id);
    });
    afterAll(() => fixture.clear());

    it('returns output and exit code, even if the command fails', async () => {
      const pieces: string[] = [];
      const command = ['sh', '-c', 'echo out; echo err >&2; exit 3'];
      const onOutput = (text: string) => void pieces.push(text);
      expect(await fixture.engine.exec(id, command, { timeoutMs: 5000, onOutput })).toEqual({
        exitCode: 3,
        stdout: 'out\n',
        stderr: 'err\n',
        timedOut: false,
      });
      expect(pieces.join('').split('\n').sort()).toEqual(['', 'err', 'out']);
    });

    it('passes input to a command', async () => {
      const stdin = `${'x'.repeat(100_000)}\nä§漢\n`;
      expect(await fixture.engine.exec(id, ['cat'], { timeoutMs: 5000, stdin })).toMatchObject({
        exitCode: 0,
        stdout: stdin,
      });
    });

    it('ends a command at its time limit', async () => {
      const startedAt = Date.now();
      const result = await fixture.engine.exec(id, ['sleep', '4241'], { timeoutMs: 300 });
      expect(result).toMatchObject({ timedOut: true });
      expect(Date.now() - startedAt).toBeLessThan(3000 * fixture.timeoutFactor);
    });

    it('ends a command when its signal fires', async () => {
      const abort = new AbortController();
      const result = fixture.engine.exec(id, ['sleep', '4242'], { timeoutMs: 60_000, signal: abort.signal });
      setTimeout(() => abort.abort(), 200);
      await expect(result).rejects.toMatchObject({ code: 'cancelled' });
    });

    it('fails if there is no such node', async () => {
      await expect(fixture.engine.exec('0123456789ab', ['true'], { timeoutMs: 5000 })).rejects.toMatchObject({
        code: 'engine/not-found',
      });
    });

    it('an attached command gets its input and the end of it, and returns its exit code', async () => {
      const attached = await fixture.engine.attach(id, ['cat'], { tty: false });
      let text = '';
      attached.onData((bytes) => (text += Buffer.from(bytes).toString()));
      const ended = new Promise<number | null>((resolve) => attached.onEnd(resolve));
      attached.write(Buffer.from('one '));
      await until(
        () => (text === 'one ' ? true : null),
        () => text,
      );
      attached.write(Buffer.from('two'));
      attached.endInput();
      expect([await ended, text]).toEqual([0, 'one two']);
      const other = await fixture.engine.attach(id, ['sh', '-c', 'exit 7'], { tty: false });
      expect(await new Promise((resolve) => other.onEnd(resolve))).toBe(7);
    });

    it('an attached command ends without an exit code if the node is killed', async () => {
      const attached = await fixture.engine.attach(id, ['cat'], { tty: false });
      const ended = new Promise<number | null>((resolve) => attached.onEnd(resolve));
      await fixture.engine.nodes.kill(id);
      expect(await ended).toBeNull();
      await expect(fixture.engine.attach(id, ['cat'], { tty: false })).rejects.toMatchObject({
        code: 'node/not-running',
      });
      await fixture.engine.nodes.start(id);
    });

    it('copies files into and out of a node', async () => {
      const content = Buffer.from([0, 1, 2, 255]);
      await fixture.engine.copyInto(id, [
        { path: '/etc/quorate/deep/file', content, mode: 0o600 },
        { path: '/etc/quorate/text', content: 'ä', mode: 0o755 },
      ]);
      expect(Buffer.from((await fixture.engine.copyFrom(id, '/etc/quorate/deep/file')) ?? [])).toEqual(content);
      expect(Buffer.from((await fixture.engine.copyFrom(id, '/etc/quorate/text')) ?? []).toString()).toBe('ä');
      expect(await fixture.engine.copyFrom(id, '/etc/quorate/none')).toBeNull();
      expect(await fixture.engine.copyTailFrom(id, '/etc/quorate/deep/file', 2)).toEqual({
        fileSize: 4,
        bytes: content.subarray(2),
      });
      expect(await fixture.engine.copyTailFrom(id, '/etc/quorate/none', 2)).toBeNull();
      expect(await fixture.engine.copyFolderFrom(id, '/etc/quorate/deep')).toEqual(new Map([['file', content]]));
      expect((await fixture.engine.copyFolderFrom(id, '/etc/quorate'))?.has('file')).toBe(false);
      expect(await fixture.engine.listFolder(id, '/etc/quorate')).toEqual(expect.arrayContaining(['deep', 'text']));
      expect(await fixture.engine.listFolder(id, '/etc/quorate/deep')).toEqual(['file']);
      expect(await fixture.engine.listFolder(id, '/etc/quorate/none')).toBeNull();
      expect(await fixture.engine.copyFolderFrom(id, '/etc/quorate/none')).toBeNull();
      await expect(fixture.engine.copyFolderFrom(id, '/etc/quorate/text')).rejects.toThrow('is not a folder');
    });

    it('writes a large file whole, or says that it has no faster way', async () => {
      const content = [Buffer.alloc(700, 'a'), Buffer.from('end')];
      const file = { path: '/var/tmp/large', mode: 0o640, uid: 0, gid: 0, size: 703, content };
      const wasCopied = await fixture.engine.copyLargeInto(id, file, new AbortController().signal);
      expect(await fixture.engine.copyFrom(id, file.path)).toEqual(wasCopied ? Buffer.concat(content) : null);
    });

    it('measures the usage of a running node', async () => {
      const { cpuPercent, memoryMiB } = await fixture.engine.stats(id);
      expect(cpuPercent).toBeGreaterThanOrEqual(0);
      expect(memoryMiB).toBeGreaterThan(0);
    });

    if (fixture.engineName !== 'fake')
      testNodes(() => ({ engine: fixture.engine, id, net: fixture.net }), fixture.engineName);
  });
}
