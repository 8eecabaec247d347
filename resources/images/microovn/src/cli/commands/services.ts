import type { MicroOvnService, ServiceChange } from '../../api.ts';
import { oneArgOf, type MicroOvnCommand, type MicroOvnInvocation } from '../command.ts';
import { CommandError, prefixCommandError } from '../command-error.ts';
import type { Flag } from '../flags.ts';
import { formatGoLogPrefix } from '../go-text.ts';

const SERVICE_NAMES = ['bgp', 'chassis', 'central', 'switch'] as const;

/** The timeout for changing a service, as in MicroOVN. */
const TIMEOUT_SECONDS = 30;

const NODE_FLAG: Flag = { name: 'node', kind: 'text', usage: '`NAME` of the target member; defaults to this one' };

/** The command `microovn enable SERVICE`, which starts an OVN service on a member. */
export const enableCommand: MicroOvnCommand = {
  name: 'enable',
  argumentNames: 'SERVICE',
  summary: 'Start a service on a member: bgp, central, chassis or switch',
  argumentRule: oneArgOf(SERVICE_NAMES),
  flags: [
    { name: 'config', kind: 'list', usage: 'A `key=value` for the service; may be repeated' },
    { name: 'manual-bgpd-config', kind: 'bool', usage: 'Do not configure the BGP daemon automatically' },
    NODE_FLAG,
  ],
  run: async (invocation) => {
    const { service, flags } = parseInvocation(invocation);
    checkConfig(service, flags.list('config'));
    await changeService(invocation, 'enable', (daemon, name, targetQuery) =>
      daemon.call('PUT /1.0/service/:name', { params: { name }, query: targetQuery, timeoutSeconds: TIMEOUT_SECONDS }),
    );
  },
};

/** The command `microovn disable SERVICE`, which stops an OVN service on a member. */
export const disableCommand: MicroOvnCommand = {
  name: 'disable',
  argumentNames: 'SERVICE',
  summary: 'Stop a service on a member: bgp, central, chassis or switch',
  argumentRule: oneArgOf(SERVICE_NAMES),
  flags: [
    {
      name: 'allow-disable-last-central',
      kind: 'bool',
      usage: 'Disable central even on the last member that runs it; the OVN databases are lost',
    },
    NODE_FLAG,
  ],
  run: (invocation) =>
    changeService(invocation, 'disable', (daemon, name, targetQuery) =>
      daemon.call('DELETE /1.0/service/:name', {
        params: { name },
        query: invocation.flags.bool('allow-disable-last-central')
          ? { ...targetQuery, allowDisableLastCentral: 'true' }
          : targetQuery,
        timeoutSeconds: TIMEOUT_SECONDS,
      }),
    ),
};

/**
 * Sends the request that enables or disables a service. `targetQuery` names the member, and is empty for the local one.
 */
type SendServiceRequest = (
  daemon: MicroOvnInvocation['daemon'],
  service: MicroOvnService,
  targetQuery: { target?: string },
) => Promise<ServiceChange>;

/**
 * The common part of `enable` and `disable`: sends the request, and prints the result and any warnings. Errors get
 * MicroOVN's form, `failed to enable service 'switch': '<cause>'`.
 */
async function changeService(
  invocation: MicroOvnInvocation,
  verb: 'enable' | 'disable',
  sendRequest: SendServiceRequest,
): Promise<void> {
  const { service, flags } = parseInvocation(invocation);
  const { print, printError, now, daemon } = invocation;
  const targetMember = flags.text('node');
  let result: ServiceChange;
  try {
    if (service === 'bgp') throw new CommandError(BGP_ERROR_MESSAGES[verb]);
    result = await sendRequest(daemon, service, targetMember === '' ? {} : { target: targetMember });
  } catch (thrown) {
    if (!(thrown instanceof CommandError)) throw thrown;
    throw prefixCommandError(new CommandError(`'${thrown.message}'`), `failed to ${verb} service '${service}': `);
  }
  print(`Service ${service} ${verb}d\n`);
  const isVerbose = flags.bool('verbose');
  if (isVerbose) print(`New Environment: ${result.environmentGenerated ? 'Generated' : 'Not Generated'}\n\n`);
  for (const warning of listCentralWarnings(result.centrals, isVerbose))
    printError(`${formatGoLogPrefix(now())}${warning}\n`);
}

const BGP_ERROR_MESSAGES = {
  enable: 'BGP is not available here, because this image does not include BIRD',
  disable: 'this service is not enabled',
};

function parseInvocation({ args, flags }: MicroOvnInvocation) {
  const service = SERVICE_NAMES.find((name) => name === args[0]);
  if (service === undefined) throw new CommandError(`no service ${args[0] ?? ''}`);
  return { service, flags };
}

/** Validates the `--config` pairs. @throws CommandError with MicroOVN's message, including its spelling mistake */
function checkConfig(service: string, pairs: readonly string[]): void {
  const keys = new Set<string>();
  for (const pair of pairs) {
    const [, key] = /^([^=]+)=/.exec(pair) ?? [];
    if (key === undefined) throw new CommandError(`configuration '${pair}' does not conform to the 'key=value' format`);
    if (keys.has(key)) throw new CommandError(`configuration '${key}' already set`);
    keys.add(key);
  }
  if (service !== 'bgp' && keys.size > 0) throw new CommandError(`service '${service}' does not accpet extra config`);
}

/**
 * Returns MicroOVN's warnings if the number of members with `central` (the OVN databases) is even, or is one or two.
 * There are no warnings for 0.
 */
function listCentralWarnings(centralCount: number, isVerbose: boolean): readonly string[] {
  if (centralCount === 0) return [];
  const evenCountWarning = isVerbose
    ? 'Cluster with even number of members has same fault tolerance, but higher quorum requirements, than cluster with one less member.'
    : 'OVN Cluster has even number of members';
  const tooFewWarning = isVerbose
    ? "Cluster with less than 3 nodes can't tolerate any node failures."
    : 'OVN Cluster has critically few members';
  const warnings = [
    ...(centralCount % 2 === 0 ? [evenCountWarning] : []),
    ...(centralCount < 3 ? [tooFewWarning] : []),
  ];
  return warnings.map((warning) => `[central] Warning: ${warning}`);
}
