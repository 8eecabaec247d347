import { nodePathShape, portShape, userKey } from './common-keys.ts';
import type { FilePort } from './recipe-file.ts';
import { variableNameShape } from './settings.ts';
import { required, section } from '../../../lib/files/shape/section.ts';
import { listShape } from '../../../lib/files/shape/shape.ts';
import { strictLineShape, numberOrWordShape, scriptShape, wordShape } from '../../../lib/files/shape/values.ts';

/** The shape of an entry of `services`. */
export const serviceShape = section(
  'a service',
  {
    run: required(
      scriptShape,
      'Runs the server in the foreground. End the script with `exec PROGRAM`, so that signals reach the server. `/run` is empty at each start of the node, and belongs to root, so a server with a `user` needs its sockets elsewhere.',
    ),
    user: userKey('the server'),
  },
  { suggestedKeys: { command: 'run', exec: 'run', ExecStart: 'run' } },
);

/** The shape of an entry of `connect`. */
export const connectionShape = section(
  'an entry of `connect`',
  {
    title: required(strictLineShape(40), 'What the client connects to.'),
    port: required(
      numberOrWordShape(portShape, variableNameShape),
      'The port in the nodes, or the name of an `integer` setting that holds it.',
    ),
    commands: required(
      listShape(strictLineShape(400), 'a list of commands', { min: 1, max: 4 }),
      'Client commands that connect to 127.0.0.1. Quorate replaces `$port`, `$lab` and `$node`.',
    ),
  },
  { suggestedKeys: { command: 'commands', name: 'title' } },
);

/** The shape of a key of `ports`. */
export const portKeyShape = wordShape(
  'port',
  /^[1-9]\d{0,4}(?:\/(?:tcp|udp))?$/,
  'a number, e.g. `8008` or `7946/udp`',
);

/** Converts an entry of `ports`, such as `7946/udp: Gossip`. */
export const toFilePort = ([key, name]: readonly [string, string]): FilePort => ({
  port: Number.parseInt(key),
  transport: key.endsWith('/udp') ? 'UDP' : 'TCP',
  name,
});

/** The shape of an entry of `logs`, in its long form. */
export const logShape = section('a log', {
  path: required(nodePathShape, 'The file in the node. It must not be a link.'),
  user: userKey('the file, if nobody else may read it'),
});
