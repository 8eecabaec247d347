import { fillSmallDisk, freeSmallDisk, nodeTroubles, serviceTroubles } from '../recipes/troubles/common.ts';
import { cannotStageExitCode, type Trouble } from '../recipes/troubles/trouble.ts';
import { getMainDatabase, type FileDatabase, type RecipeFile } from './format/recipe-file.ts';

/**
 * Lists the troubles of a recipe folder: the generic ones derived from its services, data and membership, followed by
 * those that it declares. A declared trouble replaces a generic one of the same name.
 * The fields of a trouble:
 * - `stage`: the steps that cause the fault;
 * - `says`: the expected warning;
 * - `mend`: the steps that repair the fault;
 * - `mayHeal`: the lab may recover without a warning;
 * - `challenge`: offers the trouble as a challenge, with `look` as the hint.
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
 * If the recipe marks none of its troubles as a challenge, marks all suitable troubles. These challenges are rated
 * easy, because a mere restart might solve them.
 */
function markAsChallenges(declared: readonly Trouble[]): readonly Trouble[] {
  if (declared.some(({ challenge }) => challenge !== undefined)) return declared;
  // Skip a trouble that causes no warning, and one that loses writes, whose repair would need `force`.
  return declared.map((trouble) =>
    trouble.says === null || trouble.loses === true ? trouble : { ...trouble, challenge: { level: 'easy' } },
  );
}

/** Builds the troubles of one service on a follower: the service is stopped, is frozen, or crashes at each start. */
function buildServiceTroubles(name: string): readonly Trouble[] {
  const script = `/etc/service/${name}/script`;
  // Inserts a failing command as the first line of the service's script. The repair deletes that line.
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
  // These faults may leave the database server unharmed, because the service may only be a launcher of the server.
  return [...serviceTroubles(service), crashes].map((trouble) => ({ ...trouble, mayHeal: true }));
}

/** Builds the troubles of a follower's data folder: the folder is wiped, or its disk is full. */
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
  const warningAboutFollower = { about: 'follower' } as const;
  return [
    {
      name: 'data-wiped',
      title: 'A node has lost its data',
      stage: whileStopped(`find ${data.path} -mindepth 1 -delete`, data.user),
      says: warningAboutFollower,
      mayHeal: true,
    },
    {
      name: 'disk-full',
      title: 'The disk of a node is full',
      stage: [...whileStopped(moveToSmallDisk, data.user), { on: 'follower', run: fillSmallDisk }],
      says: warningAboutFollower,
      mayHeal: true,
      mend: [{ on: 'follower', run: freeSmallDisk }],
    },
  ];
}

/** Builds the troubles that separate a follower from the cluster: it is removed, or its replication port is blocked. */
function buildMembershipTroubles({ leave, nodes }: RecipeFile, { ports }: FileDatabase): readonly Trouble[] {
  const removedByHand: Trouble = {
    name: 'removed-by-hand',
    title: 'A member was removed by hand',
    stage: [{ on: 'follower', leave: true }],
    says: { about: 'follower' },
  };
  const buildBlockedPortTrouble = (port: number): Trouble => ({
    name: 'replication-blocked',
    title: 'The port for replication is blocked on a node',
    stage: [{ on: 'follower', linkTo: 'all', fault: { delayMs: 0, loss: 100, port } }],
    says: { about: 'follower' },
    leavesNoTrace: true,
  });
  const canRemoveMember = leave.length > 0 && nodes.default !== nodes.min;
  return [
    ...(canRemoveMember ? [removedByHand] : []),
    ...(ports === null ? [] : [buildBlockedPortTrouble(ports.peers)]),
  ];
}
