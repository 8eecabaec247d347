import type { MicroOvnCommand } from './command.ts';
import { VERSION } from '../version.ts';
import { certificatesCommand } from './commands/certificates.ts';
import { clusterCommand } from './commands/cluster.ts';
import { configCommand } from './commands/config.ts';
import { microOvnInitCommand } from './commands/init.ts';
import { disableCommand, enableCommand } from './commands/services.ts';
import { microOvnStatusCommand } from './commands/status.ts';
import { waitreadyCommand } from './commands/waitready.ts';

/** The root command of Quorate's imitation of `microovn`, with its subcommands in the order of the help. */
export const microOvnRootCommand: MicroOvnCommand = {
  name: 'microovn',
  summary: 'OVN as a cluster',
  description: `OVN as a cluster: members, databases and certificates managed together.

This is Quorate's own microovn for its labs. It behaves like MicroOVN but is not
Canonical's program. Start with "microovn cluster bootstrap" on the first node.`,
  subcommands: [
    certificatesCommand,
    clusterCommand,
    configCommand,
    disableCommand,
    enableCommand,
    { name: 'help', argumentNames: '[command]', summary: 'Print help about a command', run: 'help' },
    microOvnInitCommand,
    microOvnStatusCommand,
    waitreadyCommand,
  ],
  run: 'help',
  printVersion: async ({ print, packageVersion }) => {
    const [ovn, openvswitch] = await Promise.all([packageVersion('ovn-common'), packageVersion('openvswitch-common')]);
    print(`microovn: ${VERSION}\novn: ${ovn}\nopenvswitch: ${openvswitch}\n`);
  },
};
