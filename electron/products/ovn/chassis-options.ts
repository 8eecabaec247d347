import * as v from 'valibot';
import { formatList } from '../../../shared/text/sentences.ts';
import { nodeCommand, procedureStep } from '../../core/recipes/commands.ts';
import type { CurrentLabState } from '../../core/recipes/lab.ts';
import { tryParseJson } from '../../lib/state/state-file.ts';
import type { Operator, StepOf } from '../../core/steps/step.ts';
import { getAuxiliaryRole } from '../../engines/labels.ts';

/** Options of ovn-controller(8) that are never copied, because they name a node's own addresses, bridges and role. */
const nodeSpecificKeys = /^ovn-(encap-ip.*|bridge.*|cms-options|chassis-.*|is-interconn)$/;
const remoteListKeys = /^ovn-(remote|nb)$/;
/** A remote on the node itself, such as its own relay, which a new node does not have. */
const localRemote = /unix:|:(127\.|localhost|\[::1\])/;

/** The JSON of `ovs-vsctl list` for one row and one column: `{"data":[[["map",[["key","value"]]]]]}`. */
const externalIdsSchema = v.object({
  data: v.tuple([v.tuple([v.tuple([v.literal('map'), v.array(v.tuple([v.string(), v.string()]))])])]),
});

/**
 * A step that copies to a new chassis the ovn-controller options on which all running chassis agree, e.g.
 * `ovn-remote-probe-interval`. These options are not replicated: each node has them in its local Open vSwitch database.
 * @param programPrefix the prefix of OVN's program names, e.g. `microovn.`
 * @param copiesRemotes whether the lists of remotes are the user's, who may have put host names or relays there
 */
export function chassisOptionsStep(
  { resources: labResources }: Pick<CurrentLabState, 'resources'>,
  newNode: string,
  { programPrefix = '', copiesRemotes = false } = {},
): StepOf<'procedure'> {
  const vsctl = (targetNode: string, ...args: readonly string[]) =>
    nodeCommand(targetNode, `${programPrefix}ovs-vsctl`, '--timeout=20', ...args);
  const peers = labResources.nodes.filter(
    (one) => one.state === 'running' && one.node !== newNode && getAuxiliaryRole(one.labels) === null,
  );
  const readOptions = async (operator: Operator, peer: string) => {
    const { stdout } = await operator.attempt(
      vsctl(peer, '--format=json', '--columns=external_ids', 'list', 'open_vswitch'),
    );
    const parsed = v.safeParse(externalIdsSchema, tryParseJson(stdout));
    if (!parsed.success) return new Map<string, string>();
    const [row] = parsed.output.data;
    const [externalIdsColumn] = row;
    const [, keyValuePairs] = externalIdsColumn;
    return new Map(keyValuePairs);
  };
  return procedureStep(`options:${newNode}`, `Give ${newNode} the options of the other chassis`, async (operator) => {
    const optionsByPeer = await Promise.all(peers.map((peer) => readOptions(operator, peer.node)));
    // A peer without `ovn-remote` has not responded, or is not a chassis.
    const [firstPeerOptions, ...otherPeerOptions] = optionsByPeer.filter((options) => options.has('ovn-remote'));
    if (firstPeerOptions === undefined) return 'No other chassis has responded.';
    const sharedOptions = [...firstPeerOptions].filter(
      ([key, value]) =>
        key.startsWith('ovn-') &&
        !nodeSpecificKeys.test(key) &&
        (!remoteListKeys.test(key) || (copiesRemotes && !localRemote.test(value))) &&
        otherPeerOptions.every((other) => other.get(key) === value),
    );
    if (sharedOptions.length === 0) return 'They have none in common.';
    await operator.run(
      vsctl(
        newNode,
        'set',
        'open_vswitch',
        '.',
        ...sharedOptions.map(([key, value]) => `external-ids:${key}=${JSON.stringify(value)}`),
      ),
    );
    return `Copied ${formatList(sharedOptions.map(([key]) => key))}.`;
  });
}
