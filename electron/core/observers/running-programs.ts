import { LabError } from '../../../shared/errors.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../engines/nodes/read-file.ts';

/** A TCP socket on which a program of a node listens. */
export interface Listener {
  /** An IPv4 address in dotted notation, or an IPv6 address. `0.0.0.0` and `::` stand for all addresses. */
  readonly address: string;
  readonly port: number;
  /** The user who created the socket. */
  readonly uid: number;
  /** The process that has it open. Null if the kernel hides that, as it does once a process has changed its user. */
  readonly pid: number | null;
}

/** A process in a node. */
export interface RunningProgram {
  readonly pid: number;
  readonly uid: number;
  /** The first 15 bytes of the name of its executable or script, as `ps -e` shows it. */
  readonly name: string;
  /** Its whole command line. It can contain secrets, and some servers overwrite it with a title. */
  readonly argv: readonly string[];
}

/** What runs and listens in a node. */
export interface RunningPrograms {
  readonly programs: readonly RunningProgram[];
  readonly listeners: readonly Listener[];
}

const maxNameBytes = 15;

/**
 * Reads a node's processes and listening sockets through its relay, which starts no process for that.
 * @throws LabError 'source/silent' if they cannot be read before the timeout
 */
export async function readRunningPrograms(sockets: NodeSockets, timeoutMs: number): Promise<RunningPrograms> {
  const response = await readNodeFile(sockets, 'programs:', timeoutMs);
  if (response === null) throw new LabError('source/silent', '/proc cannot be read');
  return parseRunningPrograms(response.toString());
}

/** Parses the response to `programs:`, which `relay.pl` documents. Skips lines of any other form. */
export function parseRunningPrograms(text: string): RunningPrograms {
  const decode = (hex: string) => Buffer.from(hex, 'hex').toString();
  const programs = [...text.matchAll(/^P (\d+) (\d+) ([0-9a-f]*) ([0-9a-f]+)$/gm)].map(
    ([, pid, uid, name = '', argv = '']): RunningProgram => ({
      pid: Number(pid),
      uid: Number(uid),
      name: decode(name).trimEnd(),
      argv: decode(argv).replace(/\0$/, '').split('\0'),
    }),
  );
  const listeners = [...text.matchAll(/^L ([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4}) (\d+) (\d*)$/gm)].map(
    ([, address = '', port = '', uid, pid]): Listener => ({
      address: decodeKernelAddress(address),
      port: Number.parseInt(port, 16),
      uid: Number(uid),
      pid: pid === '' ? null : Number(pid),
    }),
  );
  return { programs, listeners };
}

/**
 * Decodes an address of `/proc/net/tcp` or `tcp6`, which consists of little-endian words of 32 bits (proc_net(5)):
 * `0B07E70A` is 10.231.7.11. An IPv4-mapped address is returned as its IPv4 address.
 */
export function decodeKernelAddress(hex: string): string {
  const bytes = Buffer.from(hex, 'hex').swap32();
  const digits = bytes.toString('hex');
  if (bytes.length === 4 || digits.startsWith(`${'0'.repeat(20)}ffff`)) return bytes.subarray(-4).join('.');
  return new URL(`http://[${digits.replace(/.{4}(?!$)/g, '$&:')}]`).hostname.slice(1, -1);
}

/** Lists the processes of a program, by the name of its executable or script. */
export const findPrograms = ({ programs }: RunningPrograms, name: string): readonly RunningProgram[] =>
  programs.filter((program) => program.name === name.slice(0, maxNameBytes));

/** Lists the sockets on which a process listens. Those of a hidden process count if they belong to the same user. */
export const listListenersOf = ({ listeners }: RunningPrograms, program: RunningProgram): readonly Listener[] =>
  listeners.filter(({ pid, uid }) => (pid === null ? uid === program.uid : pid === program.pid));

/** Whether a socket accepts the connections that are made to this address of its node. */
export const isListeningAt = (listener: Listener, address: string): boolean =>
  [address, '0.0.0.0', '::'].includes(listener.address);

/**
 * Lists the values of an option in a command line, in the forms `--option=VALUE` and `--option VALUE`.
 * @param option with its dashes
 */
export const listOptionValues = (argv: readonly string[], option: string): readonly string[] =>
  argv.flatMap((word, index) => {
    if (word === option) return argv.slice(index + 1, index + 2);
    return word.startsWith(`${option}=`) ? [word.slice(option.length + 1)] : [];
  });
