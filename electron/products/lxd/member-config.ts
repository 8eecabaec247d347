import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import { findCauseLine } from '../../../shared/text/cause-line.ts';
import { nodeCommand, procedureStep } from '../../core/recipes/commands.ts';
import { tryParseJson } from '../../lib/state/state-file.ts';
import type { NodeCommand, Operator, StepOf } from '../../core/steps/step.ts';
import { lxdClientCommand } from './commands.ts';
import type { LxdDialect } from './dialect.ts';
import { getMemberName } from './members.ts';
import type { LabView } from '../../../shared/model/lab.ts';

/**
 * The response to `GET /1.0/cluster`: the settings that each member has its own value for, e.g.
 * `{ entity: 'network', name: 'uplink', key: 'parent' }`. Its `server_name` is outdated after a rename in LXD 5.0.
 */
const clusterSchema = v.object({
  member_config: v.nullable(v.array(v.object({ entity: v.string(), name: v.string(), key: v.string() }))),
});
const configSchema = v.object({ config: v.record(v.string(), v.unknown()) });

/**
 * Matches a listen address for all interfaces, e.g. `:9100`. Any other address belongs to one member and must not be
 * copied.
 */
const wildcardAddressPattern = /^(0\.0\.0\.0|\[::\]|)(:\d+)?$/;

/**
 * Returns the step that copies member-specific settings from the existing member `peer` to the new member `node`,
 * because a join leaves these settings empty. There are two kinds: listen addresses such as `core.metrics_address`, and
 * settings of networks such as `parent`. The new member may reject a setting, e.g. for an interface that only the peer
 * has. Such a setting is skipped, and named in the step's result.
 */
export function memberConfigStep(
  dialect: LxdDialect,
  view: LabView | null,
  peer: string,
  node: string,
): StepOf<'procedure'> {
  return procedureStep(`config:${node}`, `Give ${node} the member-specific settings of ${peer}`, async (operator) => {
    const results: string[] = [];
    for (const { settingName, clientArgs } of await listChanges(createQuery(dialect, operator), view, peer, node)) {
      const { exitCode, stderr } = await operator.attempt(
        lxdClientCommand(dialect, node, ...clientArgs, '--target', getMemberName(view, node)),
      );
      results.push(exitCode === 0 ? `Copied ${settingName}.` : `Left out ${settingName} (${findCauseLine(stderr)}).`);
    }
    return results.join(' ') || 'There are none.';
  });
}

/**
 * Returns the step that gives a node, before it joins, the address for clients that `peer` has, if that differs from
 * its address in the cluster. After the join, the change would close the listener for the other members.
 */
export function clientAddressStep(
  dialect: LxdDialect,
  peer: string,
  node: string,
  address: string,
): StepOf<'procedure'> {
  return procedureStep(`listen:${node}`, `Let ${node} listen for clients as ${peer} does`, async (operator) => {
    const { config } = await createQuery(dialect, operator)(peer, '/1.0', configSchema);
    const onPeer = config['core.https_address'];
    if (typeof onPeer !== 'string' || onPeer === '' || onPeer === config['cluster.https_address'])
      return 'Clients use the address of the member.';
    const onNode = wildcardAddressPattern.test(onPeer) ? onPeer : `${address}${/:\d+$/.exec(onPeer)?.[0] ?? ''}`;
    await operator.run(lxdClientCommand(dialect, node, 'config', 'set', `core.https_address=${onNode}`));
    return `Clients use ${onNode}.`;
  });
}

/** Sends a GET request to the REST API on a node, and validates the response. */
type ApiQuery = <T>(node: string, path: string, schema: v.GenericSchema<unknown, T>) => Promise<T>;

function createQuery(dialect: LxdDialect, operator: Operator): ApiQuery {
  return async <T>(node: string, path: string, schema: v.GenericSchema<unknown, T>): Promise<T> => {
    const output = await operator.runWithLargeOutput(lxdClientCommand(dialect, node, 'query', path));
    const result = v.safeParse(schema, tryParseJson(output));
    if (result.success) return result.output;
    throw new LabError('source/unreadable', `The response of ${node} for ${path} cannot be read.`);
  };
}

/** A setting to copy: its name in the step's result, and the arguments of `lxc` or `incus` that set it. */
interface SettingChange {
  readonly settingName: string;
  readonly clientArgs: readonly string[];
}

/** Lists the settings to copy from `peer` to `node`: first the server's listen addresses, then those of networks. */
async function listChanges(
  query: ApiQuery,
  view: LabView | null,
  peer: string,
  node: string,
): Promise<readonly SettingChange[]> {
  const cluster = await query(peer, '/1.0/cluster', clusterSchema);
  // With `?target=MEMBER`, the API includes that member's own settings of the object at `path`.
  const listMissingSettings = async (path: string) => {
    const onPeer = await query(peer, `${path}?target=${encodeURIComponent(getMemberName(view, peer))}`, configSchema);
    const onNode = await query(node, `${path}?target=${encodeURIComponent(getMemberName(view, node))}`, configSchema);
    return listSetOnlyOnPeer(onPeer.config, onNode.config);
  };
  const changes: SettingChange[] = (await listMissingSettings('/1.0'))
    .filter(({ key, value }) => key.endsWith('_address') && wildcardAddressPattern.test(value))
    .map(({ key, value }) => ({ settingName: key, clientArgs: ['config', 'set', `${key}=${value}`] }));
  // `member_config` only serves to find the networks. Their values are read from the networks themselves.
  const networkNames = new Set(
    cluster.member_config?.filter(({ entity }) => entity === 'network').map(({ name }) => name),
  );
  for (const name of networkNames)
    for (const { key, value } of await listMissingSettings(`/1.0/networks/${encodeURIComponent(name)}`))
      changes.push({ settingName: `${key} of ${name}`, clientArgs: ['network', 'set', name, `${key}=${value}`] });
  return changes;
}

function listSetOnlyOnPeer(
  peerConfig: Readonly<Record<string, unknown>>,
  nodeConfig: Readonly<Record<string, unknown>>,
): readonly { readonly key: string; readonly value: string }[] {
  return Object.entries(peerConfig).flatMap(([key, value]) => {
    const isSetOnPeer = typeof value === 'string' && value !== '';
    const isSetOnNode = Boolean(nodeConfig[key]);
    return isSetOnPeer && !isSetOnNode ? { key, value } : [];
  });
}

/** The placeholder for the output of {@link readNetworkParents}, for use in a later command. */
export const capturedNetworkParents = { captured: 'member-config' } as const;

/**
 * Builds the command that prints a preseed's `member_config` line with the `parent` of each network of the member
 * `peer`, or nothing if no network has one. Incus refuses a join without these values.
 */
export function readNetworkParents({ client: program }: LxdDialect, peer: string): NodeCommand {
  // Prints e.g. `member_config: [{"entity":"network","name":"uplink","key":"parent","value":"eth1"}]`.
  const script = `cluster=$(${program} query /1.0/cluster)
jq -r '.member_config[]? | select(.entity == "network" and .key == "parent").name' <<<"$cluster" |
xargs -r -I{} ${program} query "/1.0/networks/{}?target=$(jq -r .server_name <<<"$cluster")" |
jq -rs 'map({entity: "network", name, key: "parent", value: (.config.parent // empty)}) | select(length > 0) | "member_config: " + tojson'`;
  return {
    ...nodeCommand(peer, 'bash', '-eo', 'pipefail', '-c', script),
    capture: { name: capturedNetworkParents.captured, secret: false },
  };
}
