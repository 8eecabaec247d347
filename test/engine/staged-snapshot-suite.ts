import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import type { StagedNode } from '../../electron/engines/engine.ts';
import type { NodeSpec } from '../../electron/engines/specs.ts';
import { ContractLab, signal } from './contract-lab.ts';
import type { EngineUnderTestSource } from './subjects.ts';
import { until } from './until.ts';

/**
 * Lists every file with all that a snapshot has to preserve. An image stores times in whole seconds. Hard links are
 * found by their inode, because overlayfs does not lower the link count of an image's file when a link is removed.
 */
const listFiles = `
  find /etc /opt /root /srv /usr/share/doc /usr/bin /var/lib/data -xdev ! -path /etc ! -path /etc/hosts \\
      ! -path /etc/hostname ! -path /etc/resolv.conf ! -path /etc/mtab \\
    \\( -type d -printf '%p %m %U:%G\\n' -o -printf '%p %y %m %U:%G %s %Ts %l\\n' \\) | sort
  find /opt /srv /usr/bin /var/lib/data -type f -links +1 -printf '%D:%i %p\\n' | sort |
    awk '{ count[$1]++; links[$1] = links[$1] " " $2 } END { for (i in count) if (count[i] > 1) print links[i] }' | sort
  find /opt /srv /etc/issue /var/lib/data -type f -print0 | sort -z | xargs -0 md5sum`;

/** Creates files of every kind in the current folder. */
const createFiles = `
  mkdir -p kept/deep renamed/inside removed/inside becomes-file empty
  for file in kept/deep/same renamed/inside/file removed/inside/file rewritten becomes-folder linked mode owner; do
    echo "$file" > "$file"
  done
  echo odd > "$(printf 'a b\\n\\\\303 \\377')"; echo dash > ./-rf
  ln linked renamed/inside/hard-link; ln -s /etc/passwd absolute-link; mkfifo pipe
  truncate -s 8M sparse; echo end >> sparse; head -c 4096 /dev/zero > mapped`;

/** Changes those files in every way, also without changing a size or a modification time. */
const changeFiles = `
  mv renamed moved; rm -r removed; rmdir becomes-file; echo file > becomes-file
  rm becomes-folder; mkdir becomes-folder; echo new > becomes-folder/new
  cp -p rewritten /tmp/time; echo REWRITTEN > rewritten; touch -r /tmp/time rewritten
  chmod 4711 mode; chown 12345:54321 owner; ln -sf nowhere absolute-link; chmod 1770 empty`;

/** Maps the file `mapped`, and for each line of input writes that line to the mapping, which is no system call. */
const writeThroughMapping = `
  my ($mmap, $read) = \`uname -m\` =~ /x86/ ? (9, 0) : (222, 63);
  open my $file, '+<', "$ARGV[0]/mapped" or die $!;
  my $address = syscall $mmap, 0, 4096, 3, 1, fileno $file, 0;
  syswrite STDOUT, "written\\n" while syscall($read, 0, $address, 4096) > 0;`;

/** Registers the tests of `snapshots.stage`, which compare a restored node with the node at the time of its pause. */
export function testStagedSnapshots(source: EngineUnderTestSource): void {
  const fixture = new ContractLab(source);
  const { lab } = fixture;
  const folders = ['/srv', '/var/lib/data'];
  const spec = (change: Partial<NodeSpec> = {}) =>
    fixture.spec('node-1', {
      volumes: [{ name: `${lab}-node-1-data`, path: '/var/lib/data' }],
      needs: ['all-files', 'file-modes', 'namespaces'],
      ...change,
    });
  let id = '';

  async function run(script: string, ...args: readonly string[]): Promise<string> {
    const command = ['sh', '-ec', script, 'sh', ...args];
    const { exitCode, stdout, stderr } = await fixture.engine.exec(id, command, { timeoutMs: 60_000 });
    expect(exitCode, stderr).toBe(0);
    return stdout;
  }
  async function runInFolders(script: string): Promise<void> {
    for (const folder of folders) await run(`cd "$1"; ${script}`, folder);
  }
  /** Waits until the files are so old that a copy of them is not repeated anyway. */
  const letFilesAge = () => run('sleep 3');
  async function startNode(change?: Partial<NodeSpec>): Promise<void> {
    id = await fixture.engine.nodes.create(spec(change), signal);
    await fixture.engine.nodes.start(id);
  }
  async function stage(name: string): Promise<StagedNode> {
    await fixture.engine.snapshots.begin({ lab, name }, '');
    const staged = await fixture.engine.snapshots.stage(id, { lab, name }, signal);
    if (staged === null) throw new Error('The engine does not stage nodes.');
    return staged;
  }
  async function updatePaused(staged: StagedNode): Promise<void> {
    await fixture.engine.nodes.pause(id);
    await staged.update('paused', signal).finally(() => fixture.engine.nodes.unpause(id));
  }
  /** Finishes the snapshot, restores it, and expects the files that the node had at the pause. */
  async function expectExactRestore(staged: StagedNode, name: string): Promise<void> {
    const filesAtPause = await run(listFiles);
    await updatePaused(staged);
    await runInFolders('echo later > after-the-pause');
    await staged.save(signal);
    await fixture.engine.nodes.remove(id);
    await startNode({ snapshot: name });
    expect(await run(listFiles)).toBe(filesAtPause);
  }
  const docker = async (...args: readonly string[]) => (await promisify(execFile)('docker', args)).stdout.trim();
  const listStagingContainers = () =>
    docker('ps', '-aq', '--filter=label=io.quorate.staging=yes', `--filter=label=io.quorate.snapshot-of=${lab}`);

  beforeAll(async () => {
    await fixture.open();
    await fixture.twoNetworks();
  }, 600_000);
  beforeEach(() => startNode());
  afterEach(async () => {
    await fixture.removeNodes();
    for (const snapshot of await fixture.engine.snapshots.list(lab)) await fixture.engine.snapshots.remove(snapshot);
    for (const volume of await fixture.engine.volumes.list(lab)) await fixture.engine.volumes.remove(volume);
  });
  afterAll(() => fixture.close());

  it('saves every change between the first copy and the pause, also of a restored node', async () => {
    await runInFolders(createFiles);
    await run('rm -r /usr/share/doc/tar /usr/bin/yes; echo changed >> /etc/issue');
    await letFilesAge();
    const staged = await stage('first');
    await runInFolders(changeFiles);
    await run('rm -r /usr/share/doc/sed; mkdir /usr/share/doc/sed; chmod 700 /usr/bin/tac; ln /usr/bin/nl /opt/nl');
    await expectExactRestore(staged, 'first');
    expect(await listStagingContainers()).toBe('');

    await runInFolders('echo again >> kept/deep/same; rm -r moved');
    await expectExactRestore(await stage('second'), 'second');
  });

  it('saves what a program writes through a memory mapping', async () => {
    await runInFolders(createFiles);
    let writeCount = 0;
    const writers = await Promise.all(
      folders.map((folder) => fixture.engine.attach(id, ['perl', '-e', writeThroughMapping, folder], { tty: false })),
    );
    for (const writer of writers) writer.onData(() => (writeCount += 1));
    const write = async (text: string) => {
      writeCount = 0;
      for (const writer of writers) writer.write(Buffer.from(text));
      await until(
        () => writeCount === writers.length || null,
        () => writeCount,
      );
    };
    // Creating a container flushes the file system, so the page must become dirty after that.
    const staged = await stage('first');
    await write('first');
    await letFilesAge();
    await staged.update('running', signal);
    await write('second');
    await expectExactRestore(staged, 'first');
    expect(await run('head -qc 6 /srv/mapped /var/lib/data/mapped')).toBe('secondsecond');
  });

  it('copies a paused node while somebody reads its files through the engine', async () => {
    const staged = await stage('first');
    await fixture.engine.nodes.pause(id);
    const reading = new AbortController();
    const readUntilAborted = async () => {
      while (!reading.signal.aborted) await fixture.engine.copyFrom(id, '/etc/passwd');
    };
    const reads = Promise.all([readUntilAborted(), readUntilAborted()]);
    try {
      for (let round = 0; round < 30; round++) await expect(staged.update('paused', signal)).resolves.toBeUndefined();
    } finally {
      reading.abort();
      await reads;
    }
  });

  it('stores only what the node has changed, with the command and environment of the node', async () => {
    const staged = await stage('first');
    await updatePaused(staged);
    await staged.save(signal);
    const format = '{{.Config.Entrypoint}} {{.Config.Cmd}} {{.Config.Env}} {{.Config.User}}';
    expect(await docker('inspect', '-f', format, `quorate-snapshot/${lab}/node-1:first`)).toBe(
      await docker('inspect', '-f', format, id),
    );
    const [snapshot] = await fixture.engine.snapshots.list(lab);
    expect(snapshot?.savedNodes[0]?.bytes).toBeLessThan(200_000);
  });

  it('refuses a node in which a mount hides files, and leaves nothing of it', async () => {
    await run('echo hidden > /srv/file; mount -t tmpfs tmpfs /srv');
    await expect(stage('first')).rejects.toMatchObject({
      code: 'engine/refused',
      message: 'node-1 could not be copied. A mount on /srv hides a part of its disk.',
    });
    expect(await listStagingContainers()).toBe('');
    expect(await docker('volume', 'ls', '-q', `--filter=label=io.quorate.copy-of=${lab}-node-1-data`)).toBe('');
  });

  it('refuses a copy that is not exact, because the node has replaced tar', async () => {
    await run('cp /usr/bin/true /usr/bin/tar');
    const staged = await stage('first');
    await run('echo new > /srv/file');
    await expect(updatePaused(staged)).rejects.toMatchObject({ code: 'engine/refused' });
    await staged.discard();
  });

  it.each(['remove', 'markOperation'] as const)('has its abandoned container removed by %s', async (call) => {
    // The removal of a volume would remove the container anyway.
    await fixture.removeNodes();
    await startNode({ volumes: [] });
    await stage('first');
    expect(await listStagingContainers()).not.toBe('');
    await fixture.engine.snapshots[call]({ lab, name: 'first' }, null);
    expect(await listStagingContainers()).toBe('');
  });
}
