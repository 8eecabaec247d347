import type { TestedLab } from '../trials/scripted/tested-lab.ts';

type Lab = Pick<TestedLab, 'usableNodes' | 'runScript'>;
type UnitsByNode = Readonly<Record<string, readonly string[]>>;

const timeoutMs = 10_000;

/** Lists the units in the first column of `systemctl ARGUMENTS`. A node without that `systemctl` has none. */
async function listUnits(lab: Lab, node: string, systemctlArguments: string): Promise<readonly string[]> {
  const text = `systemctl ${systemctlArguments} --type=service --no-legend`;
  const { stdout } = await lab.runScript(node, { text, user: null, variableScope: 'node' }, timeoutMs);
  return stdout.match(/^\S+\.service\b/gm) ?? [];
}

/** Lists, for each running node, the services that start with it. */
export async function listEnabledUnits(lab: Lab): Promise<UnitsByNode> {
  const listOn = async (node: string) => [node, await listUnits(lab, node, 'list-unit-files --state=enabled')] as const;
  return Object.fromEntries(await Promise.all(lab.usableNodes.map(listOn)));
}

/**
 * Describes the first service that runs, but no longer starts with its node. A check disconnects nodes instead of
 * killing them, so it would not notice that. A stopped service does not count, since a repair may move a role.
 */
export async function describeDisabledUnit(lab: Lab, enabledBefore: UnitsByNode): Promise<string | null> {
  for (const node of lab.usableNodes.filter((name) => name in enabledBefore)) {
    const disabled = await listUnits(lab, node, 'list-unit-files --state=disabled,masked');
    const suspects = disabled.filter((unit) => enabledBefore[node]?.includes(unit) === true);
    if (suspects.length === 0) continue;
    const active = await listUnits(lab, node, 'list-units --state=active --plain');
    const unit = suspects.find((one) => active.includes(one));
    if (unit !== undefined) return `It works for now, but ${unit} would not start after a reboot of ${node}.`;
  }
  return null;
}
