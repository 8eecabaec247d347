import type { Engine } from '../../electron/engines/engine.ts';
import type { FoundNode } from '../../electron/engines/found-resources.ts';
import type { NetworkSpec, NodeSpec } from '../../electron/engines/specs.ts';
import type { EngineUnderTest, EngineUnderTestSource } from './subjects.ts';

/** An abort signal that never fires. */
export const { signal } = new AbortController();

/** The lab that the engine contract tests use: two networks, and nodes of a small image. */
export class ContractLab {
  readonly lab: string;
  readonly mgmt: string;
  readonly underlay: string;
  #subject: EngineUnderTest | null = null;

  constructor(private readonly source: EngineUnderTestSource) {
    this.lab = `eng-${source.name}-${process.pid}`;
    this.mgmt = `${this.lab}-mgmt`;
    this.underlay = `${this.lab}-underlay`;
  }

  get engineName(): EngineUnderTestSource['name'] {
    return this.source.name;
  }

  /** The first two bytes of the lab's subnets, e.g. `10.214`. */
  get net(): string {
    return this.source.net;
  }

  get engine(): Engine {
    return this.#opened().engine;
  }

  /** The factor by which operations on this engine may take longer than on Docker. */
  get timeoutFactor(): number {
    return this.engine.traits.timeoutFactor ?? 1;
  }

  /**
   * Returns the exit code that the engine should report for a node's init process: `code`, or null on Incus, which
   * reports none.
   */
  exitCode(code: number): number | null {
    return this.engineName === 'incus' ? null : code;
  }

  get image(): string {
    return this.#opened().image;
  }

  async open(): Promise<void> {
    this.#subject = await this.source.open();
    await this.clear();
  }

  async close(): Promise<void> {
    await this.clear();
    await this.#subject?.close();
  }

  /** Returns the specification of one of the lab's networks, given the third byte of its /24 subnet. */
  network(role: string, thirdByte: number, internal = false): NetworkSpec {
    const { lab, net } = this;
    const labels = { 'io.quorate.test': 'yes' };
    return { name: `${lab}-${role}`, lab, role, subnet: `${net}.${thirdByte}.0/24`, internal, labels };
  }

  spec(node: string, change: Partial<NodeSpec> = {}): NodeSpec {
    return {
      name: `${this.lab}-${node}`,
      lab: this.lab,
      node,
      image: this.image,
      networks: [
        { name: this.mgmt, address: `${this.net}.31.11` },
        { name: this.underlay, address: `${this.net}.32.11` },
      ],
      needs: ['net-admin', 'net-raw', 'tun'],
      memoryMiB: 64,
      pids: 50,
      environment: { QUORATE_TEST: 'a b' },
      labels: { 'io.quorate.test': 'yes' },
      ...change,
    };
  }

  /** Creates the lab's management and underlay networks. */
  async twoNetworks({ isUnderlayInternal = true } = {}): Promise<void> {
    await this.engine.networks.create(this.network('mgmt', 31), signal);
    await this.engine.networks.create(this.network('underlay', 32, isUnderlayInternal), signal);
  }

  /** Returns a node as the engine lists it. @throws if it is not listed */
  async found(id: string): Promise<FoundNode> {
    const node = (await this.engine.list(this.lab)).nodes.find((each) => each.id === id);
    if (node === undefined) throw new Error('The node is not listed.');
    return node;
  }

  async removeNodes(): Promise<void> {
    const { nodes } = await this.engine.list(this.lab);
    await Promise.all(nodes.map(({ id }) => this.engine.nodes.remove(id)));
  }

  async clear(): Promise<void> {
    await this.removeNodes();
    for (const each of (await this.engine.list(this.lab)).networks) await this.engine.networks.remove(each.name);
  }

  #opened(): EngineUnderTest {
    if (this.#subject === null) throw new Error('The engine is not open yet.');
    return this.#subject;
  }
}
