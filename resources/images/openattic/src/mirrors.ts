import { existsSync, readdirSync, readFileSync } from 'node:fs';

/** This host's side of a DRBD resource (a block device mirrored between hosts), with the state names that DRBD uses. */
export interface DrbdMirror {
  readonly name: string;
  /** The number in `/dev/drbd10`. */
  readonly minor: number;
  /** E.g. `Connected`, `WFConnection`, `Unconfigured`. */
  readonly connection: string;
  /** `Primary` or `Secondary`. Null while the resource is down. */
  readonly role: string | null;
  /** E.g. `UpToDate`, `Inconsistent`. */
  readonly disk: string | null;
}

const resourceFolder = '/etc/drbd.d';

/**
 * Reads the state of this host's DRBD resources, or returns null if it has no DRBD. A container can see its host's
 * DRBD, but has no devices for it.
 */
export function readOwnMirrors(): readonly DrbdMirror[] | null {
  if (!existsSync('/proc/drbd') || !existsSync('/dev/mapper/control')) return null;
  const files = readdirSync(resourceFolder).filter((name) => name.endsWith('.res'));
  return parseMirrors(
    files.map((name) => readFileSync(`${resourceFolder}/${name}`, 'utf8')),
    readFileSync('/proc/drbd', 'utf8'),
  );
}

/**
 * Combines DRBD's resource files with its status.
 * @param resources texts of files with one resource each (drbd.conf(5))
 * @param status `/proc/drbd` of DRBD 8.4, with lines like `10: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C
 *   r-----`
 */
export function parseMirrors(resources: readonly string[], status: string): readonly DrbdMirror[] {
  return resources.flatMap((text) => {
    // A resource file has lines like `resource data {` and `device minor 10;` or `device /dev/drbd10;`.
    const name = /^\s*resource\s+"?([\w.-]+)/m.exec(text)?.[1];
    const minor = /\bdevice\s+(?:minor\s+|\/dev\/drbd)(\d+)/.exec(text)?.[1];
    if (name === undefined || minor === undefined) return [];
    const line = status.split('\n').find((statusLine) => statusLine.trimStart().startsWith(`${minor}:`)) ?? '';
    const field = (key: string) => new RegExp(` ${key}:(\\w+)`).exec(line)?.[1] ?? null;
    return {
      name,
      minor: Number(minor),
      connection: field('cs') ?? 'Unconfigured',
      role: field('ro'),
      disk: field('ds'),
    };
  });
}
