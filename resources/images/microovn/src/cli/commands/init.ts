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
const NO_DEFAULT = null;

/** The command `microovn init`, which interactively bootstraps or joins a cluster. */
export const microOvnInitCommand: MicroOvnCommand = {
  name: 'init',
  summary: 'Bootstrap or join by answering questions',
  run: async (invocation) => {
    const prompter = new Prompter(invocation);
    const { database } = await invocation.daemon.call('GET /core/1.0/ready');
    if (database === 'uninitialised') {
      const hasBootstrapped = await initialise(invocation, prompter);
      if (!hasBootstrapped) return;
    } else invocation.print('MicroOVN has already been initialized.\n\n');
    await addServers(invocation, prompter);
  },
};

/** Prompts for the settings, then bootstraps a new cluster or joins one. Returns true if it bootstrapped. */
async function initialise({ daemon, ...environment }: MicroOvnInvocation, prompter: Prompter): Promise<boolean> {
  const addressPrompt = 'Please choose the address MicroOVN will be listening on';
  const address = appendDaemonPort(
    await prompter.askText(addressPrompt, environment.hostAddress(), findIpAddressProblem),
  );
  const createsCluster = await prompter.askYesOrNo('Would you like to create a new MicroOVN cluster?', false);
  const services = await promptForServices(prompter);
  if (!createsCluster) {
    const token = await prompter.askText('Please enter your join token', NO_DEFAULT, validateNotEmpty);
    const options = { ...services, ...(await promptForEncapsulation(prompter)) };
    const body = { action: 'join', name: environment.hostName(), address, token, ...options } as const;
    await daemon.call('POST /core/control', { body, timeoutSeconds: CONTROL_TIMEOUT_SECONDS });
    return false;
  }
  const name = await prompter.askText(
    'Please choose a name for this system',
    environment.hostName(),
    findMemberNameProblem,
  );
  const options = { ...services, ...(await promptForEncapsulation(prompter)), ...(await promptForAuthority(prompter)) };
  const body = { action: 'bootstrap', name, address, ...options } as const;
  await daemon.call('POST /core/control', { body, timeoutSeconds: CONTROL_TIMEOUT_SECONDS });
  return true;
}

/**
 * Prompts for the services to start: a list such as `central,switch`, or `auto` alone. For `auto` the result has no
 * `services`, so that the daemon decides.
 */
async function promptForServices(prompter: Prompter): Promise<Pick<ControlOptions, 'services'>> {
  const question =
    'Please select comma-separated list services you would like to enable on this node ' +
    '(central/chassis/switch) or let MicroOVN automatically decide (auto)';
  const acceptAnything = () => null;
  const names = (await prompter.askText(question, 'auto', acceptAnything)).split(',');
  const chosenServices = names
    .filter((name) => name !== 'auto')
    .map((name) => {
      const service = SERVICES.find((known) => known === name);
      if (service === undefined) throw new CommandError(`invalid service selected: ${name}`);
      return service;
    });
  const includesAuto = names.includes('auto');
  if (!includesAuto) return { services: [...new Set(chosenServices)] };
  if (names.length > 1) throw new CommandError('cannot select multiple services when using auto');
  return {};
}

async function promptForEncapsulation(prompter: Prompter): Promise<Pick<ControlOptions, 'encapsulationAddress'>> {
  const question = 'Would you like to define a custom encapsulation IP address for this member?';
  if (!(await prompter.askYesOrNo(question, false))) return {};
  const addressPrompt = 'Please enter the custom encapsulation IP address for this member';
  return { encapsulationAddress: await prompter.askText(addressPrompt, NO_DEFAULT, findIpAddressProblem) };
}

async function promptForAuthority(prompter: Prompter): Promise<{ ca?: CertificateAuthority }> {
  const question =
    'Would you like to provide your own CA certificate and private key for issuing OVN TLS certificates?';
  if (!(await prompter.askYesOrNo(question, false))) return {};
  const certificatePath = await prompter.askText(
    'Please enter the path to the CA certificate file',
    NO_DEFAULT,
    validateNotEmpty,
  );
  const keyPath = await prompter.askText(
    'Please enter the path to the CA private key file',
    NO_DEFAULT,
    validateNotEmpty,
  );
  return { ca: await readAuthority(certificatePath, keyPath) };
}

/** Offers to add further servers, and prints a join token for each name that the user enters. */
async function addServers({ daemon, print }: MicroOvnInvocation, prompter: Prompter): Promise<void> {
  if (!(await prompter.askYesOrNo('Would you like to add additional servers to the cluster?', false))) return;
  for (;;) {
    const question = "What's the name of the new MicroOVN server? (empty to exit)";
    const name = await prompter.askText(question, NO_DEFAULT, (answer) =>
      answer === '' ? null : findMemberNameProblem(answer),
    );
    if (name === '') return;
    print(`${await issueToken(daemon, name, DEFAULT_TOKEN_SECONDS)}\n`);
  }
}
