import type { LabView } from '../../../shared/model/lab.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { ClientProxy, ClientSpec } from '../../engines/clients.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import { tryRead } from '../../lib/try-read.ts';
import { readRunningPrograms, type RunningPrograms } from '../observers/running-programs.ts';

/** The folder of a client node that has the certificates and other files for its drivers. */
export const clientFilesFolder = '/quorate';

/** What a recipe can use to find out how an application reaches its cluster. */
export interface AccessContext {
  readonly request: LabRequest;
  /** All members with their addresses in the first network, whether they run or not. */
  readonly members: readonly { readonly node: string; readonly address: string }[];
  /** The running member in which `sockets`, `exec` and `readFile` work. */
  readonly node: string;
  /** The address of `node`. */
  readonly address: string;
  readonly sockets: NodeSockets;
  /** The sockets of each running member, by its address. */
  readonly socketsByAddress: ReadonlyMap<string, NodeSockets>;
  /**
   * Observes the lab, e.g. for the ports on which its servers listen now. That takes about as long as starting the
   * application, so use it only if a direct question to the servers does not tell.
   */
  inspect(): Promise<LabView>;
  /** Runs a command, and returns its output. @throws LabError 'command/*' unless it exits with 0 */
  exec(argv: readonly string[], environment?: Readonly<Record<string, string>>): Promise<string>;
  /** Returns null if there is no such file. */
  readFile(path: string): Promise<Uint8Array | null>;
}

/** How an application in a client node reaches a cluster. */
export interface ClientAccess {
  /** The environment variables that the product's drivers read. */
  readonly variables: Readonly<Record<string, string>>;
  /** The files that the variables name, below {@link clientFilesFolder}. */
  readonly files?: ClientSpec['files'];
  /** It runs from the recipe's node image. */
  readonly proxy?: Omit<ClientProxy, 'image'>;
}

/**
 * Returns the port on which the servers of a lab's first database accept clients now. Undefined if that is not known.
 */
export const findClientPort = async (lab: AccessContext): Promise<number | undefined> =>
  (await lab.inspect()).databases[0]?.ports?.clients;

const programsTimeoutMs = 5000;

/** Reads what runs and listens in `lab.node`. Returns null if it does not respond; an inspection asks all members. */
export const readMemberPrograms = async (lab: AccessContext): Promise<RunningPrograms | null> =>
  (await tryRead(readRunningPrograms(lab.sockets, programsTimeoutMs))) ?? null;
