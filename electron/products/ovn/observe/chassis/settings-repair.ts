import { formatList } from '../../../../../shared/text/sentences.ts';
import { advise, type Advice } from '../../../../../shared/verdict/remedy.ts';
import { formatSetExternalIdsCommand } from '../../client/remote-settings.ts';
import { splitRemotes } from '../routes/endpoints.ts';
import { isLoopback } from '../routes/resolve-remotes.ts';
import type { ChassisContext, ChassisFacts } from './facts.ts';

/** Matches the values of `ovn-encap-type` that ovn-controller supports. */
export const encapTypes = /\b(?:geneve|vxlan|stt)\b/;

/**
 * What is known not to work: the `connection` to the Southbound, the `tunnels`, or something else. A setting that
 * belongs to a part that may work is only wrong if it is missing or invalid, since the user may have chosen it.
 */
export type BrokenPart = 'connection' | 'tunnels' | 'other';

interface WrongSetting {
  readonly key: string;
  readonly correctValue: string;
  /** Why the present value is wrong. It follows "but". */
  readonly reason: string;
}

/** Suggests one command that corrects all wrong settings of a chassis. Returns null if none is known to be wrong. */
export function suggestSettingsRepair(context: ChassisContext, node: string, brokenPart: BrokenPart): Advice | null {
  const chassis = context.allChassis.find((each) => each.node === node);
  if (chassis?.settings == null) return null;
  const { settings } = chassis;
  const wrongSettings = [
    ...checkRemotes(context, chassis, brokenPart === 'connection'),
    ...checkIdentity(chassis),
    ...checkTunnelSettings(context, chassis, brokenPart === 'tunnels'),
  ];
  const [first, second] = wrongSettings;
  if (first === undefined) return null;
  const describe = ({ key }: WrongSetting) =>
    `${key} is ${settings.get(key) === '' ? 'empty' : (settings.get(key) ?? 'not set')}`;
  const instruction =
    second === undefined
      ? `Its ${describe(first)}, but ${first.reason}. Set it`
      : `Its ${formatList(wrongSettings.map(describe))}. Correct them together`;
  const command = formatSetExternalIdsCommand(wrongSettings.map(({ key, correctValue }) => [key, correctValue]));
  return advise(context.labName, instruction, { do: 'type', node, command });
}

/** The correct lists are those of a working chassis, or failing that the servers' own addresses. */
function checkRemotes(
  { allChassis, southboundRemotes }: ChassisContext,
  { settings }: ChassisFacts,
  isSuspected: boolean,
): readonly WrongSetting[] {
  const working = allChassis.find(
    ({ fault, isRegistered, laggingCfg }) => fault === null && isRegistered && laggingCfg === null,
  )?.settings;
  const checkList = (key: string, fallback?: string | null): readonly WrongSetting[] => {
    const correctList = working?.get(key) ?? fallback;
    const ownRemotes = splitRemotes(settings?.get(key));
    const isComplete = splitRemotes(correctList ?? '').every((remote) => ownRemotes.includes(remote));
    if (isComplete || (ownRemotes.length > 0 && !isSuspected)) return [];
    const reason = `${working?.has(key) ? 'the chassis that work' : 'the servers of OVN SB'} have other addresses`;
    return [{ key, correctValue: `"${correctList}"`, reason }];
  };
  return [...checkList('ovn-remote', southboundRemotes), ...checkList('ovn-nb')];
}

/** The old row in the Southbound keeps the tunnel's address, so a chassis cannot register under a new `system-id`. */
function checkIdentity({ node, settings, isRegistered, nameInSouthbound }: ChassisFacts): readonly WrongSetting[] {
  const wrongSettings: WrongSetting[] = [];
  if (!isRegistered && nameInSouthbound !== null) {
    const reason = `OVN SB lists it as ${nameInSouthbound}`;
    wrongSettings.push({ key: 'system-id', correctValue: nameInSouthbound, reason });
  } else if (settings?.has('system-id') === false)
    wrongSettings.push({ key: 'system-id', correctValue: node, reason: 'a chassis needs a name' });
  if ((settings?.get('ovn-bridge') ?? 'br-int') !== 'br-int')
    wrongSettings.push({
      key: 'ovn-bridge',
      correctValue: 'br-int',
      reason: 'the workloads of this lab are on br-int',
    });
  return wrongSettings;
}

function checkTunnelSettings(
  { labName }: ChassisContext,
  { settings, underlayAddress, encapIpInSouthbound }: ChassisFacts,
  isSuspected: boolean,
): readonly WrongSetting[] {
  const [address = '', type = ''] = ['ovn-encap-ip', 'ovn-encap-type'].map((key) => settings?.get(key));
  const wrongSettings: WrongSetting[] = [];
  // An address that the Southbound has accepted can be a custom one, as with `microovn init`.
  const mayBeChosen = !isSuspected && address === encapIpInSouthbound && !isLoopback(address);
  // Each address of a list gets a tunnel, so one that is wrong loses a part of the packets.
  const isRight = isSuspected ? address === underlayAddress : address.split(',').includes(underlayAddress ?? '');
  if (underlayAddress !== null && !isRight && !mayBeChosen) {
    const reason = `its address on ${labName}-underlay is ${underlayAddress}`;
    wrongSettings.push({ key: 'ovn-encap-ip', correctValue: underlayAddress, reason });
  }
  if (isSuspected ? !type.includes('geneve') : !encapTypes.test(type))
    wrongSettings.push({ key: 'ovn-encap-type', correctValue: 'geneve', reason: 'the tunnels of this lab use geneve' });
  return wrongSettings;
}
