import { LabError } from '../../../../../shared/errors.ts';
import { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import { readFile } from '../../../../nodes/read-file.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import type { SourceOptions } from '../../../../observe/observed-lab.ts';
import { PolledSource } from '../../../../observe/polled-source.ts';
import { BridgeLink } from './bridge-link.ts';

/** What keeps a node from working as a chassis. `absent`: nobody listens on its socket. `silent`: no answer in time. */
export type ChassisFault =
  'bridge-absent' | 'bridge-silent' | 'controller-absent' | 'controller-silent' | 'controller-disconnected';

export interface ChassisOptions extends SourceOptions {
  /** The folders with the sockets of Open vSwitch and of OVN. */
  readonly ovsRun: string;
  readonly ovnRun: string;
}

/** Milliseconds between two checks: without a fault, with one, and while a node is starting. `answer`: the time limit of ovn-controller. */
const pace = { calm: 5000, fault: 1000, starting: 200, answer: 3000 };
/** A node counts as starting for this many checks. */
const startingChecks = 25;

/** The daemons of one chassis: whether ovs-vswitchd serves the integration bridge, and ovn-controller is connected to the Southbound. */
export class ChassisSource extends PolledSource {
  readonly bridge: BridgeLink;
  #controllerFault: ChassisFault | null = null;
  /** The fault after the last check. */
  #reported: ChassisFault | null = null;
  #controller: JsonRpcSession | null = null;
  #wanted = false;
  #checked = false;
  #seenCalls = 0;
  #checks = 0;

  constructor(private readonly options: ChassisOptions) {
    super(options.now);
    this.bridge = new BridgeLink(options.sockets, `${options.ovsRun}/br-int.mgmt`);
  }

  /** Null if there is none, and before the first check. */
  get fault(): ChassisFault | null {
    if (!this.#checked) return null;
    const { state } = this.bridge;
    // It is ovn-controller that creates the bridge.
    return this.#controllerFault ?? (state === 'absent' || state === 'silent' ? `bridge-${state}` : null);
  }

  /** It was checked, and has no fault. */
  get works(): boolean {
    return this.#checked && this.fault === null;
  }

  /** It is wanted, and its first check has not ended. */
  override get asking(): boolean {
    return this.#wanted && !this.#checked && this.open;
  }

  /** Checks only while the node is meant to work as a chassis. */
  want(wanted: boolean): void {
    if (wanted === this.#wanted) return;
    this.#wanted = wanted;
    this.#checked = false;
    this.freeze(!wanted);
    if (wanted) void this.poll();
  }

  override close(): void {
    super.close();
    this.bridge.close();
    this.#controller?.close();
  }

  protected async ask(): Promise<void> {
    // The test of the tunnels has usually just asked the bridge.
    const isFresh = this.bridge.calls !== this.#seenCalls && this.bridge.state === 'answers';
    const [controller] = await Promise.all([this.#askController(), isFresh ? null : this.bridge.received([])]);
    this.#seenCalls = this.bridge.calls;
    this.#controllerFault = controller;
  }

  protected pause(): number {
    if (this.fault === null) return pace.calm;
    return this.#checks < startingChecks ? pace.starting : pace.fault;
  }

  protected asked(): void {
    const isFirst = !this.#checked;
    this.#checked = true;
    this.#checks += 1;
    if (!isFirst && this.fault === this.#reported) return;
    this.#reported = this.fault;
    this.options.onChange();
  }

  /** `connection-status` prints `connected` or `not connected` (ovn-controller(8)). */
  async #askController(): Promise<ChassisFault | null> {
    const { sockets } = this.options;
    let isAbsent = false;
    try {
      if (this.#controller === null || this.#controller.closed) {
        const pid = await this.#readPid();
        if (pid === null || this.closed) return 'controller-absent';
        const socket = sockets.open(`${this.options.ovnRun}/ovn-controller.${pid}.ctl`);
        socket.onAbsent(() => {
          isAbsent = true;
          socket.close();
        });
        this.#controller = new JsonRpcSession(`ovn-controller on ${this.options.node}`, socket, nodeTimers);
      }
      const status = await this.#controller.call('connection-status', [], pace.answer * sockets.timeoutFactor);
      return typeof status === 'string' && status.startsWith('not') ? 'controller-disconnected' : null;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return isAbsent ? 'controller-absent' : 'controller-silent';
    }
  }

  /** Null without a pid file. @throws LabError 'source/silent' if it is not read in time */
  async #readPid(): Promise<string | null> {
    const { sockets, ovnRun } = this.options;
    const file = await readFile(sockets, `file:${ovnRun}/ovn-controller.pid`, pace.answer * sockets.timeoutFactor);
    return /^\d+$/m.exec(file?.toString() ?? '')?.[0] ?? null;
  }
}
