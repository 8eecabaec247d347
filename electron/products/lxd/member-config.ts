import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import { findCauseLine } from '../../../shared/text/cause-line.ts';
import { nodeCommand, procedureStep } from '../../core/recipes/commands.ts';
import { tryParseJson } from '../../lib/state/state-file.ts';
import type { NodeCommand, Operator, StepOf } from '../../core/steps/step.ts';
import { lxdClientCommand } from './commands.ts';
import type { LxdDialect } from './dialect.ts';

const clusterSchema = v.object({
  server_name: v.string(),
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
export function memberConfigStep(dialect: LxdDialect, peer: string, node: string): StepOf<'procedure'> {
  /** Sends a GET request to the REST API on a node, and validates the response. */
  async function query<T>(
    operator: Operator,
    queriedNode: string,
    path: string,
    schema: v.GenericSchema<unknown, T>,
  ): Promise<T> {
    const result = v.safeParse(
      schema,
      tryParseJson(await operator.runWithLargeOutput(lxdClientCommand(dialect, queriedNode, 'query', path))),
    );
    if (result.success) return result.output;
    throw new LabError('source/unreadable', `The response of ${queriedNode} for ${path} cannot be read.`);
  }
  return procedureStep(`config:${node}`, `Give ${node} the member-specific settings of ${peer}`, async (operator) => {
    const { member_config: memberSpecificKeys, server_name: peerMemberName } = await query(
      operator,
      peer,
      '/1.0/cluster',
      clusterSchema,
    );
    // Lists the settings of an API object that have a value on the peer, but none on the new member.
    const listMissingSettings = async (path: string) => {
      const peerObject = await query(
        operator,
        peer,
        `${path}?target=${encodeURIComponent(peerMemberName)}`,
        configSchema,
      );
      const nodeObject = await query(operator, node, `${path}?target=${node}`, configSchema);
      return Object.entries(peerObject.config).flatMap(([key, value]) => {
        const isSetOnPeer = typeof value === 'string' && value !== '';
        const isSetOnNode = Boolean(nodeObject.config[key]);
        return isSetOnPeer && !isSetOnNode ? { key, value } : [];
      });
    };
    const changes = (await listMissingSettings('/1.0'))
      .filter(({ key, value }) => key.endsWith('_address') && wildcardAddressPattern.test(value))
      .map(({ key, value }) => ({ settingName: key, clientArgs: ['config', 'set', `${key}=${value}`] }));
    const networkNames = new Set(
      memberSpecificKeys?.filter(({ entity }) => entity === 'network').map(({ name }) => name),
    );
    for (const name of networkNames)
      for (const { key, value } of await listMissingSettings(`/1.0/networks/${encodeURIComponent(name)}`))
        changes.push({ settingName: `${key} of ${name}`, clientArgs: ['network', 'set', name, `${key}=${value}`] });
    const results: string[] = [];
    for (const { settingName, clientArgs } of changes) {
      const { exitCode, stderr } = await operator.attempt(
        lxdClientCommand(dialect, node, ...clientArgs, '--target', node),
      );
      results.push(exitCode === 0 ? `Copied ${settingName}.` : `Left out ${settingName} (${findCauseLine(stderr)}).`);
    }
    return results.join(' ') || 'There are none.';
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
