import { LabError } from '../../../../shared/errors.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { allEnded } from '../../../lib/all-ended.ts';
import { cannotStage, type Move } from '../../../core/recipes/troubles/trouble.ts';
import { requireSuccess } from './services.ts';
import type { Cast } from './cast.ts';
import type { User } from './user.ts';
import { matches } from '../../../../shared/text/matches.ts';
import { whyNot } from '../changes.ts';

/** Milliseconds for the script of a move. Some wait for a cluster manager. */
const scriptTimeout = 180_000;

/** Makes moves in a lab. What one saves, the later ones get. */
export class Moves {
  readonly #saved: Record<string, string> = {};

  constructor(
    private readonly user: User,
    private readonly cast: Cast,
    private readonly note: (words: string) => void,
  ) {}

  /**
   * @returns false if a script says that it cannot stage its trouble here
   * @throws LabError of the first move that fails
   */
  async make(moves: readonly Move[]): Promise<boolean> {
    for (const move of moves) {
      const nodes = this.cast.nodes(move.on);
      if ('run' in move) {
        if (!(await this.#run(move, nodes))) return false;
      } else if (move.refused === undefined) await this.#change(move, nodes);
      else requireText('The refusal', await whyNot(this.#change(move, nodes)), move.refused);
    }
    return true;
  }

  async #change(move: Exclude<Move, { run: string }>, nodes: readonly string[]): Promise<void> {
    const { user, cast, note } = this;
    const { lab } = user;
    if ('act' in move) {
      note(`${move.act} ${listed(nodes)}`);
      await lab.act(move.act, nodes);
    } else if ('do' in move) {
      note(`do ${move.do}`);
      const isOnNode = user.recipe.actions.some(({ id, on }) => id === move.do && on === 'node');
      const settings = cast.withNames(move.with ?? {});
      for (const node of isOnNode ? nodes : [undefined])
        await user.follow({ do: 'action', action: move.do, settings, ...(node === undefined ? {} : { node }) });
      if (move.reports !== undefined) requireText(`The report of ${move.do}`, lab.lastNotes.join(' '), move.reports);
    } else if ('remedy' in move) {
      note(move.remedy);
      if (move.remedy !== 'remove-member') await user.follow({ do: move.remedy });
      else for (const node of nodes) await user.follow({ do: move.remedy, node, ...(move.force && { force: true }) });
    } else if ('partition' in move) {
      note(`cutting the links to a ${move.partition}`);
      await lab.setLinks({ partition: { shape: move.partition } });
    } else if ('linkTo' in move) {
      note(`making the links of ${listed(nodes)} bad`);
      const peers = cast.nodes(move.linkTo);
      const leads = (from: string, to: string) => from !== to && nodes.includes(from) && peers.includes(to);
      const ends = [...new Set([...nodes, ...peers])];
      const links = ends.flatMap((from) =>
        ends
          .filter((to) => leads(from, to) || (move.oneWay !== true && leads(to, from)))
          .map((to) => ({ ...move.fault, from, to })),
      );
      await lab.setLinks({ links });
    } else {
      note(`leave for ${listed(nodes)}`);
      for (const node of nodes) await lab.leave(node);
    }
  }

  async #run({ run: text, user = null, save }: Extract<Move, { run: string }>, nodes: readonly string[]) {
    const { lab } = this.user;
    this.note(`run on ${listed(nodes)}`);
    const script = { text, user, kind: 'step', values: { ...this.cast.values, ...this.#saved } } as const;
    let isPossible = true;
    const runOn = async (node: string) => {
      const result = await lab.run(node, script, scriptTimeout);
      if (result.exitCode === cannotStage) isPossible = false;
      else if (save === undefined) requireSuccess(result, node, 'The script of the trouble');
      else this.#saved[save] = requireSuccess(result, node, 'The script of the trouble').trim();
    };
    if (save !== undefined && nodes.length > 1)
      throw new LabError('input/invalid', `"${save}" cannot be the output of several nodes.`);
    await lab.change(() => allEnded(nodes.map(runOn)));
    return isPossible;
  }
}

function requireText(what: string, text: string | null, pattern: string): void {
  if (!matches(text ?? '', pattern))
    throw new LabError(
      'command/failed',
      `${what} should have "${pattern}", but is ${text === null ? 'missing' : `"${text}"`}.`,
    );
}
