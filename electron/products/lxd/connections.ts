import type { Connection } from '../../../shared/model/recipe.ts';
import { apiPort } from './commands.ts';
import type { Dialect } from './dialect.ts';

/** The client on the user's computer, with the lab as a remote. LXD 5.0 takes the token of a client in place of the trust password. */
export function connectionOf({ title, client, hasPassword }: Dialect): Connection {
  const token = `quorate exec -n $lab $node -- ${client} config trust add --quiet ${hasPassword ? '--name ' : ''}$lab`;
  return {
    title,
    port: apiPort,
    commands: [
      `${client} remote add $lab https://127.0.0.1:$port --accept-certificate ${hasPassword ? '--password' : '--token'} "$(${token})"`,
      `${client} cluster list $lab:`,
    ],
  };
}
