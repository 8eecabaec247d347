import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { openEngine } from './open-engine.ts';
import type { Engine } from '../../electron/engines/engine.ts';
import type { ExecResult } from '../../electron/engines/node-access.ts';
import type { NodeCapability } from '../../electron/engines/specs.ts';
import { labelKeys } from '../../electron/engines/labels.ts';
import { Images } from '../../electron/engines/images/images.ts';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { incusDialect, lxdDialect, type LxdDialect } from '../../electron/products/lxd/dialect.ts';

/** The products whose images are tested. */
const dialects = { lxd: lxdDialect, incus: incusDialect } as const;

interface NodeOptions {
  readonly needs: readonly NodeCapability[];
  /** The image to use instead of the product's own. */
  readonly image?: string;
  /** Uses the data of a previous container of this node. */
  readonly takesOver?: boolean;
  readonly memoryMiB?: number;
  readonly pids?: number;
}

/**
 * A test fixture of LXD or Incus nodes on one network. The nodes start unclustered, and are addressed by their number
 * `k`.
 */
export class LxdNodes {
  readonly lab = `lxi-${randomBytes(3).toString('hex')}`;
  readonly #ids = new Map<number, string>();

  private constructor(
    readonly engine: Engine,
    readonly images: Images,
    readonly dialect: LxdDialect,
    /** The first three bytes of the nodes' subnet. */
    private readonly net: string,
  ) {}

  /**
   * Connects to the engine and creates the network.
   * @param internal whether the network is internal; Docker drops multicast in internal networks
   */
  static async open(kind: 'lxd' | 'incus', net: string, internal = true): Promise<LxdNodes> {
    const engine = await openEngine();
    const resources = join(packageRoot, 'resources', 'images');
    const nodes = new LxdNodes(engine, new Images({ engine, imagesFolder: resources }), dialects[kind], net);
    const { lab } = nodes;
    const network = { name: `${lab}-mgmt`, lab, role: 'mgmt', subnet: `${net}.0/24`, internal };
    await engine.networks.create({ ...network, labels: { [labelKeys.lab]: lab } }, AbortSignal.timeout(30_000));
    return nodes;
  }

  address(k: number): string {
    return `${this.net}.${10 + k}`;
  }

  /** Creates and starts `node-<k>`, without waiting for its daemon. */
  async add(k: number, { needs, image, takesOver = false, memoryMiB = 256, pids = 512 }: NodeOptions): Promise<void> {
    const node = `node-${k}`;
    const { lab } = this;
    const signal = AbortSignal.timeout(110_000);
    const id = await this.engine.nodes.create(
      {
        name: `${lab}-${node}`,
        lab,
        node,
        image: await this.images.ensure(image ?? this.dialect.kind, () => undefined, signal),
        networks: [{ name: `${lab}-mgmt`, address: this.address(k) }],
        needs,
        memoryMiB,
        pids,
        volumes: [{ name: `${lab}-${node}-data`, path: this.dialect.dataFolder }],
        takesOver,
        environment: { QUORATE_MGMT: this.address(k) },
        labels: { [labelKeys.lab]: lab, [labelKeys.node]: node },
      },
      signal,
    );
    this.#ids.set(k, id);
    await this.engine.nodes.start(id);
  }

  id(k: number): string {
    return this.#ids.get(k) ?? '';
  }

  /** Runs a shell script on a node. */
  async run(k: number, script: string, timeout = 30_000): Promise<ExecResult> {
    return this.engine.exec(this.id(k), ['sh', '-c', script], { timeoutMs: timeout });
  }

  /** Runs a shell script on a node and returns its output. @throws if it fails */
  async ok(k: number, script: string): Promise<string> {
    const { exitCode, stdout, stderr } = await this.run(k, script);
    if (exitCode !== 0) throw new Error(`node-${k}: ${script}: ${exitCode}\n${stdout}${stderr}`);
    return stdout.trim();
  }

  /** Waits until the daemon responds. */
  ready(k: number, seconds = 30): Promise<ExecResult> {
    return this.run(k, `${this.dialect.adminArgv.join(' ')} waitready --timeout=${seconds}`, (seconds + 5) * 1000);
  }

  /** Bootstraps a single-member cluster on `node-<k>`, with the pool `local` as every instance's root device. */
  async bootstrap(k: number): Promise<void> {
    const preseed = `config:
  core.https_address: ${this.address(k)}:8443
cluster:
  enabled: true
  server_name: node-${k}
storage_pools:
- name: local
  driver: dir
profiles:
- name: default
  devices:
    root:
      path: /
      pool: local
      type: disk
`;
    await this.ok(k, `${this.dialect.adminArgv.join(' ')} init --preseed <<'END'\n${preseed}END`);
  }

  /** Joins `node-<k>` to the cluster of `node-1`. */
  async join(k: number): Promise<void> {
    const token = (await this.ok(1, `${this.dialect.client} cluster add -q node-${k}`)).split('\n').at(-1) ?? '';
    const preseed = `cluster:
  enabled: true
  server_name: node-${k}
  server_address: ${this.address(k)}:8443
  cluster_token: ${token}
`;
    await this.ok(k, `timeout 25 ${this.dialect.adminArgv.join(' ')} init --preseed <<'END'\n${preseed}END`);
  }

  async close(): Promise<void> {
    for (const id of this.#ids.values()) await this.engine.nodes.remove(id);
    await this.engine.networks.remove(`${this.lab}-mgmt`);
    this.engine.close();
  }
}
