import {
  DEFAULT_TOKEN_SECONDS,
  type CertificateAuthority,
  type ControlOptions,
  type MicroOvnService,
} from '../../api.ts';
import { findMemberNameProblem } from '../../names.ts';
import { Prompter, validateNotEmpty } from '../prompter.ts';
import type { MicroOvnCommand, MicroOvnInvocation } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { findIpAddressProblem, appendDaemonPort } from '../host-address.ts';
import { readAuthority } from './certificates.ts';
import { CONTROL_TIMEOUT_SECONDS, issueToken } from './cluster.ts';

const SERVICES: readonly MicroOvnService[] = ['central', 'chassis', 'switch'];

/** The command `microovn init`, which interactively bootstraps or joins a cluster. */
export const microOvnInitCommand: MicroOvnCommand = {
  name: 'init',
  short: 'Bootstrap or join by answering questions',
  run: async (invocation) => {
    const prompter = new Prompter(invocation);
    const { database } = await invocation.daemon.call('GET /core/1.0/ready');
    if (database === 'uninitialised') {
      const hasFormedCluster = await initialise(invocation, prompter);
      if (!hasFormedCluster) return;
    } else invocation.out('MicroOVN has already been initialized.\n\n');
    await addServers(invocation, prompter);
  },
};

/**
 * Prompts for the settings, then bootstraps or joins. Returns whether a new cluster was formed, to which other servers
 * can be added.
 */
async function initialise({ daemon, ...environment }: MicroOvnInvocation, prompter: Prompter): Promise<boolean> {
  const addressPrompt = 'Please choose the address MicroOVN will be listening on';
  const address = appendDaemonPort(await prompter.text(addressPrompt, environment.hostAddress(), findIpAddressProblem));
  const createsCluster = await prompter.yesOrNo('Would you like to create a new MicroOVN cluster?', false);
  const services = await askServices(prompter);
  if (!createsCluster) {
    const token = await prompter.text('Please enter your join token', null, validateNotEmpty);
    const options = { ...services, ...(await askEncapsulation(prompter)) };
    const body = { action: 'join', name: environment.hostName(), address, token, ...options } as const;
    await daemon.call('POST /core/control', { body, timeout: CONTROL_TIMEOUT_SECONDS });
    return false;
  }
  const name = await prompter.text(
    'Please choose a name for this system',
    environment.hostName(),
    findMemberNameProblem,
  );
  const options = { ...services, ...(await askEncapsulation(prompter)), ...(await askAuthority(prompter)) };
  const body = { action: 'bootstrap', name, address, ...options } as const;
  await daemon.call('POST /core/control', { body, timeout: CONTROL_TIMEOUT_SECONDS });
  return true;
}

/**
 * Asks which services to start: a list such as `central,switch`, or `auto` alone. For `auto` the result is empty, so
 * that the daemon decides.
 */
async function askServices(prompter: Prompter): Promise<Pick<ControlOptions, 'services'>> {
  const question =
    'Please select comma-separated list services you would like to enable on this node ' +
    '(central/chassis/switch) or let MicroOVN automatically decide (auto)';
  const acceptAnything = () => null;
  const names = (await prompter.text(question, 'auto', acceptAnything)).split(',');
  // `auto` becomes undefined in this list.
  const services = names.map((word) => {
    const service = SERVICES.find((known) => known === word);
    if (service === undefined && word !== 'auto') throw new CommandError(`invalid service selected: ${word}`);
    return service;
  });
  const chosen = services.filter((service) => service !== undefined);
  const includesAuto = chosen.length < services.length;
  if (!includesAuto) return { services: [...new Set(chosen)] };
  if (names.length > 1) throw new CommandError('cannot select multiple services when using auto');
  return {};
}

async function askEncapsulation(prompter: Prompter): Promise<Pick<ControlOptions, 'encapsulationAddress'>> {
  const question = 'Would you like to define a custom encapsulation IP address for this member?';
  if (!(await prompter.yesOrNo(question, false))) return {};
  const addressPrompt = 'Please enter the custom encapsulation IP address for this member';
  return { encapsulationAddress: await prompter.text(addressPrompt, null, findIpAddressProblem) };
}

async function askAuthority(prompter: Prompter): Promise<{ ca?: CertificateAuthority }> {
  const question =
    'Would you like to provide your own CA certificate and private key for issuing OVN TLS certificates?';
  if (!(await prompter.yesOrNo(question, false))) return {};
  const certificate = await prompter.text('Please enter the path to the CA certificate file', null, validateNotEmpty);
  const key = await prompter.text('Please enter the path to the CA private key file', null, validateNotEmpty);
  return { ca: await readAuthority(certificate, key) };
}

/** Offers to add further servers, and prints a join token for each name that the user enters. */
async function addServers({ daemon, out }: MicroOvnInvocation, prompter: Prompter): Promise<void> {
  if (!(await prompter.yesOrNo('Would you like to add additional servers to the cluster?', false))) return;
  for (;;) {
    const question = "What's the name of the new MicroOVN server? (empty to exit)";
    const name = await prompter.text(question, null, (answer) =>
      answer === '' ? null : findMemberNameProblem(answer),
    );
    if (name === '') return;
    out(`${await issueToken(daemon, name, DEFAULT_TOKEN_SECONDS)}\n`);
  }
}
