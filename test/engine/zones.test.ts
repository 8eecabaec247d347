import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Inspection } from '../../shared/public/inspection.ts';
import type { Proof } from '../../shared/public/proof.ts';
import { buildCli, quorate, quorateJson } from './quorate.ts';

/** Zones on real labs, through the command line. Each command is a new process, which remembers nothing. */
const lab = `zones-${process.pid}`;
const long = { timeout: 600_000 };
const folder = mkdtempSync(join(tmpdir(), 'quorate-zones-'));

async function succeed(...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate(...args);
  expect(exitCode, `quorate ${args.join(' ')}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

async function refuse(...args: readonly string[]): Promise<string> {
  const { exitCode, stderr } = await quorate(...args);
  expect(exitCode, stderr).not.toBe(0);
  return stderr;
}

function writeFile(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const inspect = () => quorateJson<Inspection>('inspect', lab);
const readZones = async () => (await inspect()).nodes.map(({ zone = '-' }) => zone).join(' ');
const runOn = (node: string, script: string) => succeed('exec', lab, node, '--', 'sh', '-c', script);

function useLab(...deployArgs: readonly string[]): void {
  beforeAll(() => succeed('deploy', ...deployArgs, '--name', lab), long.timeout);
  afterAll(() => quorate('destroy', lab, '--yes'), 120_000);
}

beforeAll(buildCli, long.timeout);
afterAll(() => rmSync(folder, { recursive: true }));

describe('etcd', () => {
  useLab('etcd', '--zones', 'east=2,west=1');

  test('a zone is killed and started by its name', long, async () => {
    expect((await inspect()).verdict).toMatchObject({
      text: 'Can lose any 1 node, but not east',
      expendableZones: ['west'],
    });
    expect(await succeed('kill', lab, 'east')).toBe(`${lab} node-1: killed\n${lab} node-2: killed\n`);
    const labs = await quorateJson<readonly Pick<Inspection, 'name' | 'nodes'>[]>('list');
    expect(labs.find(({ name }) => name === lab)?.nodes.map(({ zone, state }) => `${zone} ${state}`)).toEqual([
      'east stopped',
      'east stopped',
      'west running',
    ]);
    await succeed('start', lab, 'east');
    expect(await refuse('member', 'remove', lab, 'east', '--yes')).toContain('east is a zone');
    expect(await refuse('kill', lab, 'north')).toContain('Its zones are east, west.');
  });

  test('only the links between the zones get a fault', long, async () => {
    const listFaults = async (...args: readonly string[]) =>
      (await quorateJson<{ faults: { from: string; to: string }[] }>(...args)).faults
        .map(({ from, to }) => `${from} ${to}`)
        .toSorted();
    const between = ['node-1 node-3', 'node-2 node-3', 'node-3 node-1', 'node-3 node-2'];
    expect(await listFaults('link', lab, 'east', 'west', '--delay', '40ms')).toEqual(between);
    expect(await listFaults('link', lab, 'east', 'west')).toEqual([]);
    expect(await listFaults('partition', lab, 'east', 'west')).toEqual(between);
    await succeed('heal', lab);
    await succeed('wait', lab);
  });

  test('a proof kills the nodes of a zone together', long, async () => {
    const { trials } = await quorateJson<Proof>('prove', lab, 'east', 'west', '--limit', '15', '--yes');
    expect(trials.toSorted((a, b) => a.node.localeCompare(b.node))).toMatchObject([
      { node: 'east', zoneNodes: ['node-1', 'node-2'], predicted: false, happened: 'no-writes' },
      { node: 'west', zoneNodes: ['node-3'], predicted: true, happened: 'writes' },
    ]);
  });

  test('an experiment names zones', long, async () => {
    const steps =
      '[{ link: [east, west], delay: 5ms }, { partition: [west] }, heal, { pause: east }, { wait: 1s }, { resume: east }]';
    const experiment = writeFile('zones.experiment.yaml', `experiment: Zones\nsteps: ${steps}\n`);
    const { exitCode, stderr } = await quorate('experiment', lab, experiment, '--yes');
    expect([exitCode, stderr]).toEqual([0, expect.stringMatching(/Pause east.*node-1 and node-2/)]);
  });

  test('an added zone survives a replacement, a snapshot and an export', long, async () => {
    expect(await refuse('member', 'add', lab, '--zone', 'leader')).toContain('it is the name of a role');
    expect(await succeed('member', 'add', lab, '--zone', 'north')).toBe(`${lab} node-4: added to north\n`);
    await succeed('member', 'replace', lab, 'node-4', '--yes');
    await succeed('snapshot', 'take', lab, 'four');
    await succeed('snapshot', 'restore', lab, 'four', '--yes');
    const exported = await succeed('export', lab);
    expect(exported).toContain('zones:\n  east: 2\n  west: 1\n  north: 1\n');
    await succeed('apply', writeFile('lab.quorate.yaml', exported.replace('west: 1', 'west: 2')), '--yes');
    expect(await readZones()).toBe('east east west north west');
  });
});

describe.each([
  ['lxd', 'lxc'],
  ['incus', 'incus'],
])('%s', (recipe, client) => {
  useLab(recipe, '--zones', 'east=2,west=1,north=1');
  const setDomain = (node: string, domain: string) =>
    runOn(
      'node-1',
      `${client} cluster show ${node} | sed 's/^failure_domain:.*/failure_domain: ${domain}/' | ${client} cluster edit ${node}`,
    );

  test('the zones are failure domains, each with one vote', long, async () => {
    const { members, verdict } = await inspect();
    expect(Object.fromEntries(members.map(({ name, failureDomain }) => [name, failureDomain]))).toEqual({
      'node-1': 'east',
      'node-2': 'east',
      'node-3': 'west',
      'node-4': 'north',
    });
    expect(verdict.expendableZones).toEqual(['east', 'west', 'north']);
  });

  test('a domain that is changed by hand survives a replacement', long, async () => {
    await setDomain('node-2', 'south');
    await succeed('member', 'replace', lab, 'node-2', '--yes');
    expect(await runOn('node-1', `${client} cluster show node-2`)).toContain('failure_domain: south');
    expect(await succeed('export', lab)).toContain('south: 1');
  });

  test('such domains are still known without a quorum', long, async () => {
    await setDomain('node-1', 'default');
    await setDomain('node-3', 'rack-9');
    await setDomain('node-4', 'rack-9');
    await succeed('kill', lab, 'rack-9');
    expect(await readZones()).toBe('- south rack-9 rack-9');
    await succeed('kill', lab);
    expect(await quorateJson('start', lab, 'rack-9')).toMatchObject({ nodes: ['node-3', 'node-4'] });
  });
});

describe('an upgrade', () => {
  useLab('lxd', '--zones', 'east=1');

  test('keeps a zone that has changed since the deploy', long, async () => {
    await succeed('do', lab, 'failure-domain', 'node-1', '--set', 'domain=west');
    await succeed('do', lab, 'upgrade', 'node-1', '--yes');
    await succeed('kill', lab);
    expect(await readZones()).toBe('west');
  });
});

describe('valkey', () => {
  useLab('valkey', '--zones', 'east=3', '--set', 'persistence=false');

  test('the guard sees that all nodes of a zone stop together', long, async () => {
    await runOn('leader', 'valkey-cli SET mine 1');
    expect(await refuse('stop', lab, 'east')).toContain(`quorate stop ${lab} east --force`);
    expect((await inspect()).nodes.map(({ state }) => state)).toEqual(['running', 'running', 'running']);
  });
});

test('the commands of a walkthrough name zones', long, async () => {
  const commands = ['link $lab east west --delay 5ms', 'member add $lab --zone north', 'kill $lab east'];
  const lines = [
    '---\ntitle: Zones\nminutes: 1\nrecipe: postgres\nzones: { west: 1, east: 2 }\n---\n\n## Lose a zone\n',
    ...commands.map((command) => `~~~bash quorate\nquorate ${command}\n~~~\n`),
    '- [ ] node-2 is down `nodes.node-2.state = stopped`',
    '- [ ] node-3 is down `nodes.node-3.state = stopped`',
    '- [ ] node-4 is in north `nodes.node-4.zone = north`',
  ];
  expect(
    await quorate('walkthrough', 'run', writeFile('zones.md', lines.join('\n')), '--name', lab, '--yes'),
  ).toMatchObject({ exitCode: 0 });
});
