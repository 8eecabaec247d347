import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openatticHealthStep } from '../../electron/products/openattic/deploy.ts';
import { openattic } from '../../electron/products/openattic/openattic.ts';
import { openManualFailoverLab, type ManualFailoverLab } from './by-hand-lab.ts';
import { expectRoles } from './expect-safe.ts';

const first = 'openattic01.yourdomain.com';
const second = 'openattic02.yourdomain.com';
const kind = 'openattic';

describe('hosts with one database', () => {
  const name = `rec-openattic-db-${process.pid}`;
  let lab: ManualFailoverLab;
  const usesDatabase = (...nodes: string[]) => lab.waitFor(openatticHealthStep(nodes).unmet);

  beforeAll(async () => {
    lab = await openManualFailoverLab(name, openattic);
    await lab.open.done(lab.open.runs.deploy({ recipe: kind, name }));
    await lab.on('node-2', 'oaconfig', 'pools', 'create', 'pool1', '500', first);
  }, 600_000);
  afterAll(() => lab.open.close());

  it('know nothing without the database, until it has a standby that is promoted', async () => {
    await lab.on('node-1', 'systemctl', 'stop', 'postgresql');
    await lab.warned('host/no-database node-2');
    await expect(lab.on('node-2', 'oaconfig', 'pools')).rejects.toThrow('Connection refused');
    await lab.on('node-1', 'systemctl', 'start', 'postgresql');
    await usesDatabase('node-1', 'node-2');
    await lab.action('add-standby', 'node-2');
    await lab.act('node-1', 'kill');
    await lab.warned('database/no-active');
    await lab.action('promote', 'node-2');
    expect(await lab.on('node-2', 'oaconfig', 'pools')).toContain('pool1');
  });

  it('take the old primary back as a standby', async () => {
    await lab.act('node-1', 'start');
    await lab.warned('database/split');
    await lab.action('rejoin', 'node-1');
    await lab.action('use-primary');
    expectRoles(await lab.roles(), { active: ['node-2'], follow: ['node-1'], state: 'quorum' });
    await usesDatabase('node-1', 'node-2');
    expect((await lab.inspect()).warnings).toEqual([]);
  });

  it('accept a third host, and forget it when it is removed', async () => {
    await lab.open.done(lab.open.runs.addMember(name));
    expect(await lab.on('node-3', 'oaconfig', 'hosts')).toContain('openattic03');
    await lab.open.done(lab.open.runs.removeMember(name, 'node-3', false));
    expect(await lab.on('node-1', 'oaconfig', 'hosts')).not.toContain('openattic03');
  });
});

describe('set up by hand', () => {
  const name = `rec-openattic-hand-${process.pid}`;
  let lab: ManualFailoverLab;
  const settings = '/etc/postgresql/17/main';
  const install = async (node: string) => {
    const { exitCode, stderr } = await lab.open.exec(node, 'oaconfig', 'install');
    return exitCode === 0 ? '' : stderr;
  };
  const edit = (node: string, file: string, ...expressions: string[]) =>
    lab.on(node, 'sed', '-i', ...expressions.flatMap((one) => ['-e', one]), file);

  beforeAll(async () => {
    lab = await openManualFailoverLab(name, openattic);
    await lab.open.done(lab.open.runs.deploy({ recipe: kind, name, settings: { form: false } }));
  }, 600_000);
  afterAll(() => lab.open.close());

  it('fails in each wrong order as it really does, and explains it', async () => {
    expect((await lab.inspect()).state).toBe('complete');
    await edit(
      'node-2',
      '/etc/openattic/database.ini',
      `s/^host .*/host = ${first}/`,
      's/^password.*/password = wrong/',
    );
    expect(await install('node-2')).toMatch(
      /Connection refused\nPostgreSQL on openattic01\.yourdomain\.com does not run/,
    );
    expect(await install('node-1')).toBe('');
    expect(await install('node-2')).toMatch(/Connection refused\n.*listen_addresses/);
    await edit('node-1', `${settings}/postgresql.conf`, "s/^#listen_addresses = 'localhost'/listen_addresses = '*'/");
    await lab.on('node-1', 'systemctl', 'restart', 'postgresql');
    expect(await install('node-2')).toMatch(/no pg_hba\.conf entry for host .*user "openattic".*\n.*\(step 3\)/);
    await edit('node-1', `${settings}/pg_hba.conf`, '/^# IPv4 local/a host openattic openattic samenet md5');
    await lab.on('node-1', 'systemctl', 'reload', 'postgresql');
    expect(await install('node-2')).toMatch(/password authentication failed for user "openattic"\n.*\(step 2\)/);
    const password = await lab.on('node-1', 'sed', '-n', 's/^password *= *//p', '/etc/openattic/database.ini');
    await edit('node-2', '/etc/openattic/database.ini', `s/^password.*/password = ${password}/`);
    await lab.on('node-2', 'sh', '-c', 'echo 2.0.19 >/usr/share/openattic/version');
    expect(await install('node-2')).toContain(`This host has version 2.0.19, but ${first} has 2.0.20.`);
    await lab.on('node-2', 'sh', '-c', 'echo 2.0.20 >/usr/share/openattic/version');
    const hosts = await lab.on('node-2', 'cat', '/etc/hosts');
    await lab.on(
      'node-2',
      'sh',
      '-c',
      `echo "$1" | sed 's/${second} openattic02/openattic02 ${second}/' >/etc/hosts`,
      'sh',
      hosts,
    );
    expect(await install('node-2')).toContain('has no domain');
    await lab.on('node-2', 'sh', '-c', 'echo "$1" >/etc/hosts', 'sh', hosts);
    expect(await install('node-2')).toBe('');
    expect(await lab.on('node-1', 'oaconfig', 'hosts')).toContain(second);
  });
});
