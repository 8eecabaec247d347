import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, statSync, truncateSync, appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { startLocalNode, type LocalNode } from '../../../test/fakes/engines/local-node.ts';
import { pretendPlatform } from '../../../test/fakes/platform.ts';
import { encodeCopyFrame } from '../../engines/nodes/copy-frames.ts';
import { FileDrafts } from '../../lib/files/drafts.ts';
import { runCopyCommand } from './copy.ts';

let node: LocalNode;
let notes: string[];
const at = (...names: string[]) => join(node.folder, ...names);
const sh = (script: string, folder = '') =>
  execFileSync('bash', ['-ec', script], { cwd: at(folder), encoding: 'latin1' });

beforeEach(async ({ skip }) => {
  skip(process.platform !== 'linux', 'The programs of this machine stand for those of a node.');
  node = await startLocalNode();
  notes = [];
});
afterEach(() => {
  sh('chmod -R u+rwx .');
  node.remove();
});

function run(direction: 'in' | 'out', from: string, to: string, signal = new AbortController().signal) {
  const [source, target] = [`${node.folder}/${from}`, `${node.folder}/${to}`];
  const stream = { write: (line: string) => notes.push(line) };
  const detectEngine = () => Promise.resolve({ state: 'ready' } as EngineHealth);
  const withBackend = () => Promise.reject(new Error('A name needs no backend.'));
  const cli = { engine: node.engine, detectEngine, withBackend, signal, stdout: stream, stderr: stream };
  return direction === 'in'
    ? runCopyCommand(cli, 'a', source, `node-1:${target}`, {})
    : runCopyCommand(cli, 'a', `node-1:${source}`, target, {});
}

/** Types, modes, owners, numbers of names, texts of links, and contents. */
const stateOf = (folder = '') =>
  sh(
    `find . -printf '%p %y %m %U:%G %l' ! -type d -printf ' %n' , -printf '\\n' | sort; find . -type f -exec md5sum {} + | sort`,
    folder,
  );

const asRoot = (script: string) => `[ "$(id -u)" != 0 ] || { ${script}; }`;
const tree = 'mkdir -p s/d/e; echo new >s/a; echo new >s/d/b; ln -s a s/l';

/** What exists, the source, and the target. */
const allowed: Record<string, readonly [string, string, string]> = {
  'a new file': ['echo new >s; chmod 751 s', 's', 't'],
  'an empty file over a long one': [': >s; seq 9999 >t', 's', 't'],
  'a file into a folder': ['echo new >s; mkdir t', 's', 't/'],
  'over a private file': [`echo new >s; echo old >t; chmod 600 t; ${asRoot('chown 65534:65533 t')}`, 's', 't'],
  'over a longer file with two names': ['echo new >s; seq 9999 >t; ln t u', 's', 't'],
  'over a shorter file with two names': ['seq 999999 >s; echo old >t; ln t u', 's', 't'],
  'through links': ['echo new >s; mkdir d; echo old >d/real; ln -s d/real u; ln -s u t', 's', 't'],
  'into a link to a folder': [`${tree}; mkdir d; ln -s d t`, 's', 't'],
  'to a device': [`echo new >s; ${asRoot('mknod t c 1 3 || true')}`, 's', 't'],
  'a new folder': [`${tree}; mkfifo s/p; ln s/a s/twin; ln -s /nowhere s/dangling`, 's', 't/'],
  'a folder into one that has it': [
    `${tree}; mkdir -p t/s/d; chmod 700 t/s; echo old | tee t/s/l t/s/own real >t/s/d/b; chmod 600 t/s/d/b; ln -s ../../real t/s/a`,
    's',
    't',
  ],
  'the contents of a folder': [`${tree}; mkdir t; ln -s other t/l`, 's/.', 't'],
  'read-only folders': [`${tree}; chmod 444 s/a; chmod 555 s/d s`, 's', 't'],
  'a file in a read-only folder': ['echo new >s; mkdir t; echo old >t/s; chmod 555 t', 's', 't'],
  'odd names': [
    `mkdir -p s t/s; for n in -rf '*' $'a\\nb' $'\\xff\\xfe' ' ' "'\\$(x)" 0 $(printf %0255d 1); do mkdir "s/$n" "t/s/$n"; echo new >"s/$n/$n"; done`,
    's',
    't',
  ],
};

const refused: Record<string, readonly [string, string, string, string]> = {
  'through a dangling link': ['echo new >s; ln -s nowhere t', 's', 't', 'dangling link'],
  'a folder over a file': [`${tree}; mkdir -p t/s; echo old | tee t/s/a >t/s/d`, 's', 't', 't/s/d: Cannot overwrite'],
  'a folder over a link': [`${tree}; mkdir -p t/s else; ln -s ../../else t/s/d`, 's', 't', 't/s/d: Cannot overwrite'],
  'a file over a folder': [`${tree}; mkdir -p t/s/d/b`, 's', 't', 't/s/d/b: Cannot overwrite'],
  'into a missing folder': ['echo new >s', 's', 'no/t', 'uch file or directory'],
  'a missing source': ['echo old >t', 's', 't', 'uch file or directory'],
};

const wordsOf = (copying: Promise<unknown>) =>
  copying.then(
    () => 'no error',
    (error: { message: string; detail?: string }) => `${error.message} ${error.detail}`,
  );

describe.each(['in', 'out'] as const)('cp %s', (direction) => {
  it.each(Object.entries(allowed))('does what cp -r does: %s', async (_title, [before, from, to]) => {
    for (const side of ['ours', 'theirs']) sh(`mkdir ${side}; cd ${side}; ${before}`);
    sh(`cp -r ${from} ${to}`, 'theirs');
    await run(direction, `ours/${from}`, `ours/${to}`);
    expect(stateOf('ours')).toBe(stateOf('theirs'));
  });

  it.each(Object.entries(refused))('changes nothing where cp -r fails: %s', async (_title, [before, from, to, why]) => {
    sh(before);
    const state = stateOf();
    expect(await wordsOf(run(direction, from, to))).toContain(why);
    expect(stateOf()).toBe(state);
    expect(spawnSync('cp', ['-r', from, to], { cwd: at() }).status).toBe(1);
  });

  it('does not replace a pipe by a link, although cp -r does', async () => {
    sh(`${tree}; mkdir -p t/s; mkfifo t/s/l`);
    const state = stateOf();
    expect(await wordsOf(run(direction, 's', 't'))).toContain('t/s/l: Only a file');
    expect(stateOf()).toBe(state);
  });

  it('keeps the holes of a file', async () => {
    sh('truncate -s 20M s; echo middle >>s; truncate -s 40M s');
    await run(direction, 's', 't');
    sh('cmp s t');
    expect(statSync(at('t')).blocks * 512).toBeLessThan(2 ** 20);
  });

  it('writes to a pipe, with the holes', async () => {
    sh('seq 99999 >s; truncate -s 2M s; mkfifo t');
    const read = text(spawn('cat', [at('t')]).stdout);
    await run(direction, 's', 't');
    expect([(await read) === readFileSync(at('s'), 'utf8'), statSync(at('t')).isFIFO()]).toEqual([true, true]);
  });

  it('changes nothing and leaves nothing if it is cancelled', async () => {
    sh('mkdir -p s/b t/s; echo new | tee s/a s/b/c >s/z; echo old >t/s/a; mkfifo t/s/z');
    const [state, stop] = [stateOf(), new AbortController()];
    // It waits at the pipe, which has no reader. An engine ends such a program with SIGHUP.
    const copying = wordsOf(run(direction, 's', 't', stop.signal));
    await vi.waitUntil(() => sh('find t -name c') !== '', { timeout: 9000 });
    stop.abort();
    node.signalProgram('SIGHUP');
    expect(await copying).toContain('Cancelled');
    await vi.waitUntil(() => node.programs.running === 0, { timeout: 9000 });
    expect(stateOf()).toBe(state);
  });
});

describe('a large file for a node', () => {
  beforeEach(() => void sh('mkdir s; seq 5000000 >s/large; chmod 750 s/large; echo after >s/more'));

  it('replaces a file, which keeps its mode', async () => {
    sh('echo old >t; chmod 604 t');
    await run('in', 's/large', 't');
    expect(sh('cmp s/large t; stat -c %a t; ls -A')).toBe('604\ns\nt\n');
  });

  it.each(['writes it', 'has no faster way', 'fails in the middle', 'gives it another mode'])(
    'arrives if the engine %s',
    async (how) => {
      const write = node.engine.copyLargeInto;
      const spy = vi.spyOn(node.engine, 'copyLargeInto').mockImplementation(async (id, file, signal) => {
        if (how === 'has no faster way') return false;
        await write(id, how === 'gives it another mode' ? { ...file, mode: 0o600 } : file, signal);
        if (how !== 'fails in the middle') return true;
        truncateSync(file.path, 1000);
        throw new Error('broken');
      });
      await run('in', 's', 't');
      expect([stateOf('t'), readdirSync(at()), spy.mock.calls.length]).toEqual([stateOf('s'), ['s', 't'], 1]);
    },
  );
});

describe('a source that changes', () => {
  /** Starts a copy of a long file, and calls `change` when its first bytes are on their way. */
  function changing(direction: 'in' | 'out', change: () => void) {
    sh('head -c 30M /dev/zero >s; echo old >t');
    const start = node.engine.onAttach;
    let isChanged = false;
    const once = (bytes: Uint8Array) => {
      if (isChanged || bytes.length < 1000) return;
      isChanged = true;
      change();
    };
    node.engine.onAttach = (program) => {
      start(program);
      if (direction === 'in') program.onInput(once);
      else {
        const print = program.print.bind(program);
        program.print = (bytes) => (once(Buffer.from(bytes)), print(bytes));
      }
    };
    return run(direction, 's', 't');
  }

  it.each(['in', 'out'] as const)('is copied %s as long as it was if it grows', async (direction) => {
    await changing(direction, () => appendFileSync(at('s'), 'more'));
    expect([statSync(at('t')).size, notes]).toEqual([30 * 2 ** 20, [`${at('s')} changed while it was read.\n`]]);
  });

  it.each(['in', 'out'] as const)('is not copied %s if it shrinks', async (direction) => {
    expect(await wordsOf(changing(direction, () => truncateSync(at('s'), 5)))).toContain('became shorter');
    expect([readFileSync(at('t'), 'utf8'), readdirSync(at())]).toEqual(['old\n', ['s', 't']]);
  });
});

describe('a node that sends something else', () => {
  const entry = (type: 'D' | 'F' | 'L', path: string) => encodeCopyFrame(type, 0o755, Buffer.from(path));
  const [root, bytes, end] = [entry('D', ''), encodeCopyFrame('B', 0, Buffer.from('theirs')), encodeCopyFrame('E')];
  const outside = () => entry('L', `l\0${at('outside')}`);

  it.each<[string, () => Buffer[], RegExp]>([
    ['a path that leads up', () => [root, entry('F', '../../outside/x'), bytes, end], /sent the path/],
    ['the folder above', () => [root, entry('D', '..'), entry('F', '../x'), bytes, end], /sent the path/],
    ['an absolute path', () => [root, entry('F', at('outside', 'x')), bytes, end], /sent the path/],
    ['a file below its own link', () => [root, outside(), entry('F', 'l/x'), bytes, end], /sent the path/],
    [
      'a folder over its own link',
      () => [root, outside(), entry('D', 'l'), entry('F', 'l/x'), bytes, end],
      /already exists|has appeared/,
    ],
    ['a name of its own for the copy', () => [entry('F', 'x'), bytes, end], /sent the path/],
    ['a link as the copy', () => [entry('L', `\0${at('outside')}`), end], /sent the path/],
    ['no end', () => [root, entry('F', 'x'), bytes], /sent only a part/],
    ['no frames', () => [Buffer.from('hello\n')], /sent "hello"/],
  ])('writes nothing outside the target: %s', async (_title, frames, why) => {
    for (const folder of ['t', 'outside']) mkdirSync(at(folder));
    node.engine.onAttach = (program) =>
      void setImmediate(() => {
        program.print(Buffer.concat(frames()));
        program.exit(0);
      });
    await expect(run('out', 's', 't')).rejects.toThrow(why);
    expect(readdirSync(at('t'))).toEqual([]);
    // Merged into a folder that exists.
    await expect(run('out', 's/.', 't')).rejects.toThrow(why);
    expect([readdirSync(at()), readdirSync(at('outside'))]).toEqual([['outside', 't'], []]);
  });
});

describe('on Windows', () => {
  it('makes scripts and Linux programs executable in the node', async () => {
    sh("mkdir s; echo '#!/bin/sh' >s/script; printf '\\177ELF' >s/program; echo text >s/text; : >s/empty");
    pretendPlatform('win32');
    await run('in', 's', 't');
    expect(sh('find . -type f -perm -100 | sort', 't')).toBe('./program\n./script\n');
  });

  it('reports the names that it cannot store, and copies the rest', async () => {
    sh('mkdir -p s/aux/d; for name in a a:b aux/d/file z; do echo $name >s/$name; done');
    pretendPlatform('win32');
    const message = await wordsOf(run('out', 's', 't'));
    expect(message.match(/\S+(?= was left out)/g)).toEqual(['a:b', 'aux']);
    expect(sh('ls; cat *', 't')).toBe('a\nz\na\nz\n');
  });

  it('refuses a single file whose name it cannot store, unless the copy gets another name', async () => {
    sh('echo new >a:b; mkdir t');
    pretendPlatform('win32');
    await expect(run('out', 'a:b', 't')).rejects.toThrow('cannot store the name a:b');
    await run('out', 'a:b', 't/a-b');
    expect(readdirSync(at('t'))).toEqual(['a-b']);
  });
});

it('skips a name that differs from another only in case, but only where case is ignored', async () => {
  sh('mkdir s t; echo first >s/NAME; echo second >s/name');
  await run('out', 's', 'both');
  expect(readdirSync(at('both'))).toEqual(['NAME', 'name']);

  const ignoresCase = vi.spyOn(FileDrafts.prototype, 'isCaseIgnoredIn').mockReturnValue(true);
  onTestFinished(() => ignoresCase.mockRestore());
  expect(await wordsOf(run('out', 's/.', 't'))).toMatch(/name was left out.* differs from NAME only in case/);
  expect(sh('ls; cat *', 't')).toBe('NAME\nfirst\n');
});
