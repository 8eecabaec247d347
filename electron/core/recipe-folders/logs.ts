import type { LogFile, LogFormat } from '../recipes/log-file.ts';
import type { RecipeFile } from './format/recipe-file.ts';

const levelWords = 'debug|info|notice|log|warn|warning|error|fatal|panic|critical';

/**
 * Recognises the common ways to write a log level: `"level":"warn"`, `level=warn`, `[warn]`, and a bare word in
 * capitals such as `WARN`.
 */
const levelFormat: LogFormat = {
  levelPattern: new RegExp(
    `(?:"level": ?"|\\blevel=|\\[|\\b(?=[A-Z]{3}))(${levelWords}|${levelWords.toUpperCase()})\\b`,
  ),
  levelsByName: {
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
const describeServiceLog = (name: string): LogFile => ({
  name,
  path: `/var/log/services/${name}/current`,
  format: { ...levelFormat, timestampPattern: /^([\d-]{10}T[\d:]{8}\.\d{3})\d* / },
});

/**
 * Lists the log files of a recipe folder: the output of each service, then the files under the recipe's `logs`. In the
 * latter, only an ISO 8601 timestamp at the start of a line is recognised.
 */
export function listRecipeLogs({ services, logs, routine }: RecipeFile): readonly LogFile[] {
  // Matches e.g. `2026-12-26T16:20:08Z `, `2026-12-26 16:20:08.123 UTC ` and `[2026-12-26 16:20:08,123] `.
  const isoTimePattern = /^\[?([\d-]{10}[T ][\d:]{8}(?:\.\d+)?)(?:,\d+)?(?:Z|\+00:?00| UTC)?\]? /;
  return [
    ...services.map(({ name }) => describeServiceLog(name)),
    ...logs.map(({ name, path, user }) => ({
      name,
      path,
      ...(user === null ? {} : { owner: user }),
      format: { ...levelFormat, timestampPattern: isoTimePattern },
    })),
  ].map((log) => ({ ...log, format: { ...log.format, routinePatterns: routine } }));
}
