import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { openLab, type OpenLab } from './recipe-suite-lab.ts';
import { until } from './until.ts';

vi.setConfig({ testTimeout: 180_000, hookTimeout: 600_000 });

/**
 * One unit of each image. `probe` succeeds if its daemon responds, `logged` is a text of its log, and `byHand` has the
 * product's own commands that start and stop it.
 */
const subjects = [
  {
    recipe: 'ovn-raft',
    image: 'ovn',
    unit: 'ovn-ovsdb-server-nb',
    group: 'ovn-central',
    probe: 'ovn-appctl --timeout=5 -t /var/run/ovn/ovnnb_db.ctl version',
    logged: 'opened log file',
  },
  {
    recipe: 'ovn-active-backup',
    image: 'ovn-active-backup',
    unit: 'ovn-northd',
    group: 'ovn-central',
    probe: 'ovn-appctl --timeout=5 -t ovn-northd status',
    logged: 'opened log file',
    byHand: { start: 'ovn-ctl --ovn-manage-ovsdb=no start_northd', stop: 'ovn-ctl --ovn-manage-ovsdb=no stop_northd' },
  },
  {
    recipe: 'postgres',
    image: 'postgres',
    unit: 'postgresql@17-main',
    group: 'postgresql',
    probe: 'pg_isready',
    logged: 'ready to accept connections',
    byHand: { start: 'pg_ctlcluster 17 main start', stop: 'pg_ctlcluster 17 main stop' },
  },
  {
    recipe: 'openattic',
    image: 'openattic',
    unit: 'openattic-systemd',
    group: 'openattic-systemd',
    probe: 'curl --silent localhost:8080',
    logged: 'Started',
  },
];

describe.each(subjects)('$unit in $recipe', ({ recipe, image, unit, group, probe, logged, byHand }) => {
  const name = `units-${image}-${process.pid}`;
  let lab: OpenLab;
  const exec = (line: string) => lab.exec('node-1', 'sh', '-c', line);
  const run = async (line: string) => expect(await exec(line), line).toMatchObject({ exitCode: 0 });

  /** Waits until the daemon responds or does not, and `systemctl` says the same. */
  async function expectActive(isActive: boolean): Promise<void> {
    let seen: unknown;
    const agrees = async () => {
      const exitCodes = [(await exec(probe)).exitCode, (await exec(`systemctl is-active ${unit}`)).exitCode];
      seen = exitCodes;
      return exitCodes.every((code) => (code === 0) === isActive) || null;
    };
    await until(agrees, () => seen);
  }

  /** Restarts the node, and waits until it has started what is enabled. */
  async function restartNode(): Promise<void> {
    const [{ id } = { id: '' }] = (await lab.labs.requireResources(name)).nodes;
    await lab.engine.nodes.stop(id, 10);
    await lab.engine.nodes.start(id);
    await run('until pgrep -x "runsv|sleep"; do sleep 0.1; done; systemctl is-system-running --wait');
  }

  beforeAll(async () => {
    lab = await openLab(name, image);
    await lab.done(lab.runs.deploy({ recipe, name, nodes: 1 }));
  });
  afterAll(() => lab.close());

  it('stops and starts with its group, and has a log', async () => {
    await expectActive(true);
    await run(`systemctl stop ${group}`);
    await expectActive(false);
    await run(`systemctl start ${group}`);
    await expectActive(true);
    expect((await exec(`journalctl -u ${unit}`)).stdout).toContain(logged);
  });

  it('starts with the node only while it is enabled', async () => {
    await run(`systemctl disable ${unit} && systemctl restart ${unit}`);
    await restartNode();
    await expectActive(false);
    expect((await exec(`systemctl is-enabled ${unit}`)).stdout).toBe('disabled\n');
    await run(`systemctl enable ${unit}`);
    await restartNode();
    await expectActive(true);
  });

  it("is reported truly after the product's own commands", async ({ skip }) => {
    skip(byHand === undefined, 'runit supervises it');
    await run(byHand?.stop ?? '');
    await expectActive(false);
    await run(byHand?.start ?? '');
    await expectActive(true);
    await run(`systemctl stop ${unit}`);
    await expectActive(false);
  });

  if (recipe !== 'postgres') return;

  it('reports and stops a second cluster, whoever has started it', async () => {
    await run('pg_createcluster 17 two && systemctl start postgresql@17-two && pg_isready -p 5433');
    await run('pg_ctlcluster 17 two stop && systemctl is-active postgresql@17-two | grep -x inactive');
    await run('pg_ctlcluster 17 two start && systemctl is-active postgresql@17-two');
    await run('systemctl stop postgresql && ! pg_isready -p 5433');
  });

  it('fails to start with a bad setting, but leaves a server alone that recovers for longer than pg_ctl waits', async () => {
    const settings = '/etc/postgresql/17/main/conf.d/test.conf';
    await run(`systemctl stop ${unit} && echo 'wal_level = high' >${settings} && ! systemctl start ${unit}`);
    await run(`echo "restore_command = 'until [ -e /tmp/go ]; do sleep 0.1; done; false'" >${settings}`);
    await run('touch /var/lib/postgresql/17/main/recovery.signal');
    await run(`printf '[Service]\\nEnvironment=PGCTLTIMEOUT=1\\n' | systemctl edit --stdin ${unit}`);
    await run(`systemctl start ${unit} && ! ${probe} && touch /tmp/go`);
    await expectActive(true);
  });
});
