import { mkdirSync, mkdtempSync, readdirSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runSnap } from './program.ts';

/** A member without the service central, whose `systemctl` only keeps track of the units' states. */
function createNode() {
  const folder = mkdtempSync(join(tmpdir(), 'snap-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const commandDir = join(folder, 'bin');
  mkdirSync(commandDir);
  const enabled = new Set(['chassis', 'daemon', 'switch']);
  const active = new Set(enabled);
  const failingVerbs = new Set<string>();
  const systemctl = (verb = '', ...units: readonly string[]) => {
    if (failingVerbs.has(verb)) return { exitCode: 1, stdout: '', stderr: 'Job failed.\n' };
    const states = verb.includes('able') ? enabled : active;
    const lines = units.flatMap((unit) => {
      const service = unit.split('.')[2] ?? '';
      if (verb.startsWith('is-')) return `${states.has(service) ? verb.slice(3) : 'no'}\n`;
      if (verb === 'stop' || verb === 'disable') states.delete(service);
      else states.add(service);
      return [];
    });
    return { exitCode: 0, stdout: lines.join(''), stderr: '' };
  };
  /** Runs a command line, and returns its exit code and everything that it printed. */
  const snap = (line: string) => {
    const printed: string[] = [];
    const print = (text: string) => void printed.push(text);
    const journalctl = (...args: readonly string[]) => print(args.join(' '));
    const host = { stateDir: join(folder, 'state'), commandDir, isTerminal: false, print, printError: print };
    const exitCode = runSnap(line.split(' '), { ...host, systemctl, journalctl });
    return `${exitCode} ${printed.join('\n')}`.trim();
  };
  return { snap, enabled, active, failingVerbs, commandDir };
}

test.each([
  ['install microovn', `0 snap "microovn" is already installed, see 'snap help refresh'`],
  ['install --channel 24.03/stable microovn', `0 snap "microovn" is already installed`],
  ['install --channel 24.03/stable microovn', 'this node has only one release'],
  ['refresh --hold microovn', '0 Note from Quorate: nothing refreshes microovn'],
  ['refresh --hold=24h', '0 Note from Quorate: nothing refreshes microovn'],
  ['install lxd', '1 error: cannot install "lxd": this node has no Snap Store'],
  ['install', '1 error: the required argument `<snap>` was not provided'],
  ['refresh microovn', '0 snap "microovn" has no updates available'],
  ['refresh --channel=24.03/stable microovn', '1 error: cannot refresh "microovn" to another release'],
  ['remove microovn', '1 error: cannot remove "microovn"'],
  ['list', 'microovn  0.1.0-quorate  -    -         -          re-creation'],
  ['list lxd', '1 error: no matching snaps installed'],
  ['info microovn', 'microovn.ovn-northd:          simple, disabled, inactive'],
  ['enable microovn', '1 error: cannot enable "microovn": snap "microovn" already enabled'],
  ['stop microovn.central', '1 error: snap "microovn" has no service "central"'],
  ['stop --now microovn', "1 error: unknown flag `now'"],
  ['logs -n=3 -f microovn.chassis', '--lines=3 --follow --unit=snap.microovn.chassis.service'],
  ['logs -n many microovn', '1 error: invalid argument for flag ‘-n’'],
  ['get microovn', '1 error: snap "microovn" has no configuration'],
  ['get microovn constructor', '1 error: snap "microovn" has no "constructor" configuration option'],
  ['set microovn a', '1 error: invalid configuration: "a" (want key=value)'],
  ['set microovn __proto__.a=1', '1 error: invalid option name: "__proto__"'],
  ['set lxd a=1', '1 error: snap "lxd" is not installed'],
  ['changes', '1 error: this node has no snapd'],
])('snap %s', (line, expected) => {
  expect(createNode().snap(line)).toContain(expected);
});

test('options are set, read and removed, also by keys with dots', () => {
  const { snap } = createNode();
  expect(snap('set microovn security-logging=false a.b=1 a.c=x=y')).toBe('0');
  expect(snap('get microovn security-logging')).toBe('0 false');
  expect(snap('get -l microovn a')).toBe('0 Key  Value\na.b  1\na.c  x=y');
  expect(snap('unset microovn a.b security-logging')).toBe('0');
  expect(JSON.parse(snap('get -d microovn').slice(2))).toEqual({ a: { c: 'x=y' } });
});

test('an invalid value of security-logging changes no option', () => {
  const { snap } = createNode();
  expect(snap('set microovn a=1 security-logging=invalid')).toMatch(
    /^1 .*security-logging must be "true" or "false", got "invalid"/s,
  );
  expect(snap('get microovn a')).toMatch(/^1 /);
});

test.skipIf(process.platform === 'win32')('enable restores what disable has taken away, and no more', () => {
  const { snap, enabled, active, commandDir } = createNode();
  for (const name of ['microovn', 'ovn-nbctl', 'snap']) symlinkSync(`/lib/${name}`, join(commandDir, name));
  expect(snap('disable microovn')).toBe('0 microovn disabled');
  expect([readdirSync(commandDir), enabled.size, active.size]).toEqual([['snap'], 0, 0]);
  expect(snap('list')).toContain('disabled');
  expect(snap('start microovn.daemon')).toMatch(/^1 /);
  expect(snap('disable microovn')).toContain('already disabled');
  expect(snap('enable microovn')).toBe('0 microovn enabled');
  expect([...active]).toEqual(['chassis', 'daemon', 'switch']);
  expect(enabled).toEqual(active);
  expect(readlinkSync(join(commandDir, 'ovn-nbctl'))).toBe('/lib/ovn-nbctl');
});

test('enable also undoes a disable that has failed halfway', () => {
  const { snap, active, failingVerbs } = createNode();
  failingVerbs.add('disable');
  expect(snap('disable microovn')).toBe('1 error: cannot disable services of snap "microovn": Job failed.');
  expect(snap('enable microovn')).toBe('0 microovn enabled');
  expect([...active]).toEqual(['chassis', 'daemon', 'switch']);
});

test("the snap's name does not start or restart services that the member does not have", () => {
  const { snap, active } = createNode();
  snap('stop microovn.chassis');
  snap('restart microovn');
  expect([...active]).toEqual(['daemon', 'switch']);
  snap('start microovn');
  expect([...active]).toEqual(['daemon', 'switch', 'chassis']);
});
