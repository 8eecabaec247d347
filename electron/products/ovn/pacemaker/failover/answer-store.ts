import * as v from 'valibot';
import { LabError } from '../../../../../shared/errors.ts';
import type { NodeAccess } from '../../../../engines/node-access.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { readFile } from '../../../../engines/nodes/read-file.ts';
import type { Answer } from './ask.ts';

/** In the node's memory. Each `quorate inspect` is a new process, which would otherwise repeat all simulations. */
const path = '/run/quorate-simulations.json';

const schema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    state: v.string(),
    answers: v.record(v.string(), v.object({ exitCode: v.number(), stdout: v.string(), stderr: v.string() })),
  }),
);

/** Answers by the labels of their questions. */
export type Answers = Readonly<Record<string, Answer>>;

/** The answers that a node has for this state of the cluster. Empty if it has none, or they cannot be read. */
export async function keptAnswers(sockets: NodeSockets, state: string, timeout: number): Promise<Answers> {
  try {
    const kept = v.safeParse(schema, (await readFile(sockets, `file:${path}`, timeout))?.toString());
    return kept.success && kept.output.state === state ? kept.output.answers : {};
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return {};
  }
}

/** Replaces the answers in a node. If that fails, e.g. because `/run` is full, the next reader asks again. */
export async function keepAnswers(engine: NodeAccess, id: string, state: string, answers: Answers): Promise<void> {
  try {
    const stdin = JSON.stringify({ state, answers });
    await engine.exec(id, ['dd', `of=${path}`, 'bs=64k', 'status=none'], { stdin, timeout: 10_000 });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
  }
}
