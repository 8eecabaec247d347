import type { Replica } from '../../../../shared/model/replica.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { actionRemedy, advise, quoteRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import { adviseUnknownCause, explainError, type KnownCause } from '../../../core/recipes/causes.ts';
import { postgresDataFolder, postgresConfigFolder } from '../commands.ts';
import { noSpaceError, adviseOnNoSpaceError } from './low-disk.ts';
import { settingTooLowPattern } from './server-log.ts';
import type { ServerStop } from './stop-reason.ts';
import { adviseShellCommand } from './shell-advice.ts';
import { adviseOnUnusableData } from './foreign-data.ts';

const deliberateStopPattern = /received \w+ shutdown request|unexpected postmaster exit/;

/**
 * Whether nothing is known that would keep a stopped server from starting, i.e. somebody has simply stopped or killed
 * it. `stop.quote` is the log line that gives the reason for the stop.
 */
export const canServerStart = (stop: ServerStop | null): boolean =>
  stop?.quote == null || deliberateStopPattern.test(stop.quote.text);

/**
 * Matches the errors of a server about the content of its data folder: its control file, its write-ahead log, its
 * pages, or files that are missing from it.
 */
const damagedDataPattern = new RegExp(
  [
    /control file|checkpoint record|\bWAL (?:file|segment|ends|contains)|timeline/,
    /invalid (?:page|magic|record|data)|checksum|corrupt|could not access status of transaction/,
    /database files are incompatible|not a valid data directory|could not find the database system/,
    /"(?:base|global|pg_[a-z]+)(?:\/[^"]*)?"(?:: No such file|: read only| does not exist)/,
  ]
    .map(({ source }) => source)
    .join('|'),
);

/** Whether a server has stopped because its data is damaged. A full disk causes similar errors, but damages nothing. */
export const hasDamagedData = ({ quote }: ServerStop): boolean =>
  quote !== null &&
  damagedDataPattern.test(quote.text) &&
  !noSpaceError.test(quote.text) &&
  !/parameter "|Permission denied/.test(quote.text);

/** A PostgreSQL server that is stopped while its node is running. */
export interface StoppedServer {
  readonly lab: string;
  readonly replica: Replica;
  readonly stop: ServerStop;
  /** The node with a running primary, or null if no primary is running. */
  readonly runningPrimary: string | null;
  /** The other nodes whose server is configured as a primary, even if it is down or unreachable. */
  readonly otherPrimaries: readonly string[];
  /** Whether it is set up for a point-in-time recovery, which new data would undo. */
  readonly isRecovery?: boolean;
}

/**
 * Returns the advice for a stopped PostgreSQL server: how to repair the cause in its log, and whether to start it or
 * make it a standby. The patterns are messages of PostgreSQL 17.
 */
export function adviseOnStoppedServer({
  lab,
  replica,
  stop,
  runningPrimary,
  otherPrimaries,
  isRecovery,
}: StoppedServer): Advice {
  const { node, dataFolder = postgresDataFolder } = replica;
  const wasPrimary = replica.leads === true;
  const isReplacedPrimary = wasPrimary && runningPrimary !== null;
  const startRemedy = actionRemedy(isReplacedPrimary ? 'rejoin' : 'start-server', node);
  const startHint = isReplacedPrimary
    ? `It would start as a second primary. Let it follow ${runningPrimary}`
    : 'Start it';
  const quoteField = stop.quote === null ? {} : { quote: stop.quote };
  if (wasPrimary && runningPrimary === null && otherPrimaries.length > 0)
    return {
      fix: `${formatList([node, ...otherPrimaries].toSorted())} are primaries. Start only the one that was promoted last.`,
      ...quoteField,
    };
  if (canServerStart(stop)) return { ...advise(lab, startHint, startRemedy), ...quoteField };
  const thenStart = `Then: ${quoteRemedy(lab, startRemedy)}`;
  const repairThenStart = (repair: string): Advice => ({ fix: `${repair} ${thenStart}` });
  const runThenStart = (introduction: string, command: string): Advice => {
    const { fix, remedies } = adviseShellCommand(introduction, node, command);
    return { fix: `${fix}. ${thenStart}`, remedies };
  };
  // Each `advice` function receives the match of its pattern.
  const knownCauses: readonly KnownCause[] = [
    { pattern: noSpaceError, advice: ({ input: logLine }) => repairThenStart(adviseOnNoSpaceError(node, logLine)) },
    {
      pattern: settingTooLowPattern,
      advice: ([, name = '', value = '']) =>
        runThenStart(
          `Raise ${name}`,
          `echo '${name} = ${value}' | runuser -u postgres -- tee -a ${dataFolder}/postgresql.auto.conf`,
        ),
    },
    {
      pattern: /in file "(.+?)" line (\d+)/,
      advice: ([, file, line]) => repairThenStart(`Correct line ${line} of ${file} on ${node}.`),
    },
    {
      pattern: /(?:invalid value for|outside the valid range for) parameter "(\w+)"/,
      advice: ([, name]) =>
        repairThenStart(`Correct ${name} in ${postgresConfigFolder} or in postgresql.auto.conf on ${node}.`),
    },
    {
      pattern: /could not load (\S*pg_hba\.conf)/,
      advice: ([, file]) => repairThenStart(`Correct ${file} on ${node}. The log names the line.`),
    },
    {
      pattern: /could not access file "([\w-]+)": No such file/,
      advice: ([, library]) =>
        repairThenStart(
          `Remove ${library} from shared_preload_libraries in ${postgresConfigFolder} or in postgresql.auto.conf on ${node}.`,
        ),
    },
    {
      pattern: /cannot open directory .*Permission denied/,
      advice: () => repairThenStart(`The user postgres cannot read ${dataFolder}. Correct its owner and its mode.`),
    },
    {
      pattern: /data directory ".*" has invalid permissions/,
      advice: () =>
        runThenStart('Only its owner may write to the folder', `runuser -u postgres -- chmod 0750 ${dataFolder}`),
    },
    // Any other setting can be wrong too. The server refuses it at each start, whereas a PANIC need not recur.
    {
      pattern: /^(?!.*PANIC: )/,
      advice: () =>
        adviseUnknownCause(`Correct the error first, e.g. in ${postgresConfigFolder} on ${node}. ${thenStart}`),
    },
  ];
  // Damaged data can only be repaired by copying a running primary.
  if (runningPrimary !== null && isRecovery !== true && hasDamagedData(stop))
    return { ...adviseOnUnusableData(lab, node, runningPrimary), ...quoteField };
  return explainError(stop.quote, knownCauses);
}
