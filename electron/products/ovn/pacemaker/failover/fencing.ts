import type { Element } from '@xmldom/xmldom';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { attribute, descendants } from '../observe/xml.ts';
import type { Ask } from './ask.ts';

/** Why a node cannot be fenced. */
export interface Unfenced {
  readonly target: string;
  /** What the fencer said about a device. Missing if no device lists the target. */
  readonly quote?: Quote;
}

/** Agents that report a good status, but need a person or the failed node itself (stonith(8) of cluster-glue). */
const needHelp = ['meatware', 'suicide', 'ssh', 'external/ssh'];

/** Seconds for a device to report its status. */
const statusLimit = '--timeout=8';

/**
 * A simulation assumes that fencing succeeds. This asks the fencers of the remaining nodes for the devices that can
 * fence the target, and for their status, with `stonith_admin` of Pacemaker 2.1. Nothing is fenced.
 * @returns null if a device works, or all devices of a level of the fencing topology
 */
export async function unfenced(
  ask: Ask,
  cib: Element,
  target: string,
  remaining: readonly string[],
): Promise<Unfenced | null> {
  const levels = levelsOf(cib, target);
  const working = new Set<string>();
  let quote: Quote | undefined;
  for (const node of remaining) {
    const admin = (...words: readonly string[]) =>
      ask({
        label: `${node}: stonith_admin ${words.join(' ')}`,
        node,
        words: ['stonith_admin', ...words, statusLimit],
      });
    const listed = (await admin('--list', target)).stdout.split('\n').map((line) => line.trim());
    for (const device of devicesOf(cib).filter((one) => listed.includes(one) && !working.has(one))) {
      const { exitCode, stdout, stderr } = await admin('--query', device);
      const text = `${stdout}\n${stderr}`.trim().split('\n').at(-1) ?? '';
      if (exitCode === 0) working.add(device);
      else if (text !== '') quote ??= { node, text };
    }
    const isEnough =
      levels.length === 0 ? working.size > 0 : levels.some((level) => level.every((one) => working.has(one)));
    if (isEnough) return null;
  }
  return { target, ...(quote === undefined ? {} : { quote }) };
}

const devicesOf = (cib: Element): readonly string[] =>
  descendants(cib, 'primitive')
    .filter((one) => attribute(one, 'class') === 'stonith' && !needHelp.includes(attribute(one, 'type')))
    .map((one) => attribute(one, 'id'));

/** The devices of each level that names the target. With levels, the fencer uses no other device. */
const levelsOf = (cib: Element, target: string): readonly (readonly string[])[] =>
  descendants(cib, 'fencing-level')
    .filter((level) => attribute(level, 'target') === target)
    .map((level) => attribute(level, 'devices').split(','));
