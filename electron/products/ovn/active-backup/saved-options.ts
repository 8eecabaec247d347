import { nodeCommand } from '../../../core/recipes/commands.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';
import { listenerOptions, ovnCentralOptionsFile, type ActiveBackupNode, type ServerPorts } from './commands.ts';

/**
 * The *role options* of `ovn-ctl` say from where a node's servers replicate, and to which servers its northd connects.
 */
const roleOption = String.raw`--(?:db-[ns]b-sync-from-\w+=[^\s"']*|ovn-northd-[ns]b-db=[^\s"']*|ovn-northd-priority=0) ?`;
const assignment = '^(?:export )?OVN_CTL_OPTS=';

/**
 * Lists the substitutions that replace the role options in the options file, and keep everything else. They mean the
 * same in JavaScript and in Perl.
 */
const listSubstitutions = (roleOptions: readonly string[], ports: ServerPorts | undefined) => [
  // Comments stay as they are.
  { pattern: String.raw`(^\s*#.*)|${roleOption}`, replacement: '$1', flags: 'gm' },
  { pattern: String.raw`(${assignment})([^\s"']+)`, replacement: '$1"$2"', flags: 'gm' },
  // A file without any options gets those of a deploy.
  {
    pattern: String.raw`(?<!.)(?!.*${assignment}["'][\s\\]*[^\s"'])(.*)`,
    replacement: `$1\nOVN_CTL_OPTS="${listenerOptions(ports).join(' ')}"\n`,
    flags: 'ms',
  },
  { pattern: `(.*${assignment}["'])`, replacement: `$1${roleOptions.map((one) => `${one} `).join('')}`, flags: 'ms' },
];

/** Replaces the role options in the text of an options file, for a node that does not run. */
export const replaceRoleOptions = (text: string, roleOptions: readonly string[], ports?: ServerPorts): string =>
  listSubstitutions(roleOptions, ports).reduce(
    (edited, { pattern, replacement, flags }) => edited.replace(new RegExp(pattern, flags), replacement),
    text,
  );

/** Builds the command that replaces the role options which are saved for a node's next start. */
export function saveRoleOptionsCommand(node: string, roleOptions: readonly string[], ports?: ServerPorts): NodeCommand {
  const substitutions = listSubstitutions(roleOptions, ports).map(
    ({ pattern, replacement, flags }) => `s{${pattern}}{${replacement.replaceAll('\n', '\\n')}}${flags}`,
  );
  const program = ['BEGIN { open my $created, ">>", $ARGV[0] }', ...substitutions].join(';\n');
  return nodeCommand(node, 'perl', '-0777', '-pi', '-e', program, ovnCentralOptionsFile);
}

/** Builds the command that writes the options file of a node in a new lab. */
export const createOptionsFileCommand = (node: string, roleOptions: readonly string[]): NodeCommand => ({
  ...nodeCommand(node, 'tee', ovnCentralOptionsFile),
  stdin: [`OVN_CTL_OPTS="${[...roleOptions, ...listenerOptions()].join(' ')}"`],
});

/** Builds the commands that give a new node the options file of `peer`, with its own name and address. */
export function copyOptionsFileCommands(peer: ActiveBackupNode, { node, addressByRole }: ActiveBackupNode) {
  const capture = { name: 'options', secret: false };
  const expression = `s/\\b${peer.addressByRole.mgmt}\\b/${addressByRole.mgmt}/g; s/\\b${peer.node}\\b/${node}/g`;
  return [
    { ...nodeCommand(peer.node, 'sed', expression, ovnCentralOptionsFile), capture },
    { ...nodeCommand(node, 'tee', ovnCentralOptionsFile), stdin: [{ captured: capture.name }] },
  ];
}
