import { formatList } from '../../../../../shared/text/sentences.ts';
import { formatShellLine } from '../../../../../shared/text/shell-line.ts';
import { advise, type Advice } from '../../../../../shared/verdict/remedy.ts';
import { formatSetRemotesCommand, remoteKeys } from '../../client/remote-settings.ts';
import { splitRemotes } from '../routes/endpoints.ts';

/** The script by which runit starts northd. */
export const northdRunScriptPath = '/etc/service/ovn-northd/run';

/** One of northd's options `--ovnnb-db` and `--ovnsb-db`. */
export interface NorthdOption {
  readonly id: 'nb' | 'sb';
  /** The remotes with which northd runs. */
  readonly running: readonly string[];
  /** The addresses of all servers of the database, or null if they are unknown. */
  readonly correct: string | null;
  /** The node's setting in Open vSwitch, which the deployed run script passes to northd. */
  readonly setting: string | undefined;
}

/** A northd whose remotes lack a server that it needs. */
export interface MisdirectedNorthd {
  readonly lab: string;
  readonly node: string;
  /** The option that lacks the server. */
  readonly option: NorthdOption;
  readonly otherOption: NorthdOption;
  /** The text of the script that has started it. Null if it was started in another way, e.g. by hand. */
  readonly runScript: string | null;
  readonly restartCommand: string;
}

const hasAllRemotes = (remotes: readonly string[], list: string | null) =>
  splitRemotes(list ?? '').every((remote) => remotes.includes(remote));

/** Returns an option's value as a script spells it, e.g. `"$nb"`. */
const findScriptValue = (script: string, id: string) =>
  new RegExp(`^[^#\\n]*--ovn${id}-db=(\\S+)`, 'm').exec(script)?.[1];

/**
 * Advises correcting northd's remotes at the place that they come from: the settings of Open vSwitch, or the run script
 * itself. The command only changes what is wrong. If their origin is unknown, the advice has no command.
 */
export function adviseNorthdOptions(northd: MisdirectedNorthd): Advice {
  const { lab, node, option, otherOption, runScript, restartCommand } = northd;
  const observation = `It runs with --ovn${option.id}-db=${option.running.join(',')}`;
  const wrongOptions = [option, otherOption].filter(
    (one) => one === option || !hasAllRemotes(one.running, one.correct),
  );
  const repairs = wrongOptions.map((one) => planRepair(one, runScript));
  if (repairs.includes(null)) {
    const correction = option.correct === null ? 'the addresses of the servers' : option.correct;
    return { fix: `${observation}. Start it again with ${correction}.` };
  }
  const commands = repairs.flatMap((repair) => repair?.commands ?? []);
  const places = [...new Set(repairs.flatMap((repair) => repair?.places ?? []))];
  const origin =
    repairs[0]?.isFixedInScript === true
      ? `, which is written into ${northdRunScriptPath}`
      : `, and reads ${remoteKeys[option.id]} only when it starts`;
  const instruction = places.length === 0 ? 'Restart it' : `Correct ${formatList(places)}, and restart it`;
  const command = [...commands, restartCommand].join(' && ');
  return advise(lab, `${observation}${origin}. ${instruction}`, { do: 'type', node, command });
}

/** Plans what must change before a restart gives an option the correct value. Null if that is not known. */
function planRepair({ id, correct, setting }: NorthdOption, runScript: string | null) {
  // The deployed script reads the settings into the variables `nb` and `sb`.
  if (runScript === null || correct === null || !runScript.includes('$(ovn-remote)')) return null;
  const variable = `"$${id}"`;
  const scriptValue = findScriptValue(runScript, id);
  if (scriptValue === undefined) return null;
  const isFixedInScript = !scriptValue.includes('$');
  if (!isFixedInScript && scriptValue !== variable) return null;
  const isSettingWrong = !hasAllRemotes(splitRemotes(setting), correct);
  const edit = formatShellLine(['sed', '-i', `s/--ovn${id}-db=[^ ]*/--ovn${id}-db=${variable}/`, northdRunScriptPath]);
  return {
    isFixedInScript,
    places: [...(isFixedInScript ? ['the script'] : []), ...(isSettingWrong ? [remoteKeys[id]] : [])],
    commands: [...(isFixedInScript ? [edit] : []), ...(isSettingWrong ? [formatSetRemotesCommand(id, correct)] : [])],
  };
}
