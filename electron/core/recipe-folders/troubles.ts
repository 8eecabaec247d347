import { fillSmallDiskScript, freeSmallDiskScript, nodeTroubles, serviceTroubles } from '../recipes/troubles/common.ts';
import { addSolutions, buildServiceSolutions } from '../recipes/troubles/solution.ts';
import { cannotStageExitCode, type Trouble } from '../recipes/troubles/trouble.ts';
import { getMainDatabase, type FileDatabase, type RecipeFile } from './format/recipe-file.ts';

/**
 * Lists the troubles of a recipe folder: the generic ones derived from its services, data and membership, followed by
 * those that it declares. A declared trouble replaces a generic one of the same name.
 * In a trouble, `stage` causes the fault, `says` is the expected warning, and `mend` is the repair.
 */
export function listRecipeTroubles(file: RecipeFile): readonly Trouble[] {
  const mainDatabase = getMainDatabase(file);
  const services = [...new Set(file.databases.flatMap(({ service }) => service ?? []))];
  const genericTroubles = [
    ...nodeTroubles(mainDatabase.leaderless ? null : mainDatabase.words),
    ...services.flatMap((service) => addSolutions(buildServiceTroubles(service), buildServiceSolutions(service))),
    ...buildDataTroubles(mainDatabase),
    ...buildMembershipTroubles(file, mainDatabase),
  ];
  // A single-node lab gets no generic troubles, because the test client needs a surviving node.
  const applicableGenericTroubles = file.nodes.default === 1 ? [] : genericTroubles;
  return [
    ...applicableGenericTroubles.filter(({ name }) => file.troubles.every((declared) => declared.name !== name)),
    ...markAsChallenges(file.troubles),
  ];
}

/**
 * If the recipe marks none of its troubles as a challenge, marks all suitable ones. They are rated easy, because a mere
 * restart might solve them.
 */
function markAsChallenges(declared: readonly Trouble[]): readonly Trouble[] {
  if (declared.some(({ challenge }) => challenge !== undefined)) return declared;
  return declared.map((trouble) => {
    const causesNoWarning = trouble.says === null;
    const repairLosesWrites = trouble.loses === true;
    return causesNoWarning || repairLosesWrites ? trouble : { ...trouble, challenge: { level: 'easy' } };
  });
}

/** Builds the troubles of one service on a follower: the service is stopped, is frozen, or crashes at each start. */
function buildServiceTroubles(name: string): readonly Trouble[] {
  const script = `/etc/service/${name}/script`;
  // Inserts a failing command as the first line of the service's script. The repair deletes that line.
  const crashTrouble: Trouble = {
    name: `${name}-crashes`,
    title: `${name} ends at each start on a node`,
    stage: [{ on: 'follower', run: `sed -i '1i cat /etc/missing.conf' ${script} && systemctl restart ${name}` }],
    says: { about: 'follower', code: 'replica/crashing', quote: 'missing.conf' },
    mend: [{ on: 'follower', run: `sed -i 1d ${script}` }],
    challenge: {
      level: 'medium',
      look: `See whether ${name} stays up on $follower, and what it logs. It is started by ${script}.`,
      repairCheck: `systemctl is-active ${name}`,
    },
    leavesNoTrace: true,
  };
  const service = { name, stopScript: `systemctl stop ${name}`, freezeScript: `systemctl kill --signal=STOP ${name}` };
  // `mayHeal` lets the lab stay healthy, without a warning. The service may only launch the database server, which
  // these faults then leave unharmed.
  return [...serviceTroubles(service), crashTrouble].map((trouble) => ({ ...trouble, mayHeal: true }));
}

/** Builds the troubles of a follower's data folder: the folder is wiped, or its disk is full. */
function buildDataTroubles({ data, service }: FileDatabase): readonly Trouble[] {
  if (data === null || service === null) return [];
  // Stops the follower's service, runs a script there, and starts the service again.
  const buildStepsWhileStopped = (run: string, user: string | null) =>
    [
      { on: 'follower', run: `systemctl stop ${service}` },
      { on: 'follower', run, user },
      { on: 'follower', run: `systemctl start ${service}` },
    ] as const;
  // The full disk is simulated with /dev/shm, which is small and quick to fill. With 50 MiB of data or more, the
  // trouble is skipped.
  const moveToSmallDisk = `[ "$(du -sm ${data.path} | cut -f1)" -lt 50 ] || exit ${cannotStageExitCode}
mv ${data.path} /dev/shm/data && ln -s /dev/shm/data ${data.path}`;
  const warningAboutFollower = { about: 'follower' } as const;
  return [
    {
      name: 'data-wiped',
      title: 'A node has lost its data',
      stage: buildStepsWhileStopped(`find ${data.path} -mindepth 1 -delete`, data.user),
      says: warningAboutFollower,
      mayHeal: true,
    },
    {
      name: 'disk-full',
      title: 'The disk of a node is full',
      stage: [...buildStepsWhileStopped(moveToSmallDisk, data.user), { on: 'follower', run: fillSmallDiskScript }],
      says: warningAboutFollower,
      mayHeal: true,
      mend: [{ on: 'follower', run: freeSmallDiskScript }],
    },
  ];
}

/** Builds the troubles that separate a follower from the cluster: it is removed, or its replication port is blocked. */
function buildMembershipTroubles(
  { leave: leaveCommands, nodes }: RecipeFile,
  { ports }: FileDatabase,
): readonly Trouble[] {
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
  const canRemoveMember = leaveCommands.length > 0 && nodes.default !== nodes.min;
  return [
    ...(canRemoveMember ? [removedByHand] : []),
    ...(ports === null ? [] : [buildBlockedPortTrouble(ports.peers)]),
  ];
}
