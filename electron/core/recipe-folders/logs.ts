import type { LogFile, LogFormat } from '../recipes/log-file.ts';
import type { RecipeFile } from './format/recipe-file.ts';

const levelWords = 'debug|info|notice|log|warn|warning|error|fatal|panic|critical';

/**
 * Recognises the common ways to write a log level. The level word must follow one of these:
 * - `"level":"`, as in `"level":"warn"`;
 * - `level=`, as in `level=warn`;
 * - `[`, as in `[warn]`;
 * - a word boundary, if the word is in capitals, as in `WARN`.
 */
const levelFormat: LogFormat = {
  level: new RegExp(`(?:"level": ?"|\\blevel=|\\[|\\b(?=[A-Z]{3}))(${levelWords}|${levelWords.toUpperCase()})\\b`),
  levels: {
    debug: 'debug',
    warn: 'warning',
    warning: 'warning',
    error: 'error',
    fatal: 'error',
    panic: 'error',
    critical: 'error',
  },
};

/**
 * The log file with the output of a service. runit's `svlogd -ttt` writes a timestamp such as
 * `2026-12-26T16:20:08.12345 ` before each line.
 */
export const serviceLog = (name: string): LogFile => ({
  name,
  path: `/var/log/services/${name}/current`,
  format: { ...levelFormat, time: /^([\d-]{10}T[\d:]{8}\.\d{3})\d* / },
});

/**
 * Lists the log files of a recipe folder: the output of each service, then the recipe's other logs. In those other
 * logs, a line has a time only if it begins with an ISO 8601 timestamp.
 */
export function listRecipeLogs({ services, logs }: Pick<RecipeFile, 'services' | 'logs'>): readonly LogFile[] {
  // Matches e.g. `2026-12-26T16:20:08Z `, `2026-12-26 16:20:08.123 UTC ` and `[2026-12-26 16:20:08,123] `.
  const time = /^\[?([\d-]{10}[T ][\d:]{8}(?:\.\d+)?)(?:,\d+)?(?:Z|\+00:?00| UTC)?\]? /;
  return [
    ...services.map(({ name }) => serviceLog(name)),
    ...logs.map(({ name, path, user }) => ({
      name,
      path,
      ...(user === null ? {} : { owner: user }),
      format: { ...levelFormat, time },
    })),
  ];
}
