import { LabError } from '../../../../../shared/errors.ts';

/** A server of a backend, according to HAProxy's checks. */
export interface ServerStat {
  /** `svname`: its name in the configuration, e.g. `node-1`. */
  readonly name: string;
  /** As printed: `UP`, `DOWN`, `MAINT`, `DRAIN`, `no check`, also `UP 1/2` and `DOWN 1/2` while it changes. */
  readonly status: string;
  /** Whether it gets new connections: its status begins with `UP`, or is `no check`. */
  readonly up: boolean;
  /**
   * Result of the last check, e.g. `L7OK`, `L7TOUT`, `L4CON`, without the `* ` of a running check; null before the
   * first check.
   */
  readonly check: string | null;
  /** Seconds since it went up or down; null if the column is missing. */
  readonly lastChange: number | null;
  /** Sessions now; null if the column is missing. */
  readonly sessions: number | null;
}

/** One backend and its servers, in the order of the configuration. */
export interface BackendStat {
  /** `pxname`, e.g. `nb`. */
  readonly name: string;
  readonly status: string;
  readonly servers: readonly ServerStat[];
}

/**
 * Parses the output of `show stat` on HAProxy's stats socket, or of `/stats;csv`, which is the same: the CSV of the
 * "HAProxy Management Guide" 2.6, section 9.1 ("CSV format"). Columns are found by the names in the first line,
 * `# pxname,svname,…`, as that section recommends. Each line is a FRONTEND, a server or a BACKEND (`svname`), and
 * values with a comma are quoted. `test/fixtures/ha/show-stat.csv` has an example from HAProxy 2.6.12. Backends without
 * servers are left out.
 * @throws LabError 'source/unreadable' without that first line
 */
export function readShowStat(text: string): readonly BackendStat[] {
  const [head, ...lines] = text.split('\n').filter((line) => line.trim() !== '');
  if (head?.startsWith('# pxname,svname') !== true)
    throw new LabError('source/unreadable', 'show stat: the line "# pxname,svname,…" is missing.', {
      detail: text.slice(0, 400),
    });
  const names = cells(head.slice(2));
  const rows = lines.map((line) => {
    const values = cells(line);
    return new Map(names.map((name, index) => [name, values[index] ?? '']));
  });
  const backends = rows.filter((row) => row.get('svname') === 'BACKEND').map((row) => row.get('pxname') ?? '');
  return backends.flatMap((name): readonly BackendStat[] => {
    const own = rows.filter((row) => row.get('pxname') === name);
    const servers = own.filter((row) => !['FRONTEND', 'BACKEND'].includes(row.get('svname') ?? '')).map(serverOf);
    const status = own.find((row) => row.get('svname') === 'BACKEND')?.get('status') ?? '';
    return servers.length === 0 ? [] : [{ name, status, servers }];
  });
}

function serverOf(row: ReadonlyMap<string, string>): ServerStat {
  const status = row.get('status') ?? '';
  const check = row.get('check_status') ?? '';
  return {
    name: row.get('svname') ?? '',
    status,
    up: status.startsWith('UP') || status === 'no check',
    check: check.replace(/^\* /, '') || null,
    lastChange: number(row.get('lastchg')),
    sessions: number(row.get('scur')),
  };
}

const number = (text: string | undefined): number | null =>
  text !== undefined && /^\d+$/.test(text) ? Number(text) : null;

/** The values of one line; `"` within a quoted one is doubled. */
function cells(line: string): readonly string[] {
  return [...line.matchAll(/(?:^|,)(?:"((?:[^"]|"")*)"|([^,]*))/g)].map(([, quoted, plain]) =>
    quoted === undefined ? (plain ?? '') : quoted.replaceAll('""', '"'),
  );
}
