import { expect, test } from 'vitest';
import { runMicroovnInProcess } from '../../../../../test/fakes/microovn/run-program.ts';

const failed = (message: string) => ({ code: 1, stdout: '', stderr: `Error: ${message}\n` });

test('prints the help on stdout without arguments', async () => {
  const alone = await runMicroovnInProcess([]);
  expect(alone).toMatchObject({ code: 0, stderr: '' });
  for (const name of ['init', 'status', 'enable', 'disable', 'waitready', 'cluster', 'certificates', 'config', 'help'])
    expect(alone.stdout).toMatch(new RegExp(`^  ${name} `, 'm'));
  expect(await runMicroovnInProcess(['help'])).toEqual(alone);
  expect(await runMicroovnInProcess(['--', 'status'])).toEqual(alone);
});

test('suggests similar commands for a mistyped one', async () => {
  expect(await runMicroovnInProcess(['bogus'])).toEqual({
    code: 1,
    stdout: '',
    stderr: `Error: unknown command "bogus" for "microovn"\nRun 'microovn --help' for usage.\n`,
  });
  expect((await runMicroovnInProcess(['c'])).stderr).toBe(
    `Error: unknown command "c" for "microovn"\n\nDid you mean this?\n\tcertificates\n\tcluster\n\tconfig\n\nRun 'microovn --help' for usage.\n`,
  );
  expect((await runMicroovnInProcess(['Statsu'])).stderr).toContain('\n\nDid you mean this?\n\tstatus\n\n');
  expect((await runMicroovnInProcess(['--state-dir', '/x', 'b"s'])).stderr).toContain('unknown command "b\\"s" for');
});

test('handles command groups without a subcommand like MicroOVN', async () => {
  const cluster = await runMicroovnInProcess(['cluster']);
  expect(cluster).toMatchObject({ code: 0, stdout: '' });
  expect(cluster.stderr).toMatch(/^Usage:\n {2}microovn cluster \[flags\]\n {2}microovn cluster \[command\]\n/);
  expect(await runMicroovnInProcess(['cluster', 'bogus'])).toEqual(
    failed('unknown command "bogus" for "microovn cluster"'),
  );
  for (const group of ['certificates', 'config']) {
    const help = await runMicroovnInProcess([group]);
    expect(help).toMatchObject({ code: 0, stderr: '' });
    expect(help.stdout).toContain(`Usage:\n  microovn ${group} [command]\n`);
    expect(await runMicroovnInProcess([group, 'bogus'])).toEqual(help);
  }
});

test('reports wrong arguments and flags with the messages of cobra', async () => {
  const cases: readonly [string[], string][] = [
    [['cluster', 'bootstrap', 'x'], 'accepts 0 arg(s), received 1'],
    [['cluster', 'add'], 'accepts 1 arg(s), received 0'],
    [['cluster', 'join', 'a', 'b'], 'accepts 1 arg(s), received 2'],
    [['config', 'set', 'ovn.central-ips'], 'accepts 2 arg(s), received 1'],
    [['enable', 'switchh'], 'invalid argument "switchh" for "microovn enable"'],
    [['enable', 'a', 'b'], 'accepts 1 arg(s), received 2'],
    [['certificates', 'reissue', 'ovn'], 'invalid argument "ovn" for "microovn certificates reissue"'],
    [['status', '--nope'], 'unknown flag: --nope'],
    [['cluster', 'list', '-fx', '-x'], "unknown shorthand flag: 'x' in -x"],
    [['cluster', 'list', '-vxf'], "unknown shorthand flag: 'x' in -xf"],
    [['cluster', 'list', '-f'], "flag needs an argument: 'f' in -f"],
    [['certificates', 'set-ca', '--cert'], 'flag needs an argument: --cert'],
    [['cluster', 'list', '--=x'], 'bad flag syntax: --=x'],
    [
      ['cluster', 'add', 'n', '--timeout', '3h'],
      'invalid argument "3h" for "--timeout" flag: strconv.ParseFloat: parsing "3h": invalid syntax',
    ],
    [
      ['waitready', '-t', '1.5'],
      'invalid argument "1.5" for "-t, --timeout" flag: strconv.ParseInt: parsing "1.5": invalid syntax',
    ],
    [
      ['status', '--verbose=maybe'],
      'invalid argument "maybe" for "-v, --verbose" flag: strconv.ParseBool: parsing "maybe": invalid syntax',
    ],
  ];
  for (const [words, message] of cases)
    expect([words, await runMicroovnInProcess(words)]).toEqual([words, failed(message)]);
});

test('prints the help of every command, even if arguments are missing', async () => {
  const help = await runMicroovnInProcess(['cluster', 'add', '--help']);
  expect(help).toMatchObject({ code: 0, stderr: '' });
  expect(help.stdout).toContain('  microovn cluster add NAME [flags]\n');
  expect(help.stdout).toContain('--timeout SECONDS   Lifetime of the token in SECONDS; 0 for no limit (default 10800)');
  expect(await runMicroovnInProcess(['help', 'cluster', 'add'])).toEqual(help);
  expect(await runMicroovnInProcess(['-h', 'cluster', 'add'])).toEqual(help);
  const unknown = await runMicroovnInProcess(['help', 'foo', 'bar']);
  expect(unknown).toMatchObject({ code: 0, stdout: '' });
  expect(unknown.stderr).toMatch(/^Unknown help topic \[`foo` `bar`\]\nUsage:\n/);
});

test('--version only works on the root command', async () => {
  expect(await runMicroovnInProcess(['--version'])).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(
      /^microovn: \S+\novn: ovn-common-1\.2\nopenvswitch: openvswitch-common-1\.2\n$/,
    ) as string,
  });
  expect(await runMicroovnInProcess(['config', 'list', '--version'])).toMatchObject({
    stdout: expect.stringMatching(/^Available/) as string,
  });
  expect((await runMicroovnInProcess(['-v'])).stdout).toContain('Usage:');
});

test('has no sql command', async () => {
  for (const rest of [[], ['SELECT 1'], ['--help'], ['a', 'b']]) {
    const ran = await runMicroovnInProcess(['cluster', 'sql', ...rest]);
    expect(ran).toMatchObject({ code: 1, stdout: '' });
    expect(ran.stderr).toMatch(/^Error: cluster sql is not available: /);
  }
});

test('reports the failed request of each command without a daemon', async () => {
  const nowhere = 'dial unix /nowhere/control.socket: connect: no such file or directory';
  const get = (path: string) => `Get "http://control.socket/${path}": ${nowhere}`;
  expect(await runMicroovnInProcess(['status'])).toEqual(failed(`failed listing services: ${get('1.0/services')}`));
  expect(await runMicroovnInProcess(['cluster', 'list'])).toEqual(failed(get('core/1.0/cluster')));
  expect(await runMicroovnInProcess(['cluster', 'bootstrap'])).toEqual(
    failed(`Post "http://control.socket/core/control": ${nowhere}`),
  );
  expect(await runMicroovnInProcess(['waitready', '--timeout', '1'])).toEqual(
    failed(`MicroCluster still not running after context deadline exceeded: ${get('core/1.0/ready')}`),
  );
  expect((await runMicroovnInProcess(['--state-dir=/else', 'cluster', 'list'])).stderr).toContain(
    'dial unix /else/control.socket:',
  );
});
