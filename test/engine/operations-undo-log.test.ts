import { afterAll, beforeAll, expect, test } from 'vitest';
import { recordingPath } from '../released/recordings.ts';
import { quorateOk } from './operated-lab.ts';
import { buildCli, quorate } from './quorate.ts';

const lab = `undo-log-${process.pid}`;
const undo = '/var/lib/disk-faults/undo';
const sh = (script: string) => quorateOk('exec', lab, 'node-1', '--', 'bash', '-ec', script);

beforeAll(async () => {
  await buildCli();
  await quorateOk('deploy', 'etcd', '--name', lab, '--nodes', '1', '--set', 'diskFaults=true');
  await sh('mkdir /data');
}, 600_000);
afterAll(() => quorate('destroy', lab, '--yes'), 120_000);

/** Starts a program after a power failure, with far less memory than the largest log has bytes. */
const restart = `
  echo $RANDOM$RANDOM >/var/lib/disk-faults/power
  (ulimit -v 40000; with-faults --run /data /bin/true true)`;

/**
 * Runs Perl code that writes to /data/file as `F`, and undoes these writes. The log is copied while the writer still
 * runs, as a power failure would leave it, so that the test does not depend on how fast the engine kills a node.
 * @returns the size of the log
 */
async function writeAndUndo(code: string): Promise<number> {
  const output = await sh(`
    export inode=$(stat -c %i /data/file)
    with-faults --run /data /usr/bin/perl perl -MIO::Handle -e '
      open F, "+<", "/data/file" or die;
      ${code};
      exec "cp -al ${undo}/*/$ENV{inode} ${undo}/*/$ENV{inode}.log $ARGV[0]"' "$(mktemp -d /var/tmp/left.XXXX)"
    stat -c %s /var/tmp/left.*/*.log
    cmp -s /data/file /root/expected && exit 1
    mv /var/tmp/left.* ${undo}/
    ${restart}
    cmp /data/file /root/expected >&2`);
  return Number(output);
}

const newFile = (bytes: number) =>
  sh(`rm -f /data/file; head -c ${bytes} /dev/urandom | tee /data/file >/root/expected`);

test('undoes a write that is larger than its memory', async () => {
  await newFile(48_000_000);
  expect(await writeAndUndo('syswrite F, "x" x 48_000_000')).toBeGreaterThan(48_000_000);
});

test('undoes overlapping writes and appends at any offset', async () => {
  await newFile(100_001);
  const code = 'srand 7; for (1 .. 300) { sysseek F, int rand 150_000, 0; syswrite F, chr($_ % 256) x rand 20_000 }';
  expect(await writeAndUndo(code)).toBeGreaterThan(0);
});

test('logs a block once between two syncs', async () => {
  await newFile(8192);
  const overwrite = (first: number) => `for (${first} .. ${first + 99}) { sysseek F, 0, 0; syswrite F, chr() x 8192 }`;
  const code = `${overwrite(0)} F->sync; system "cp /data/file /root/expected"; ${overwrite(100)}`;
  expect(await writeAndUndo(code)).toBeLessThan(2 * 8192);
});

test.for([
  ['whole', ''],
  ['with a torn last record', 'torn'],
])('undoes the log of ea21df4a, %s', async ([, tail]) => {
  await quorateOk('cp', lab, recordingPath('ea21df4a', 'disk-faults/undo'), 'node-1:/var/tmp/');
  const output = await sh(`
    chown -R root /var/tmp/undo
    printf '${tail}' >>/var/tmp/undo/file.log
    ln -f /var/tmp/undo/file /data/released
    mv /var/tmp/undo ${undo}/1-1.
    cat /data/released
    ${restart}
    cat /data/released`);
  expect(output.split('\n')).toEqual(['FIRsecondne', 'appended', 'synced line']);
});

test('names the cause if the process already has a seccomp listener', async () => {
  const nested = 'with-faults --run /data /usr/local/bin/with-faults with-faults --run /data /bin/true true';
  const { exitCode, stderr } = await quorate('exec', lab, 'node-1', '--', ...nested.split(' '));
  expect(exitCode).not.toBe(0);
  expect(stderr).toMatch(/seccomp listener, but this process already has one.*networkingMode=mirrored/);
});
