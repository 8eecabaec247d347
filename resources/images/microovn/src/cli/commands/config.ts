import { CONFIG_KEYS } from '../../api.ts';
import { exactArgs, type MicroOvnCommand, type MicroOvnInvocation } from '../command.ts';
import { prefixCommandError } from '../command-error.ts';

/** The command `microovn config`, which reads and changes the options of the cluster. */
export const configCommand: MicroOvnCommand = {
  name: 'config',
  short: 'Show and change the options of the cluster',
  commands: [
    {
      name: 'delete',
      usage: 'KEY',
      short: 'Unset an option',
      args: exactArgs(1),
      run: async ({ daemon, args: [key = ''], out }) => {
        await withErrorPrefix('delete', key, () => daemon.call('DELETE /1.0/config', { query: { key } }));
        out(`Successfully deleted config option '${key}'\n`);
      },
    },
    {
      name: 'get',
      usage: 'KEY',
      short: 'Print the value of an option; nothing when it is not set',
      args: exactArgs(1),
      run: async ({ daemon, args: [key = ''], out }) => {
        const { value } = await withErrorPrefix('get', key, () => daemon.call('GET /1.0/config', { query: { key } }));
        if (value !== null) out(`${value}\n`);
      },
    },
    {
      name: 'list',
      short: 'List the available options',
      args: exactArgs(0),
      run: async ({ out }: MicroOvnInvocation) => {
        out(`Available options:\n${CONFIG_KEYS.join('\n')}\n`);
      },
    },
    {
      name: 'set',
      usage: 'KEY VALUE',
      short: 'Set an option',
      args: exactArgs(2),
      run: async ({ daemon, args: [key = '', value = ''], out }) => {
        await withErrorPrefix('set', key, () => daemon.call('PUT /1.0/config', { body: { key, value } }));
        out(`Successfully set config option '${key}'\n`);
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
