import type Docker from 'dockerode';
import { text } from 'node:stream/consumers';
import { PassThrough } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { FileStep, RecipeFile } from '../../electron/core/recipe-folders/format/recipe-file.ts';
import { buildPortVariables } from '../../electron/core/recipe-folders/port-variables.ts';
import { createContainer, members } from './reference-container.ts';

/**
 * A reference lab: plain containers in which a recipe folder's commands run without Quorate, as a benchmark baseline.
 */
export interface RawLab {
  readonly name: string;
  /** The first three octets of the lab's management subnet. */
  readonly mgmt: string;
  readonly image: string;
  readonly capabilities: readonly string[];
}

type Values = Readonly<Record<string, string>>;

/**
 * A recipe's own commands without Quorate: one `docker exec` for each step and node, with the default settings. It
 * waits where Quorate does, but only in the nodes, with `node-status --wait`.
 * @returns milliseconds from the first call until all three nodes work in every database
 */
export async function deployRaw(docker: Docker, file: RecipeFile, lab: RawLab): Promise<number> {
  const { name, mgmt } = lab;
  const begun = performance.now();
  await docker.createNetwork({ Name: `${name}-mgmt`, Internal: true, IPAM: { Config: [{ Subnet: `${mgmt}.0/24` }] } });
  const nodes = new RawNodes(docker, file, lab);
  await Promise.all(
    members.map(async (k) => {
      const script = 'exec node-init';
      await (await createContainer(docker, { ...lab, k, script, memoryMiB: file.memoryMiB })).start();
      await nodes.install(k);
    }),
  );
  await nodes.run(file.prepare, members, members);
  const founders = file.founders === 'all' ? members : members.slice(0, 1);
  await nodes.run(file.bootstrap, founders, founders);
  await nodes.untilWorking(founders);
  for (const k of members.slice(founders.length)) {
    await nodes.run(file.join, [k], members.slice(0, k));
    await nodes.untilWorking(members.slice(0, k));
  }
  return performance.now() - begun;
}

class RawNodes {
  readonly #saved: Record<string, string> = {};

  constructor(
    private readonly docker: Docker,
    private readonly file: RecipeFile,
    private readonly lab: RawLab,
  ) {}

  async install(k: number): Promise<void> {
    const parts = [
      ...this.file.services.map(({ name, user, run }) => [`add-service ${name} ${user ?? ''}`, run]),
      ...this.file.databases.map(({ id, user, status }) => [`add-status ${id} ${user ?? ''}`, status]),
    ];
    const script = parts.map(([command], index) => `${command} <<<"$part${index}"`).join('\n');
    await this.#exec(k, script, Object.fromEntries(parts.map(([, input = ''], index) => [`part${index}`, input])));
  }

  /**
   * Runs recipe steps on `nodes`. A step meant for a peer or the leader runs once, on the first node.
   * @param all the numbers of all current members
   */
  async run(steps: readonly FileStep[], nodes: readonly number[], all: readonly number[]): Promise<void> {
    for (const { on, run, user, retry, timeout, save } of steps) {
      if (on === 'all' || on === 'others') throw new Error(`The reference has no steps on ${on}.`);
      const script = `run-script --user ${user ?? 'root'} ${retry === false ? '' : `--retry ${timeout}`} <<<"$step"`;
      const [output = ''] = await Promise.all(
        (on === 'node' ? nodes : nodes.slice(0, 1)).map((k) =>
          this.#exec(on === 'node' ? k : 1, script, { ...this.#values(k, all), step: run }),
        ),
      );
      if (save !== null) this.#saved[save] = output.trim();
    }
  }

  async untilWorking(all: readonly number[]): Promise<void> {
    await Promise.all(all.map((k) => this.#exec(k, `node-status --wait ${all.length}`, this.#values(k, all))));
  }

  #values(k: number, all: readonly number[]): Values {
    const addressOf = (one: number) => `${this.lab.mgmt}.${10 + one}`;
    return {
      ...buildPortVariables(this.file),
      ...Object.fromEntries(this.file.settings.map((setting) => [setting.key, String(setting.default)])),
      ...this.#saved,
      lab: this.lab.name,
      node: `node-${k}`,
      address: addressOf(k),
      addresses: all.map(addressOf).join(' '),
      members: all.map((one) => `node-${one}=${addressOf(one)}`).join(' '),
      leader: 'node-1',
      leaderAddress: addressOf(1),
    };
  }

  /** Runs a Bash script on node `k` with `values` as environment variables, and returns its standard output. */
  async #exec(k: number, script: string, values: Values): Promise<string> {
    const exec = await this.docker.getContainer(`${this.lab.name}-node-${k}`).exec({
      Cmd: ['timeout', '180', 'bash', '-ec', script],
      Env: Object.entries(values).map((pair) => pair.join('=')),
      AttachStdout: true,
      AttachStderr: true,
    });
    const stream = await exec.start({});
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    this.docker.modem.demuxStream(stream, stdout, stderr);
    await finished(stream, { writable: false });
    const [printed, complained] = await Promise.all([text(stdout.end()), text(stderr.end())]);
    const { ExitCode: code } = await exec.inspect();
    if (code !== 0) throw new Error(`${values['step'] ?? script} ended with ${code} on node-${k}: ${complained}`);
    return printed;
  }
}
