import { fillSmallDisk, freeSmallDisk, nodeTroubles, serviceTroubles } from '../recipes/troubles/common.ts';
import { cannotStageExitCode, type Trouble } from '../recipes/troubles/trouble.ts';
import { getMainDatabase, type FileDatabase, type RecipeFile } from './format/recipe-file.ts';

/**
 * Lists the troubles of a recipe folder: the generic ones derived from its services, data and membership, followed by
 * those that it declares. A declared trouble replaces a generic one of the same name.
 * In a trouble, `stage` causes the fault, `says` is the expected warning, and `mend` repairs the fault. `mayHeal`
 * allows the lab to recover without a warning.
 */
export function listRecipeTroubles(file: RecipeFile): readonly Trouble[] {
  const mainDatabase = getMainDatabase(file);
  const services = [...new Set(file.databases.flatMap(({ service }) => service ?? []))];
  const generic = [
    ...nodeTroubles(mainDatabase.leaderless ? null : mainDatabase.words),
    ...services.flatMap(buildServiceTroubles),
    ...buildDataTroubles(mainDatabase),
    ...buildMembershipTroubles(file, mainDatabase),
  ];
  // A single-node lab gets no generic troubles, because the test client needs a surviving node.
  const applicable = file.nodes.default === 1 ? [] : generic;
  return [
    ...applicable.filter(({ name }) => file.troubles.every((declared) => declared.name !== name)),
    ...markAsChallenges(file.troubles),
  ];
}

/**
 * If the recipe marks none of its troubles as a challenge, marks all suitable ones. They are rated easy, because it is
 * unknown whether a mere restart repairs them.
 */
function markAsChallenges(declared: readonly Trouble[]): readonly Trouble[] {
  if (declared.some(({ challenge }) => challenge !== undefined)) return declared;
  // Skip a trouble that causes no warning, and one that loses writes, whose repair would need `force`.
  return declared.map((trouble) =>
    trouble.says === null || trouble.loses === true ? trouble : { ...trouble, challenge: { level: 'easy' } },
  );
}

function buildServiceTroubles(name: string): readonly Trouble[] {
  const script = `/etc/service/${name}/script`;
  const crashes: Trouble = {
    name: `${name}-crashes`,
    title: `${name} ends at each start on a node`,
    stage: [{ on: 'follower', run: `sed -i '1i cat /etc/missing.conf' ${script} && systemctl restart ${name}` }],
    says: { about: 'follower', code: 'replica/crashing', quote: 'missing.conf' },
    mend: [{ on: 'follower', run: `sed -i 1d ${script}` }],
    challenge: {
      level: 'medium',
      look: `See whether ${name} stays up on $follower, and what it logs. It is started by ${script}.`,
    },
    leavesNoTrace: true,
  };
  const service = { name, stop: `systemctl stop ${name}`, freeze: `systemctl kill --signal=STOP ${name}` };
  // The server may be unharmed by these faults, since the service may merely have launched it.
  return [...serviceTroubles(service), crashes].map((trouble) => ({ ...trouble, mayHeal: true }));
}

function buildDataTroubles({ data, service }: FileDatabase): readonly Trouble[] {
  if (data === null || service === null) return [];
  // Stops the follower's service, runs a script there, and starts the service again.
  const whileStopped = (run: string, user: string | null) =>
    [
      { on: 'follower', run: `systemctl stop ${service}` },
      { on: 'follower', run, user },
      { on: 'follower', run: `systemctl start ${service}` },
    ] as const;
  // The small disk is /dev/shm, which is quick to fill. Data of 50 MiB or more is not moved there.
  const moveToSmallDisk = `[ "$(du -sm ${data.path} | cut -f1)" -lt 50 ] || exit ${cannotStageExitCode}
mv ${data.path} /dev/shm/data && ln -s /dev/shm/data ${data.path}`;
  const says = { about: 'follower' } as const;
  return [
    {
      name: 'data-wiped',
      title: 'A node has lost its data',
      stage: whileStopped(`find ${data.path} -mindepth 1 -delete`, data.user),
      says,
      mayHeal: true,
    },
    {
      name: 'disk-full',
      title: 'The disk of a node is full',
      stage: [...whileStopped(moveToSmallDisk, data.user), { on: 'follower', run: fillSmallDisk }],
      says,
      mayHeal: true,
      mend: [{ on: 'follower', run: freeSmallDisk }],
    },
  ];
}

function buildMembershipTroubles({ leave, nodes }: RecipeFile, { ports }: FileDatabase): readonly Trouble[] {
  const removed: Trouble = {
    name: 'removed-by-hand',
    title: 'A member was removed by hand',
    stage: [{ on: 'follower', leave: true }],
    says: { about: 'follower' },
  };
  const blocked = (port: number): Trouble => ({
    name: 'replication-blocked',
    title: 'The port for replication is blocked on a node',
    stage: [{ on: 'follower', linkTo: 'all', fault: { delayMs: 0, loss: 100, port } }],
    says: { about: 'follower' },
    leavesNoTrace: true,
  });
  const canRemoveMember = leave.length > 0 && nodes.default !== nodes.min;
  return [...(canRemoveMember ? [removed] : []), ...(ports === null ? [] : [blocked(ports.peers)])];
}
