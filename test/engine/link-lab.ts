import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { listLinkFaultsOfResources, type LinkEdit } from '../../electron/engines/links.ts';
import type { NodeSpec } from '../../electron/engines/specs.ts';
import { Images, sidecarImageName } from '../../electron/engines/images/images.ts';
import { applyLinkFaults } from '../../shared/links/change.ts';
import type { LabLink } from '../../shared/model/link.ts';
import { signal, type ContractLab } from './contract-lab.ts';

/**
 * A Perl program that sends datagrams to a closed port, and waits briefly for them to arrive. Arguments: address, port,
 * count, bytes, source address or ''.
 */
const sender = `use Socket;
my ($to, $port, $count, $bytes, $from) = @ARGV;
socket my $udp, AF_INET, SOCK_DGRAM, 0 or die $!;
bind $udp, pack_sockaddr_in(0, inet_aton($from)) or die $! if $from;
for (1 .. $count) { send $udp, 'x' x $bytes, 0, pack_sockaddr_in($port, inet_aton($to)) or die $!; select undef, undef, undef, 0.0005 }
select undef, undef, undef, 0.3;`;

/**
 * A Perl program that exits with 0 if a connection to a closed port is refused within the timeout. Arguments: address,
 * timeout in seconds.
 */
const caller = `use Socket;
socket my $tcp, AF_INET, SOCK_STREAM | Socket::SOCK_NONBLOCK(), 0 or die $!;
connect $tcp, pack_sockaddr_in(9, inet_aton($ARGV[0]));
vec(my $done = '', fileno $tcp, 1) = 1;
exit(select(undef, $done, undef, $ARGV[1]) == 1 ? 0 : 1);`;

/** A Perl program that starts a TCP connection to each address in its arguments. */
const greeter = `use Socket;
my @all = map { socket my $tcp, AF_INET, SOCK_STREAM | Socket::SOCK_NONBLOCK(), 0; connect $tcp, pack_sockaddr_in(9, inet_aton($_)); $tcp } @ARGV;
select undef, undef, undef, 0.1;`;

/** Describes the test datagrams to send from one node to another. */
export interface DatagramOptions {
  readonly network?: 'mgmt' | 'underlay';
  readonly port?: number;
  readonly count?: number;
  readonly bytes?: number;
  /** `source` and `target` override the addresses of the two nodes. */
  readonly source?: string;
  readonly target?: string;
}

/** Builds a fault for the link from one node to another, given by their numbers. The default is a cut in `mgmt`. */
export const buildLinkFault = (from: number, to: number, more: Partial<LabLink> = { loss: 100 }): LabLink => ({
  from: `node-${from}`,
  to: `node-${to}`,
  delayMs: 0,
  loss: 0,
  network: 'mgmt',
  ...more,
});

/**
 * A fixture for link fault tests. It adds nodes to the engine contract's lab, and counts real packets between them.
 * Nodes are given by their numbers.
 */
export class LinkLab {
  readonly #ids = new Map<number, string>();

  constructor(private readonly at: ContractLab) {}

  id(node: number): string {
    return this.#ids.get(node) ?? '';
  }

  address(node: number, network: DatagramOptions['network'] = 'mgmt'): string {
    return `${this.at.net}.${network === 'mgmt' ? 31 : 32}.${10 + node}`;
  }

  async add(node: number, change: Partial<NodeSpec> = {}): Promise<void> {
    const { at } = this;
    const networks = [
      { name: at.mgmt, address: this.address(node) },
      { name: at.underlay, address: this.address(node, 'underlay') },
    ];
    this.#ids.set(node, await at.engine.nodes.create(at.spec(`node-${node}`, { networks, ...change }), signal));
    await this.start(node);
  }

  async start(node: number): Promise<void> {
    await this.at.engine.nodes.start(this.id(node));
    await this.greet(node);
  }

  /**
   * Makes a node contact all others, as its servers would. Until then, they may send to the Ethernet address that it
   * had before it started.
   */
  async greet(node: number): Promise<void> {
    const peers = [...this.#ids.keys()].flatMap((peer) => [this.address(peer), this.address(peer, 'underlay')]);
    await this.#exec(node, ['perl', '-e', greeter, ...peers]);
  }

  /** Returns the tag of the sidecar image, and builds the image if necessary. */
  readonly image = async (): Promise<string> => {
    const { engine, engineName } = this.at;
    if (engineName === 'fake') return 'quorate/net:fake';
    const resources = join(import.meta.dirname, '..', '..', 'resources', 'images');
    return new Images({ engine, imagesFolder: resources }).ensure(sidecarImageName, () => undefined, signal);
  };

  change(edit: LinkEdit): Promise<readonly LabLink[]> {
    return this.at.engine.links.change(this.at.lab, edit, { signal, ensureImage: this.image });
  }

  /** Adds faults to those that the lab has. */
  set(...links: readonly LabLink[]): Promise<readonly LabLink[]> {
    return this.change((existing) => applyLinkFaults(existing, links));
  }

  /** Returns the faults that the engine lists. */
  async shown(): Promise<readonly LabLink[]> {
    return listLinkFaultsOfResources(await this.at.engine.list(this.at.lab));
  }

  /** Sends datagrams (one by default), and returns how many the receiver's kernel counted. */
  async arrived(from: number, to: number, what: DatagramOptions = {}): Promise<number> {
    const { network, port = 9, count = 1, bytes = 10, source = '', target = this.address(to, network) } = what;
    const before = await this.counted(to);
    await this.#exec(from, ['perl', '-e', sender, target, ...[port, count, bytes].map(String), source]);
    return (await this.counted(to)) - before;
  }

  /** Returns the number of datagrams for closed ports that a node has received since it started. */
  async counted(node: number): Promise<number> {
    const [, count] = /^Udp: \d+ (\d+)/m.exec(await this.#exec(node, ['cat', '/proc/net/snmp'])) ?? [];
    return Number(count);
  }

  /** Returns whether a round trip from a node to `target` takes less than `seconds`. */
  async answersWithin(from: number, target: string, seconds: number): Promise<boolean> {
    const command = ['perl', '-e', caller, target, String(seconds)];
    return (await this.at.engine.exec(this.id(from), command, { timeoutMs: 60_000 })).exitCode === 0;
  }

  /** Runs a command in a sidecar of a node, since the nodes have no network tools. Returns its output. */
  async beside(node: number, ...command: readonly string[]): Promise<string> {
    const spec = { node: await this.at.found(this.id(node)), purpose: 'test', image: await this.image(), command };
    const sidecar = await this.at.engine.sidecars.run({ ...spec, needs: ['net-admin'] }, signal);
    let output = '';
    sidecar.onData((bytes) => (output += Buffer.from(bytes).toString()));
    sidecar.onStderr((bytes) => (output += Buffer.from(bytes).toString()));
    const exitCode = await new Promise((resolve) => sidecar.onEnd(resolve));
    await sidecar.kill();
    if (exitCode !== 0) throw new Error(`${command.join(' ')} ended with ${String(exitCode)}: ${output}`);
    return output;
  }

  /** Runs the engine's own command-line tool, as a user who bypasses Quorate would. */
  async byHand(...args: readonly string[]): Promise<void> {
    await promisify(execFile)('sh', ['-c', `${this.at.engine.traits.cli} "$@"`, 'sh', ...args], { timeout: 60_000 });
  }

  async #exec(node: number, command: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.at.engine.exec(this.id(node), command, { timeoutMs: 60_000 });
    if (exitCode !== 0) throw new Error(`${command[0]} ended with ${exitCode} in node-${node}: ${stderr}`);
    return stdout;
  }
}
