import type { Replica } from '../../../../shared/model/replica.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { actionRemedy, advise, quoteRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import { explainError, type KnownCause } from '../../../core/recipes/causes.ts';
import { postgresDataFolder, postgresConfigFolder } from '../commands.ts';
import { noSpaceError, adviseOnNoSpaceError } from './low-disk.ts';
import { settingTooLowPattern } from './server-log.ts';
import type { ServerStop } from './stop-reason.ts';
import { adviseShellCommand } from './shell-advice.ts';

const deliberateStopPattern = /received \w+ shutdown request|unexpected postmaster exit/;

/**
 * Whether nothing is known that would keep a stopped server from starting, i.e. somebody has simply stopped or killed
 * it. `stop.quote` is the log line that gives the reason for the stop.
 */
export const canServerStart = (stop: ServerStop | null): boolean =>
  stop?.quote == null || deliberateStopPattern.test(stop.quote.text);

/** A PostgreSQL server that is stopped while its node is running. */
export interface StoppedServer {
  readonly lab: string;
  readonly replica: Replica;
  readonly stop: ServerStop;
  /** The node with a running primary, or null if no primary is running. */
  readonly runningPrimary: string | null;
  /** The other nodes whose server is configured as a primary, even if it is down or unreachable. */
  readonly otherPrimaries: readonly string[];
}

/**
 * Returns the advice for a stopped PostgreSQL server: how to repair the cause in its log, and whether to start it or
 * make it a standby. The patterns are messages of PostgreSQL 17.
 */
export function adviseOnStoppedServer({ lab, replica, stop, runningPrimary, otherPrimaries }: StoppedServer): Advice {
  const { node } = replica;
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
          `echo '${name} = ${value}' | runuser -u postgres -- tee -a ${postgresDataFolder}/postgresql.auto.conf`,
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
      pattern: /data directory ".*" has invalid permissions/,
      advice: () =>
        runThenStart(
          'Only its owner may write to the folder',
          `runuser -u postgres -- chmod 0750 ${postgresDataFolder}`,
        ),
    },
  ];
  // Damaged data can only be repaired by copying a running primary.
  const damagedDataCause: KnownCause = {
    pattern: /could not locate a valid checkpoint record/,
    advice: () =>
      advise(lab, `Copy everything from ${runningPrimary}. This asks for force if ${node} may have writes of its own`, {
        do: 'action',
        action: 'rejoin',
        node,
        settings: { how: 'copy' },
      }),
  };
  return explainError(stop.quote, runningPrimary === null ? knownCauses : [...knownCauses, damagedDataCause]);
}
