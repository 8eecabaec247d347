import { CONFIG_KEYS } from '../../api.ts';
import { exactArgs, type MicroOvnCommand, type MicroOvnInvocation } from '../command.ts';
import { prefixCommandError } from '../command-error.ts';

/** The command `microovn config`, which reads and changes the options of the cluster. */
export const configCommand: MicroOvnCommand = {
  name: 'config',
  summary: 'Show and change the options of the cluster',
  subcommands: [
    {
      name: 'delete',
      argumentNames: 'KEY',
      summary: 'Unset an option',
      argumentRule: exactArgs(1),
      run: async ({ daemon, args: [key = ''], print }) => {
        await withErrorPrefix('delete', key, () => daemon.call('DELETE /1.0/config', { query: { key } }));
        print(`Successfully deleted config option '${key}'\n`);
      },
    },
    {
      name: 'get',
      argumentNames: 'KEY',
      summary: 'Print the value of an option; nothing when it is not set',
      argumentRule: exactArgs(1),
      run: async ({ daemon, args: [key = ''], print }) => {
        const { value } = await withErrorPrefix('get', key, () => daemon.call('GET /1.0/config', { query: { key } }));
        if (value !== null) print(`${value}\n`);
      },
    },
    {
      name: 'list',
      summary: 'List the available options',
      argumentRule: exactArgs(0),
      run: async ({ print }: MicroOvnInvocation) => {
        print(`Available options:\n${CONFIG_KEYS.join('\n')}\n`);
      },
    },
    {
      name: 'set',
      argumentNames: 'KEY VALUE',
      summary: 'Set an option',
      argumentRule: exactArgs(2),
      run: async ({ daemon, args: [key = '', value = ''], print }) => {
        await withErrorPrefix('set', key, () => daemon.call('PUT /1.0/config', { body: { key, value } }));
        print(`Successfully set config option '${key}'\n`);
      },
    },
  ],
};

async function withErrorPrefix<T>(verb: string, key: string, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (thrown) {
    throw prefixCommandError(thrown, `failed to ${verb} config option '${key}': `);
  }
}
