import { LabError } from '../../../../../shared/errors.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { advise } from '../../../../../shared/verdict/remedy.ts';
import type { ObservedLab, ProductWatch, SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { findNodeAddress } from '../../../../engines/nodes/addresses.ts';
import { formatSetExternalIdsCommand } from '../../client/remote-settings.ts';
import { getDatapathType } from '../../datapath.ts';

const pollIntervalMs = 3000;
const pollTimeoutMs = 8000;
/** Open vSwitch needs a moment after its start to give its bridge the addresses. */
const debounceMs = 4000;

/** How many other chassis a node pings at most. */
const maxPeers = 2;

/** What is wrong with a tunnel address: no bridge has it, or no other chassis answers a ping from it. */
type AddressProblem = 'no-bridge' | 'unanswered';

/**
 * Wraps the observer of a MicroOVN lab, to warn about a chassis whose custom tunnel address does not work. `microovn
 * init` accepts any address, and the tunnel probe only tests tunnels between the lab's own addresses.
 */
export function withTunnelAddressWarnings(lab: ObservedLab, watch: ProductWatch): ProductWatch {
  const sources = lab.openSources((options, { id }) => new TunnelAddressSource(lab, id, options));
  return {
    reactToChange: () => watch.reactToChange?.(),
    getObservations: (hasPersisted) => {
      const observations = watch.getObservations(hasPersisted);
      const { logical, warnings } = observations;
      const chassis = (logical?.sb.answers === true ? logical.chassis : []).filter(({ connected }) => connected);
      const addressWarnings = lab.nodes.names.flatMap((node): readonly Warning[] => {
        const address = chassis.find(({ hostname }) => hostname === node)?.encapIp ?? '';
        const peers = chassis.filter(({ hostname }) => hostname !== node).slice(0, maxPeers);
        const needsCheck = address !== '' && peers.length > 0 && lab.nodes.findNameByAddress(address) === null;
        const source = sources.get(node);
        source?.setAddresses(needsCheck ? [address, ...peers.map(({ encapIp }) => encapIp)] : []);
        const problem = source?.problem ?? null;
        const underlayAddress = findNodeAddress(lab.nodes.findByName(node), 'underlay');
        if (problem === null || underlayAddress === null) return [];
        const isExplained = warnings.some((one) => one.node === node && one.code === 'tunnel/down');
        if (isExplained || !hasPersisted(`tunnel address ${node}`, debounceMs)) return [];
        const command = formatSetExternalIdsCommand([['ovn-encap-ip', underlayAddress]]);
        const { name } = lab.request;
        return [
          {
            code: 'tunnel/down',
            message: describeProblem(problem, node, address),
            ...advise(name, `Use the node's address on ${name}-underlay`, { do: 'type', node, command }),
            node,
            subjects: [address],
            ...(problem === 'unanswered' ? { peers: peers.map(({ hostname }) => hostname) } : {}),
          },
        ];
      });
      return { ...observations, warnings: [...warnings, ...addressWarnings] };
    },
  };
}

const describeProblem = (problem: AddressProblem, node: string, address: string): string =>
  problem === 'no-bridge'
    ? `${node} cannot send through its tunnels. Its ovn-encap-ip is ${address}, but the userspace datapath only sends from the address of a bridge, such as br-phy.`
    : `No other chassis answers ${node}'s tunnel address, ${address}. The engine may drop packets whose addresses are outside the underlay's subnet.`;

/** Prints the {@link AddressProblem}, if any. Its arguments are the datapath type, the address, and those of peers. */
const checkAddressScript = `datapath=$1 own=$2
shift 2
if [ "$datapath" = netdev ]; then
  bridges=$(microovn.ovs-vsctl --timeout=2 list-br) || exit
  for bridge in $bridges; do ip -o address show dev "$bridge" to "$own"; done | grep -q . || exec echo no-bridge
fi
for peer; do ping -c 1 -W 2 -I "$own" -- "$peer" >/dev/null && exit; done
echo unanswered`;

/** Polls whether a node's custom tunnel address works. It runs nothing while there is none. */
class TunnelAddressSource extends PolledSource {
  #addresses: readonly string[] = [];
  /** The addresses to which `#problem` applies. */
  #checkedAddresses = this.#addresses;
  #problem: AddressProblem | null = null;

  constructor(
    private readonly lab: ObservedLab,
    private readonly nodeId: string,
    private readonly options: SourceOptions,
  ) {
    super(options.now, options.sockets.pace);
    void this.poll();
  }

  /** A single inspection waits for the check of an address. */
  override get settled(): boolean {
    return !this.isActive || this.#addresses === this.#checkedAddresses;
  }

  get problem(): AddressProblem | null {
    return this.isActive && this.#addresses === this.#checkedAddresses ? this.#problem : null;
  }

  /** Sets the node's address, followed by those of its peers. An empty list ends the checks. */
  setAddresses(addresses: readonly string[]): void {
    if (addresses.join() === this.#addresses.join()) return;
    this.#addresses = addresses;
    void this.poll();
  }

  protected async pollOnce(): Promise<void> {
    const addresses = this.#addresses;
    this.#problem = addresses.length === 0 ? null : await this.#check(addresses);
    this.#checkedAddresses = addresses;
  }

  async #check(addresses: readonly string[]): Promise<AddressProblem | null> {
    try {
      const timeoutMs = pollTimeoutMs * this.options.sockets.timeoutFactor;
      const argv = ['sh', '-c', checkAddressScript, 'sh', getDatapathType(this.lab.request), ...addresses];
      const output = (await this.lab.engine.exec(this.nodeId, argv, { timeoutMs })).stdout.trim();
      return output === 'no-bridge' || output === 'unanswered' ? output : null;
    } catch (error) {
      // The other sources report a node that does not respond.
      if (error instanceof LabError) return null;
      throw error;
    }
  }

  protected getPollIntervalMs(): number {
    return this.#addresses === this.#checkedAddresses ? pollIntervalMs : 0;
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.#problem, this.#checkedAddresses)) this.options.onChange();
  }
}
