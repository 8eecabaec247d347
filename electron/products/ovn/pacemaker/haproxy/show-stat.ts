import { LabError } from '../../../../../shared/errors.ts';

/** A server of a backend, according to HAProxy's health checks. */
export interface ServerStat {
  /** `svname`: its name in the configuration, e.g. `node-1`. */
  readonly name: string;
  /**
   * The status as printed: `UP`, `DOWN`, `MAINT`, `DRAIN` or `no check`, and `UP 1/2` or `DOWN 1/2` while it changes.
   */
  readonly status: string;
  /** Whether it gets new connections: its status begins with `UP`, or is `no check`. */
  readonly isUp: boolean;
  /**
   * The result of the last check, e.g. `L7OK`, `L7TOUT` or `L4CON`, without the `* ` of a running check. Null before
   * the first check.
   */
  readonly lastCheckResult: string | null;
  /** The seconds since it went up or down, or null if the column is missing. */
  readonly secondsSinceChange: number | null;
  /** The number of current sessions, or null if the column is missing. */
  readonly sessionCount: number | null;
}

/** One backend and its servers, in the order of the configuration. */
export interface BackendStat {
  /** `pxname`: its name in the configuration, e.g. `nb`. */
  readonly name: string;
  readonly status: string;
  readonly servers: readonly ServerStat[];
}

/**
 * Parses the output of `show stat` on HAProxy's stats socket, or of `/stats;csv`. Backends without servers are left
 * out.
 * The format is CSV with the header `# pxname,svname,…` ("HAProxy Management Guide" 2.6, section 9.1). `pxname` names a
 * proxy. `svname` names one of its servers, or is `FRONTEND` or `BACKEND` in the row for the proxy as a whole.
 * `test/fixtures/ha/show-stat.csv` has an example from HAProxy 2.6.12.
 * @throws LabError 'source/unreadable' if the header is missing
 */
export function parseShowStat(text: string): readonly BackendStat[] {
  const [headerLine, ...lines] = text.split('\n').filter((line) => line.trim() !== '');
  if (headerLine?.startsWith('# pxname,svname') !== true)
    throw new LabError('source/unreadable', 'show stat: the line "# pxname,svname,…" is missing.', {
      detail: text.slice(0, 400),
    });
  const columnNames = splitCsvLine(headerLine.slice(2));
  const rows = lines.map((line) => {
    const values = splitCsvLine(line);
    return new Map(columnNames.map((name, index) => [name, values[index] ?? '']));
  });
  const backendNames = rows.filter((row) => row.get('svname') === 'BACKEND').map((row) => row.get('pxname') ?? '');
  return backendNames.flatMap((name): readonly BackendStat[] => {
    const backendRows = rows.filter((row) => row.get('pxname') === name);
    const servers = backendRows
      .filter((row) => !['FRONTEND', 'BACKEND'].includes(row.get('svname') ?? ''))
      .map(parseServer);
    const status = backendRows.find((row) => row.get('svname') === 'BACKEND')?.get('status') ?? '';
    return servers.length === 0 ? [] : [{ name, status, servers }];
  });
}

function parseServer(row: ReadonlyMap<string, string>): ServerStat {
  const status = row.get('status') ?? '';
  const check = row.get('check_status') ?? '';
  return {
    name: row.get('svname') ?? '',
    status,
    isUp: status.startsWith('UP') || status === 'no check',
    lastCheckResult: check.replace(/^\* /, '') || null,
    secondsSinceChange: parseCount(row.get('lastchg')),
    sessionCount: parseCount(row.get('scur')),
  };
}

const parseCount = (text: string | undefined): number | null =>
  text !== undefined && /^\d+$/.test(text) ? Number(text) : null;

/** Splits a CSV line into its values. A `"` within a quoted value is doubled. */
function splitCsvLine(line: string): readonly string[] {
  return [...line.matchAll(/(?:^|,)(?:"((?:[^"]|"")*)"|([^,]*))/g)].map(([, quoted, unquoted]) =>
    quoted === undefined ? (unquoted ?? '') : quoted.replaceAll('""', '"'),
  );
}
