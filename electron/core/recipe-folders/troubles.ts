import { fillSmallDisk, freeSmallDisk, nodeTroubles, serviceTroubles } from '../recipes/troubles/common.ts';
import { cannotStage, type Trouble } from '../recipes/troubles/trouble.ts';
import { mainDatabase, type FileDatabase, type RecipeFile } from './format/recipe-file.ts';

/** The troubles that follow from a recipe, and then its own. One of its own replaces the one with the same name. */
export function troublesOf(file: RecipeFile): readonly Trouble[] {
  const main = mainDatabase(file);
  const services = [...new Set(file.databases.flatMap(({ service }) => service ?? []))];
  const common = [
    ...nodeTroubles(main.leaderless ? null : main.words),
    ...services.flatMap(ofService),
    ...ofData(main),
    ...ofMembers(file, main),
  ];
  // The client needs a node that is left.
  const possible = file.nodes.default === 1 ? [] : common;
  return [
    ...possible.filter(({ name }) => file.troubles.every((own) => own.name !== name)),
    ...asChallenges(file.troubles),
  ];
}

/** A recipe that chooses none offers all. Whether a restart repairs them is unknown, so they are easy. */
function asChallenges(own: readonly Trouble[]): readonly Trouble[] {
  if (own.some(({ challenge }) => challenge !== undefined)) return own;
  // The repair of one that loses writes would need `force`.
  return own.map((one) => (one.says === null || one.loses === true ? one : { ...one, challenge: { level: 'easy' } }));
}

function ofService(name: string): readonly Trouble[] {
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
  // A service may only have started the server.
  return [...serviceTroubles(service), crashes].map((trouble) => ({ ...trouble, mayHeal: true }));
}

function ofData({ data, service }: FileDatabase): readonly Trouble[] {
  if (data === null || service === null) return [];
  const whileStopped = (run: string, user: string | null) =>
    [
      { on: 'follower', run: `systemctl stop ${service}` },
      { on: 'follower', run, user },
      { on: 'follower', run: `systemctl start ${service}` },
    ] as const;
  const move = `[ "$(du -sm ${data.path} | cut -f1)" -lt 50 ] || exit ${cannotStage}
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
      stage: [...whileStopped(move, data.user), { on: 'follower', run: fillSmallDisk }],
      says,
      mayHeal: true,
      mend: [{ on: 'follower', run: freeSmallDisk }],
    },
  ];
}

function ofMembers({ leave, nodes }: RecipeFile, { ports }: FileDatabase): readonly Trouble[] {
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
  return [
    ...(leave.length === 0 || nodes.default === nodes.min ? [] : [removed]),
    ...(ports === null ? [] : [blocked(ports.peers)]),
  ];
}
