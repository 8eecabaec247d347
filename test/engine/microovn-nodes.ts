import { randomBytes } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { openEngine } from './open-engine.ts';
import type { Engine } from '../../electron/engines/engine.ts';
import type { ExecResult } from '../../electron/engines/node-access.ts';
import { labelKeys } from '../../electron/engines/labels.ts';
import { Images } from '../../electron/engines/images/images.ts';
import { until } from './until.ts';

/**
 * A test fixture of MicroOVN nodes on two networks. The nodes start unclustered, and are addressed by their number `k`.
 */
export class MicroovnNodes {
  readonly #ids = new Map<string, string>();

  private constructor(
    readonly engine: Engine,
    private readonly lab: string,
    private readonly image: string,
    /** The first two bytes of the nodes' subnets. */
    private readonly net: string,
  ) {}

  /**
   * Creates the networks and starts `count` nodes.
   * @param net the first two bytes of two free /24 subnets, whose third bytes are 1 and 2
   */
  static async open(net: string, count: number): Promise<MicroovnNodes> {
    const engine = await openEngine();
    const resources = fileURLToPath(new URL('../../resources/images', import.meta.url));
    const signal = AbortSignal.timeout(110_000);
    const image = await new Images({ engine, imagesFolder: resources }).ensure('microovn', () => {}, signal);
    const nodes = new MicroovnNodes(engine, `mod-${randomBytes(3).toString('hex')}`, image, net);
    for (const [role, third] of [['mgmt', 1] as const, ['underlay', 2] as const]) {
      const name = `${nodes.lab}-${role}`;
      const subnet = `${net}.${third}.0/24`;
      const labels = { [labelKeys.lab]: nodes.lab, [labelKeys.role]: role };
      await engine.networks.create({ name, lab: nodes.lab, role, subnet, internal: role !== 'mgmt', labels }, signal);
    }
    await Promise.all(Array.from({ length: count }, (_, i) => nodes.add(i + 1)));
    return nodes;
  }

  /** Adds `node-<k>` and waits for its daemon. */
  async add(k: number): Promise<void> {
    const node = `node-${k}`;
    const [mgmt, underlay] = [`${this.net}.1.${10 + k}`, `${this.net}.2.${10 + k}`];
    const id = await this.engine.nodes.create(
      {
        name: `${this.lab}-${node}`,
        lab: this.lab,
        node,
        image: this.image,
        networks: [
          { name: `${this.lab}-mgmt`, address: mgmt },
          { name: `${this.lab}-underlay`, address: underlay },
        ],
        needs: ['net-admin', 'net-raw', 'tun'],
        memoryMiB: 256,
        pids: 512,
        environment: { QUORATE_UNDERLAY: `${underlay}/24`, QUORATE_MGMT: mgmt, MICROOVN_ELECTION_TIMER: '1000' },
        labels: { [labelKeys.lab]: this.lab, [labelKeys.node]: node },
      },
      AbortSignal.timeout(30_000),
    );
    this.#ids.set(node, id);
    await this.engine.nodes.start(id);
    await this.ok(k, 'microovn', 'waitready', '-t', '30');
  }

  id(k: number): string {
    return this.#ids.get(`node-${k}`) ?? '';
  }

  run(k: number, ...command: readonly string[]): Promise<ExecResult> {
    return this.engine.exec(this.id(k), command, { timeoutMs: 60_000 });
  }

  /** Runs a command on node `k` and returns its output without the last newline. @throws if its exit code is not 0 */
  async ok(k: number, ...command: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.run(k, ...command);
    if (exitCode !== 0) throw new Error(`node-${k}: ${command.join(' ')}: ${exitCode}: ${stderr}`);
    return stdout.replace(/\n$/, '');
  }

  /** Runs a command that must fail on node `k`, and returns its stderr. @throws if it succeeds */
  async fails(k: number, ...command: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.run(k, ...command);
    if (exitCode !== 1) throw new Error(`node-${k}: ${command.join(' ')}: ${exitCode}: ${stdout}${stderr}`);
    return stderr.replace(/\n$/, '');
  }

  async join(k: number, by = 1): Promise<void> {
    const token = await this.ok(by, 'microovn', 'cluster', 'add', `node-${k}`);
    await this.ok(k, 'microovn', 'cluster', 'join', token);
  }

  /** Bootstraps node-1 and joins the others up to `count`, one after the other. */
  async form(count: number): Promise<void> {
    await this.ok(1, 'microovn', 'cluster', 'bootstrap');
    for (let k = 2; k <= count; k++) await this.join(k);
  }

  /** Returns the members as node `k` lists them, e.g. `node-1 voter ONLINE, …`. */
  async members(k: number): Promise<string> {
    const { stdout, stderr } = await this.run(k, 'microovn', 'cluster', 'list', '-f', 'csv');
    const rows = stdout.trim().split('\n');
    return stdout === ''
      ? stderr
      : rows
          .map((row) =>
            row
              .split(',')
              .filter((_, i) => [0, 2, 4].includes(i))
              .join(' '),
          )
          .join(', ');
  }

  /** Waits until node `k` lists exactly these members. */
  async lists(k: number, expected: string, timeout = 60_000): Promise<void> {
    await this.settles(async () => this.members(k), expected, timeout);
  }

  /** Waits until `ask` returns the expected text. */
  async settles(ask: () => Promise<string>, expected: string, timeout = 60_000): Promise<void> {
    let last = '';
    await until(
      async () => {
        last = await ask();
        return last === expected ? true : null;
      },
      () => last,
      timeout,
    );
  }

  /** Returns the last address byte of each server of a database, as node `k` knows them, e.g. `11 12 13`. */
  async servers(k: number, database: 'cluster' | 'nb' | 'sb'): Promise<string> {
    const run = '/var/snap/microovn/common/run';
    const [socket, name] = {
      cluster: [`${run}/cluster/db.ctl`, 'MicroOVN'],
      nb: [`${run}/ovn/ovnnb_db.ctl`, 'OVN_Northbound'],
      sb: [`${run}/ovn/ovnsb_db.ctl`, 'OVN_Southbound'],
    }[database] as [string, string];
    const { stdout } = await this.run(k, 'ovs-appctl', '-t', socket, 'cluster/status', name);
    return [...stdout.matchAll(/ at ssl:\d+\.\d+\.\d+\.(\d+):/g)]
      .map((match) => match[1])
      .sort()
      .join(' ');
  }

  /**
   * Keeps the servers of NB and SB on node `k` awake, until the returned function is called. The servers check their
   * certificate files whenever something wakes them, so without this it would depend on chance when they notice a
   * change.
   */
  async keepServersAwake(k: number): Promise<() => Promise<unknown>> {
    const mark = '/tmp/awake';
    const program = `
      const { existsSync, writeFileSync } = require('fs');
      for (const database of ['nb', 'sb']) {
        const server = require('net').connect('/var/snap/microovn/common/run/ovn/ovn' + database + '_db.ctl');
        const ask = () => server.write(JSON.stringify({ id: 0, method: 'version', params: [] }));
        server.on('data', ask);
        ask();
      }
      setTimeout(() => process.exit(1), 60_000);
      setTimeout(() => writeFileSync('${mark}', ''), 100);
      setTimeout(() => setInterval(() => existsSync('${mark}') || process.exit(0), 50), 200);`;
    await this.ok(k, 'sh', '-c', `node -e "$0" </dev/null >/dev/null 2>&1 & wait-for ${mark}`, program);
    return () => this.ok(k, 'rm', mark);
  }

  /**
   * Returns the serial numbers of the NB and SB certificates on node `k`: those that its servers present (`shown`), and
   * those in the files (`filed`).
   */
  async serials(k: number): Promise<{ readonly shown: string; readonly filed: string }> {
    const pki = '/var/snap/microovn/common/data/pki';
    const client = `-cert ${pki}/client-cert.pem -key ${pki}/client-privkey.pem`;
    const serial = 'openssl x509 -noout -serial';
    const read = async (command: string) =>
      (await this.run(k, 'sh', '-c', command)).stdout.trim().split('\n').join(' ');
    const connect = (port: number) =>
      `timeout 4 openssl s_client -connect ${this.net}.1.${10 + k}:${port} ${client} </dev/null 2>/dev/null | ${serial}`;
    return {
      shown: await read(`${connect(6643)}; ${connect(6644)}`),
      filed: await read(`${serial} <${pki}/ovnnb-cert.pem; ${serial} <${pki}/ovnsb-cert.pem`),
    };
  }

  /** Returns the names of the chassis, as node `k` lists them. */
  async chassis(k: number): Promise<string> {
    const { stdout } = await this.run(k, 'ovn-sbctl', '--timeout=5', '--bare', '--columns=name', 'list', 'Chassis');
    return stdout.split('\n').filter(Boolean).sort().join(' ');
  }

  async close(): Promise<void> {
    await Promise.all([...this.#ids.values()].map((id) => this.engine.nodes.remove(id)));
    for (const role of ['mgmt', 'underlay']) await this.engine.networks.remove(`${this.lab}-${role}`);
    this.engine.close();
  }
}
