import type { Forming } from '../../../../../shared/model/forming.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { hasTrait, listSubjects, toReference, type Warning } from '../../../../../shared/model/warning.ts';
import { advise } from '../../../../../shared/verdict/remedy.ts';
import { buildForming, listWaitingNodes } from '../../../forming/forming-view.ts';
import { applyExcuse } from '../excuses/excuse.ts';
import type { PassContext } from '../pass.ts';
import { isAboutWaitingNode } from '../../../forming/mistakes.ts';
import { listWriteRequirements } from '../../../../../shared/verdict/can-write.ts';
import { listObstacles } from '../../../../../shared/verdict/write-requirements.ts';
import { omitKeys } from '../../../../../shared/omit-keys.ts';
import type { NodeEvidence } from '../../../../../shared/model/evidence.ts';

/**
 * Adds the next step to a lab that the user forms by hand. A mistake becomes one warning, from which all others about
 * its node follow, however many databases show it.
 */
export function withForming(plainView: LabView, { observers }: Pick<PassContext, 'observers'>): LabView {
  const watch = observers?.formingWatch ?? null;
  if (watch === null || plainView.runId !== null) return plainView;
  const { state } = watch;
  const forming = state === null ? watch.describeUnknownSteps(plainView) : buildForming(state, plainView);
  if (forming === null) return plainView;
  if (state === null) return { ...plainView, forming };
  const isWaitedFor = (name: string) => forming.nodes.some(({ node }) => node === name);
  const isIncomplete = plainView.nodes.some(
    (node) => node.state === 'created' || ((node.outside ?? node.unfinished) === true && !isWaitedFor(node.name)),
  );
  const labState = plainView.state === 'incomplete' && !isIncomplete ? 'complete' : plainView.state;
  if (plainView.warnings.some(({ isSupportedLayout }) => isSupportedLayout)) return { ...plainView, state: labState };
  const waitingNodes = listWaitingNodes(state, plainView);
  const hasWorked =
    forming.isAddition || plainView.databases.some(({ leaderlessSince }) => leaderlessSince !== undefined);
  const isNotWorkingYet =
    waitingNodes.length > 0 && !hasWorked && listObstacles(listWriteRequirements(plainView), []).length > 0;
  const members = forming.nodes.filter((one) => one.state === 'member').map(({ node }) => node);
  const isJoinUnderWay = state.progress.busyNodes.length > 0 || state.startingNodes.length > 0;
  const isUnfinished = (warning: Warning) =>
    // A new voter counts towards the quorum before it can vote.
    (warning.code === 'lab/at-risk' && isJoinUnderWay) ||
    (warning.code === 'member/pending' && state.progress.busyNodes.includes(warning.node ?? '')) ||
    isAboutWaitingNode(warning, isNotWorkingYet ? [...waitingNodes, ...members] : waitingNodes) ||
    (isNotWorkingYet && warning.node === undefined && hasTrait(warning, 'effect'));
  // Its address only looks like that of a node whose container is gone.
  const isAboutStrayEntry = ({ code, node }: Warning) =>
    state.strayEntry !== null &&
    forming.mistake !== undefined &&
    (code === 'member/unknown' || node === state.strayEntry.server.node);
  const explains = (warning: Warning) => isUnfinished(warning) || isAboutStrayEntry(warning);
  const left = applyExcuse(plainView, { isSetUp: true, explains }).warnings;
  // A member's files and logs are only compared with their state before the cluster, until it is complete.
  const isSuspect = ({ node }: NodeEvidence) =>
    !members.includes(node) ||
    left.some((one) => one.node === node) ||
    (forming.isAddition && !waitingNodes.includes(node));
  const evidence = plainView.evidence?.filter(isSuspect) ?? [];
  const view = { ...omitKeys(plainView, 'evidence'), warnings: left, ...(evidence.length > 0 && { evidence }) };
  const { mistake, nodes } = forming;
  const formingView = { ...view, forming, state: labState };
  if (mistake === undefined) return formingView;
  const { node, title, meaning, quote } = mistake;
  const isSecondCluster = nodes.some((one) => one.node === node && one.state === 'own-cluster');
  const cause: Warning = {
    code: isSecondCluster ? 'join/second-cluster' : 'join/failed',
    message: [`${title}.`, meaning ?? []].flat().join(' '),
    node,
    ...adviseWayOut(view.name, forming),
    ...(quote && { quote }),
  };
  // No mistake fills a disk, so that warning keeps its own advice.
  const follows = (warning: Warning) => listSubjects(warning).includes(node) && !hasTrait(warning, 'root', 'disk');
  // Two primaries that never shared their data are no split brain, and the advice for one does not hold.
  const warnings = view.warnings
    .filter(({ code }) => !isSecondCluster || code !== 'database/split')
    .map((one) => (follows(one) ? { ...one, followsFrom: toReference(cause) } : one));
  return { ...formingView, warnings: [cause, ...warnings] };
}

function adviseWayOut(
  lab: string,
  { next: { kind, title, node, command }, isUncertain }: Forming,
): Pick<Warning, 'fix' | 'remedies'> {
  if (isUncertain === true) return {};
  if (kind === 'repair') return advise(lab, title, { do: 'type', node, command });
  if (kind === 'reset') return { fix: `Save what you need from it, then reset it: \`${command}\`` };
  return advise(lab, 'Go on with the next step, or run all that remain', { do: 'finish', form: true });
}
