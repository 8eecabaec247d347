import { tryReadNodeFile } from '../../core/recipes/losses.ts';
import type { Operator } from '../../core/steps/step.ts';
import { defaultPostgresPort, postgresConfigFolder, postgresDataFolder } from './commands.ts';

/** The main configuration file, in which Debian sets the data folder and the port. */
export const mainConfigFile = `${postgresConfigFolder}/postgresql.conf`;

/**
 * Finds a setting in the text of configuration files, in which the last assignment wins, and `=` and quotes are
 * optional (PostgreSQL 17 documentation, 19.1.2). It does not follow `include`. Returns null if the setting is missing.
 */
export function findConfiguredValue(text: string, name: string): string | null {
  const assignments = text.matchAll(/^[ \t]*(\w+)[ \t]*[= \t][ \t]*(?:'([^'\n]*)'|([^\s#']+))/gm);
  const [, , quoted, bare] = [...assignments].findLast(([, key]) => key?.toLowerCase() === name) ?? [];
  return quoted ?? bare ?? null;
}

/** Returns the data folder that the text of {@link mainConfigFile} names, or else the deployed one. */
export const getConfiguredDataFolder = (text: string | null | undefined): string =>
  findConfiguredValue(text ?? '', 'data_directory')?.replace(/(?<=.)\/+$/, '') ?? postgresDataFolder;

/** Reads the data folder of a server that cannot be queried from its configuration. Its node may be stopped. */
export const readDataFolder = async (operator: Operator, node: string): Promise<string> =>
  getConfiguredDataFolder(await tryReadNodeFile(operator, node, mainConfigFile));

/** Returns the port of an address such as `172.28.31.11:5433`, or the deployed port if the address is not known. */
export const getServerPort = (address: string | null | undefined): number =>
  Number(/:(\d+)$/.exec(address ?? '')?.[1] ?? defaultPostgresPort);
