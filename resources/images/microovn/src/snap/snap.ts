import { parseArgs, type ParseArgsConfig } from 'node:util';
import { CommandError } from '../cli/command-error.ts';

/** The name of the only snap in a node. */
export const SNAP_NAME = 'microovn';

/** The services of the snap. Each has the unit `snap.microovn.NAME.service`. */
export const SERVICES = [
  'chassis',
  'daemon',
  'ovn-northd',
  'ovn-ovsdb-server-nb',
  'ovn-ovsdb-server-sb',
  'switch',
] as const;

export type SnapService = (typeof SERVICES)[number];

/** The programs of OVN and Open vSwitch that exist as `microovn.NAME`, and under the alias `NAME`. */
export const ALIASES = [
  'ovn-appctl',
  'ovn-nbctl',
  'ovn-sbctl',
  'ovn-trace',
  'ovs-appctl',
  'ovs-dpctl',
  'ovs-ofctl',
  'ovs-vsctl',
  'ovsdb-client',
  'ovsdb-tool',
] as const;

/** The commands of the snap, without their aliases. */
export const COMMANDS = [SNAP_NAME, ...[...ALIASES, 'refresh-expiring-certs'].map((name) => `${SNAP_NAME}.${name}`)];

/** What the verbs of `snap` use of their node. */
export interface SnapHost {
  /** The folder with the state of the snap. */
  readonly stateDir: string;
  /** The folder on the `PATH` that has the snap's commands. */
  readonly commandDir: string;
  readonly isTerminal: boolean;
  print(line: string): void;
  printError(line: string): void;
  /** Runs `systemctl`, and returns its exit code and output. */
  systemctl(...args: readonly string[]): { exitCode: number; stdout: string; stderr: string };
  /** Runs `journalctl`, which prints its output itself. @throws CommandError if it fails */
  journalctl(...args: readonly string[]): void;
}

/** A verb of `snap`. @throws CommandError, which is printed as `error: MESSAGE` */
export type SnapVerb = (args: readonly string[], host: SnapHost) => void;

/** Splits arguments into these options and the other words. @throws CommandError for any other option */
export function parseSnapArgs(
  args: readonly string[],
  options: NonNullable<ParseArgsConfig['options']>,
): { readonly values: Readonly<Record<string, unknown>>; readonly positionals: readonly string[] } {
  const { tokens } = parseArgs({ args: [...args], options, strict: false, tokens: true });
  for (const token of tokens) {
    if (token.kind !== 'option') continue;
    if (!Object.hasOwn(options, token.name))
      throw new CommandError(`unknown flag \`${token.name}', or one that this node's snap lacks`);
    if (options[token.name]?.type === 'string' && token.value === undefined)
      throw new CommandError(`expected argument for flag \`${token.rawName}'`);
  }
  return parseArgs({ args: [...args], options, strict: false, allowPositionals: true });
}

/** Checks that a command names the installed snap. @throws CommandError if it names none, or another one */
export function requireInstalledSnap(name: string | undefined): void {
  if (name === undefined) throw new CommandError('the required argument `<snap>` was not provided');
  if (name !== SNAP_NAME) throw new CommandError(`snap "${name}" is not installed`);
}

/** Prints rows as columns that are two spaces apart. */
export function printColumns(host: SnapHost, rows: readonly (readonly string[])[]): void {
  const getWidth = (column: number) => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  for (const row of rows)
    host.print(
      row
        .map((cell, column) => cell.padEnd(getWidth(column)))
        .join('  ')
        .trimEnd(),
    );
}
