import type { Replica } from '../../../../shared/model/database.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { actionRemedy, advise, quoted, type Advice } from '../../../../shared/verdict/remedy.ts';
import { explain, type KnownCause } from '../../../core/recipes/causes.ts';
import { dataFolder, settingsFolder } from '../commands.ts';
import { noSpace, roomAdviceFor } from './low-disk.ts';
import { lowerLimit } from './server-log.ts';
import type { Stop } from './stop-reason.ts';
import { typed } from './typed.ts';

const deliberateStop = /received \w+ shutdown request|unexpected postmaster exit/;

/**
 * Whether nothing is known that would keep a stopped server from starting, i.e. somebody has simply stopped or killed
 * it.
 */
export const canStart = (stop: Stop | null): boolean => stop?.quote == null || deliberateStop.test(stop.quote.text);

/** A PostgreSQL server that is stopped while its node is running. */
export interface Stopped {
  readonly lab: string;
  readonly replica: Replica;
  readonly stop: Stop;
  /** The node with a running primary, or null. */
  readonly primary: string | null;
  /** The other nodes whose server is also a primary, even if it is down or unreachable. */
  readonly rivals: readonly string[];
}

/**
 * Returns the advice for a stopped PostgreSQL server: how to repair the cause in its log, and whether to start it or
 * make it a standby. The patterns are messages of PostgreSQL 17.
 */
export function stoppedAdvice({ lab, replica, stop, primary, rivals }: Stopped): Advice {
  const { node } = replica;
  const isReplaced = replica.leads === true && primary !== null;
  const start = actionRemedy(isReplaced ? 'rejoin' : 'start-server', node);
  const lead = isReplaced ? `It would start as a second primary. Let it follow ${primary}` : 'Start it';
  const quote = stop.quote === null ? {} : { quote: stop.quote };
  if (replica.leads === true && primary === null && rivals.length > 0)
    return {
      fix: `${listed([node, ...rivals].toSorted())} are primaries. Start only the one that was promoted last.`,
      ...quote,
    };
  if (canStart(stop)) return { ...advise(lab, lead, start), ...quote };
  const thenStart = `Then: ${quoted(lab, start)}`;
  const repairThenStart = (repair: string): Advice => ({ fix: `${repair} ${thenStart}` });
  const runThenStart = (what: string, command: string): Advice => {
    const { fix, remedies } = typed(what, node, command);
    return { fix: `${fix}. ${thenStart}`, remedies };
  };
  const knownCauses: readonly KnownCause[] = [
    { pattern: noSpace, advice: ({ input }) => repairThenStart(roomAdviceFor(node, input)) },
    {
      pattern: lowerLimit,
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
        repairThenStart(`Correct ${name} in ${settingsFolder} or in postgresql.auto.conf on ${node}.`),
    },
    {
      pattern: /could not load (\S*pg_hba\.conf)/,
      advice: ([, file]) => repairThenStart(`Correct ${file} on ${node}. The log names the line.`),
    },
    {
      pattern: /could not access file "([\w-]+)": No such file/,
      advice: ([, library]) =>
        repairThenStart(
          `Remove ${library} from shared_preload_libraries in ${settingsFolder} or in postgresql.auto.conf on ${node}.`,
        ),
    },
    {
      pattern: /data directory ".*" has invalid permissions/,
      advice: () =>
        runThenStart('Only its owner may write to the folder', `runuser -u postgres -- chmod 0750 ${dataFolder}`),
    },
  ];
  const damaged: KnownCause = {
    pattern: /could not locate a valid checkpoint record/,
    advice: () =>
      advise(lab, `Copy everything from ${primary}. This asks for force if ${node} may have writes of its own`, {
        do: 'action',
        action: 'rejoin',
        node,
        settings: { how: 'copy' },
      }),
  };
  return explain(stop.quote, primary === null ? knownCauses : [...knownCauses, damaged]);
}
