import { nameShape, textListShape, userKey } from './common-keys.ts';
import { optional, required, section } from '../../../lib/files/shape/section.ts';
import { integerShape, scriptShape } from '../../../lib/files/shape/values.ts';

/** The shape of `canary`, the scripts of the test client. */
export const canaryShape = section('the canary', {
  write: required(
    scriptShape,
    'Stores the number `$n` under the name `$drill`, as a client would. It must fail unless the write was acknowledged.',
  ),
  has: required(scriptShape, 'Succeeds if the replica on this node has the number `$n` under the name `$drill`.'),
  list: required(
    scriptShape,
    'Prints a line `DRILL N` for each stored write of all drills, as a client reads them. The separator can also be `/`, `:` or `|`.',
  ),
  remove: required(scriptShape, 'Removes the writes of `$drill`. It must also succeed if there are none.'),
  database: optional(nameShape, null, 'The id of the database that the canary writes to. Default: the first database.'),
  failover: optional(
    integerShape(3, 600, 's'),
    30,
    'The time within which writes are expected to work again after the leader is lost.',
  ),
  prepare: optional(
    scriptShape,
    null,
    'Runs before the first write of each drill, e.g. to create a table. It must be safe to run more than once.',
  ),
  refused: optional(
    textListShape,
    [],
    'Texts in the output of a failed write that prove that it was not stored, e.g. `READONLY`. After any other failure, the outcome of the write counts as unknown.',
  ),
  probe: optional(
    scriptShape,
    null,
    'Succeeds if the server at the address `$server` would accept a write from this node. It must commit nothing. Send more than 1500 bytes, so that it notices a path that only loses large packets.',
  ),
  probeFollower: optional(
    scriptShape,
    null,
    'Succeeds if the follower at the address `$server` accepts a client connection from this node. A follower that does not could not take over from its leader.',
  ),
  digest: optional(
    scriptShape,
    null,
    "For manual failover: prints a checksum of the replica on this node, without the canary's writes. An experiment repairs a split brain automatically only if the checksum is unchanged.",
  ),
  user: userKey('these scripts'),
});
