import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { beforeAll, expect, test } from 'vitest';
import { deployLabWithFiles } from './lab-with-files.ts';
import { quorateOk } from './operated-lab.ts';
import { buildCli, quorate } from './quorate.ts';

beforeAll(buildCli, 300_000);

const timeout = 900_000;

/** Runs a script beside a server of its own, for which `v` is the client. */
const withServer = (
  options: string,
  script: string,
) => `(unset REDISCLI_AUTH; v() { valkey-cli -e -s /tmp/own.sock "$@"; }
valkey-server --port 0 --unixsocket /tmp/own.sock --save '' --enable-debug-command yes ${options} >/dev/null &
until v PING &>/dev/null; do kill -0 $!; sleep 0.05; done
${script}
v SHUTDOWN; wait)`;

const digestOfLab = `cd /tmp; valkey-cli --rdb dump.rdb &>/dev/null; ${withServer('', 'v DEBUG DIGEST')}`;

/**
 * Keys of every type, with binary names, in several databases, and small enough or too large for the compact encodings.
 */
const randomKeys = (seed: number) => `v EVAL 'math.randomseed(${seed})
local function bytes() return struct.pack("I4", math.random(1e9)) .. string.rep("x", math.random(0, 80)) end
for n = 1, 300 do
  redis.call("SELECT", math.random(0, 15))
  local key, kind = bytes() .. n, math.random(6)
  for item = 1, math.random(150) do
    redis.call(unpack(({ { "SET", key, bytes() }, { "RPUSH", key, bytes() }, { "SADD", key, math.random(1e6) }, { "HSET", key, bytes(), item },
      { "ZADD", key, math.random(), bytes() }, { "XADD", key, item, "field", bytes() } })[kind]))
  end
  if math.random(4) == 1 then redis.call("EXPIRE", key, 1e6) end
end' 0 >/dev/null`;

test('every server gets what Valkey itself reads from generated files', { timeout }, async () => {
  const seed = Number(process.env['DATA_SEED'] ?? Date.now() % 1e9);
  const lab = await deployLabWithFiles('valkey-files', 'valkey');
  const runId = () => lab.run('node-1', 'valkey-cli INFO server | grep run_id');
  const firstRun = await runId();
  const forms = [
    ['dump.rdb', '', ''],
    ['dump.rdb.zst', '--rdbcompression no', 'zstd -q dump.rdb'],
    ['appendonlydir', '--appendonly yes', ''],
    ['data.tar.xz', '--appendonly yes', 'tar -cJf data.tar.xz dump.rdb appendonlydir'],
  ] as const;
  let earlier = { path: '', digest: '' };
  let digest = '';
  for (const [round, [name, options, pack]] of forms.entries()) {
    const before = digest;
    digest = await lab.make(
      `${withServer(options, `${randomKeys(seed + round)}; v SAVE >&2; v DEBUG DIGEST`)}; ${pack}`,
    );
    const { has, earlierData } = await lab.load(lab.path(name));
    const seen = [has[0]?.count, await lab.run('node-1', digestOfLab), await lab.run('node-2', digestOfLab)];
    expect(seen, `${name} with DATA_SEED=${seed}`).toEqual([300, digest, digest]);
    expect(existsSync(earlier.path)).toBe(false);
    earlier = { path: earlierData, digest: before };
  }
  const { earlierData } = await lab.load(earlier.path);
  expect([await lab.run('node-2', digestOfLab), await runId()]).toEqual([earlier.digest, firstRun]);
  await lab.green();
  await lab.run('node-1', 'systemctl restart valkey');
  expect(await lab.read('node-1', digestOfLab)).toBe(earlier.digest);
  await quorateOk('destroy', lab.name, '--yes');
  expect(existsSync(earlierData)).toBe(false);
});

test('files are merged, and those that do not fit or are damaged change nothing', { timeout }, async () => {
  const lab = await deployLabWithFiles(
    'valkey-limits',
    'valkey',
    '--nodes',
    '1',
    '--set',
    'quorum=1',
    '--memory',
    '128',
  );
  const file = (name: string, command: string) => withServer(`--dbfilename ${name}`, `v ${command}; v SAVE`);
  await lab.make(
    [file('a', 'MSET a 1 both a'), file('b', 'MSET b 2 both b'), file('large', 'DEBUG POPULATE 800 key 100000')].join(
      '\n',
    ),
  );
  await lab.run('node-1', 'valkey-cli MSET own 0 a 0');
  const values = () => lab.run('node-1', 'valkey-cli MGET own a b both | xargs');
  const added = await lab.load(lab.path('a'), lab.path('b'), '--add');
  expect([added.has[0]?.count, added.replaces[0]?.count, await values()]).toEqual([3, 1, '0 1 2 b']);

  expect(await lab.refusal(lab.path('large'))).toMatch(/needs about \d+ MiB.*--memory/s);
  await lab.run('node-1', 'chmod a-x /usr/bin/choom');
  expect(await quorate('data', 'load', lab.name, lab.path('a'))).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('a could not be checked on node-1: the scratch server does not start'),
  });
  await lab.run('node-1', 'chmod a+x /usr/bin/choom');
  const sound = await readFile(lab.path('a'), 'latin1');
  const command = (...words: string[]) =>
    `*${words.length}\r\n${words.map((one) => `$${one.length}\r\n${one}\r\n`).join('')}`;
  const bad = [
    [sound.slice(0, -12), 'is truncated'],
    [sound.replace('both', 'bath'), 'its checksum is wrong'],
    [sound.replace('REDIS0011', 'REDIS0012'), 'its checksum is wrong'],
    ['REDIS0012\xfe\x00\x19\x01h\x00\x00\xff\0\0\0\0\0\0\0\0', 'is from Redis 7.4 or later'],
    [command('REPLICAOF', '127.0.0.1', '6379'), 'has the command REPLICAOF'],
    [command('SET', 'a', 'cut') + command('SET', 'b', 'cut').slice(0, -4), '--ignore-errors'],
  ] as const;
  for (const [content, reason] of bad) {
    await writeFile(lab.path('bad'), content, 'latin1');
    expect(await lab.refusal(lab.path('bad'))).toContain(reason);
  }
  expect(await values()).toBe('0 1 2 b');
  expect((await lab.load(lab.path('bad'), '--ignore-errors')).errors).toMatchObject([{ losesData: true }]);
  expect(await values()).toBe('cut');

  // CRC-64/Jones, bit by bit.
  const newer = Buffer.from(sound.replace('REDIS0011', 'VALKEY080'), 'latin1');
  let crc = 0n;
  for (const byte of newer.subarray(0, -8)) {
    crc ^= BigInt(byte);
    for (let bit = 0; bit < 8; bit++) crc = (crc >> 1n) ^ ((crc & 1n) * 0x95ac9329ac4bc9b5n);
  }
  newer.writeBigUInt64LE(crc, newer.length - 8);
  await writeFile(lab.path('newer'), newer);
  await lab.run(
    'node-1',
    'valkey-cli -p 26379 SENTINEL SET lab auth-pass example; printf "%s\\n" "CONFIG SET requirepass example primaryauth example" "CONFIG REWRITE" | valkey-cli',
  );
  expect((await lab.load(lab.path('newer'))).notes).toEqual([expect.stringContaining('Valkey 9')]);
  expect(await values()).toBe('1 a');
  await lab.cleanedUp();
});
