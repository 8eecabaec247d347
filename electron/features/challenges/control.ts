import { LabError } from '../../../shared/errors.ts';
import { measureUnobservedMs } from '../../../shared/model/gap.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { ChannelWatch, createUnmeasuredError } from '../trials/clients/channel-watch.ts';
import type { TestedLab } from '../trials/scripted/tested-lab.ts';
import type { Finding } from './finding.ts';

const controlIntervalMs = 1000;
const controlTimeoutMs = 10_000;
/** A client gets many attempts, so a node that is late for less of a test does not explain its failure. */
const maxLateShare = 1 / 4;

/** Creates the error of a check that has no result. Such a check does not count. */
export function createUnmeasuredCheckError(nodes: readonly string[]): LabError {
  const { code, message } = createUnmeasuredError('the goals', formatList(nodes));
  return new LabError(code, message, {
    fix: 'This computer or the engine is busy, which says nothing about your repair. The check does not count. Try it again.',
  });
}

/**
 * Runs a test of clients beside a control experiment: a script that does nothing, in the same nodes. If even that is
 * slow, a failure of the test is not the learner's.
 * @throws LabError 'step/timeout' in that case
 */
export async function runWithControl(
  lab: Pick<TestedLab, 'runScript' | 'timeoutFactor'>,
  nodes: readonly string[],
  test: () => Promise<Finding>,
): Promise<Finding> {
  const startedAt = Date.now();
  const testEnded = new AbortController();
  const script = { text: ':', user: null, variableScope: 'client' } as const;
  const controls = nodes.map((node) => {
    // Whatever keeps this script from running makes the node count as silent.
    const ping = () =>
      lab.runScript(node, script, controlTimeoutMs, AbortSignal.any([testEnded.signal])).then(
        ({ timedOut }) => !timedOut,
        () => false,
      );
    return { node, channel: new ChannelWatch(ping, lab.timeoutFactor, controlIntervalMs) };
  });
  try {
    for (const { channel } of controls) channel.start();
    const finding = await test();
    const now = Date.now();
    const lateNodes = controls
      .filter(({ channel }) => measureUnobservedMs(channel.silences, startedAt, now) > maxLateShare * (now - startedAt))
      .map(({ node }) => node);
    if (finding.isMet !== true && lateNodes.length > 0) throw createUnmeasuredCheckError(lateNodes);
    return finding;
  } finally {
    for (const { channel } of controls) channel.close();
    testEnded.abort();
  }
}
