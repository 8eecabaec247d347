import type { FaultStep, Trouble } from '../../../core/recipes/troubles/trouble.ts';
import {
  resumesAfterPromotion,
  cutLinks,
  exactTrouble,
  marginTrouble,
} from '../../../core/recipes/troubles/verdict-troubles.ts';
import { appctlScript, debianOvnFolders, signalNorthboundScript } from '../troubles/layout.ts';
import { nodeLosses } from '../../../core/recipes/troubles/common.ts';

/** Promotes a backup by hand: makes both of its servers active, and starts northd. */
const promoteScript = `${appctlScript(debianOvnFolders)} ovsdb-server/disconnect-active-ovsdb-server
${appctlScript(debianOvnFolders, 'sb')} ovsdb-server/disconnect-active-ovsdb-server
ovn-ctl --ovn-manage-ovsdb=no --ovn-northd-priority=0 start_northd`;

const isolateActiveStep = cutLinks('leader', 'followers');
const splitBrainSteps: readonly FaultStep[] = [
  isolateActiveStep,
  { on: 'follower', do: 'promote', reports: 'is beyond the cut and still active' },
];
const expectNoWrites = { headline: 'Clients cannot write', expect: 'no-writes' } as const;

/**
 * Troubles that check the headline of an active-backup lab after lost backups and partitions, and the effect of a
 * promotion in those states.
 * - The steps in `stage` cause the trouble. A `marginTrouble` then checks which nodes the lab can still lose. An
 *   `exactTrouble` checks that the headline contains `headline`, and that there are only the `warnings` (by default
 *   `link/cut`). The steps in `sequel` come last, and test whether the headline was true.
 * - A step selects nodes with `on`, by their roles before the fault: `leader` is active, and `follower` and `other` are
 *   its backups, together the `followers`. In a setting, `$follower` stands for the name of that node.
 * - A step runs a script (`run`), changes a node's state (`act`), applies a `remedy`, or runs an action of the recipe
 *   (`do`). With `reports`, the action's result must contain that text. With `refused`, the action must be refused with
 *   that text.
 * - The action `mend` ends a split by keeping this node's rows, and `repoint` gives a backup another source.
 */
export const activeBackupVerdictTroubles: readonly Trouble[] = [
  ...nodeLosses.map(([nodeAction, state]) =>
    marginTrouble({
      name: `backup-node-${state}`,
      title: `A backup's node is ${state}`,
      stage: [{ on: 'follower', act: nodeAction }],
      // One backup is left in sync. Killing the active node must stop writes, until the script promotes that backup.
      margin: resumesAfterPromotion(promoteScript, /* inSyncCount */ 1, /* followerState */ 'lost'),
      // The server of a cut node still responds to the observer, and reports after a few seconds that it has lost its
      // source.
      allowedWarnings: nodeAction === 'cut' ? ['replica/not-in-sync'] : [],
    }),
  ),
  exactTrouble({
    name: 'active-isolated',
    title: 'The active server is isolated',
    stage: [isolateActiveStep],
    ...expectNoWrites,
    // After the fault, a write must succeed on the active node, and fail on the backups.
    sequel: [{ writeOn: ['leader'], failOn: ['followers'] }],
  }),
  exactTrouble({
    name: 'promoted-beyond-cut',
    title: 'A backup was promoted while the active server is isolated',
    stage: splitBrainSteps,
    headline: 'are split',
    expect: 'split',
    warnings: ['database/split', 'link/cut'],
    sequel: [
      // Both actions that would end the split must be refused with this text.
      { on: 'follower', do: 'mend', refused: 'their link is cut' },
      { on: 'leader', do: 'demote', with: { source: '$follower' }, refused: 'their link is cut' },
    ],
  }),
  exactTrouble({
    name: 'split-repaired',
    title: 'Both sides of a split took writes, and the split was ended',
    stage: [
      ...splitBrainSteps,
      { on: 'leader', run: 'ovn-nbctl --timeout=20 --wait=sb ls-add old-side' },
      { on: 'follower', run: 'ovn-nbctl --timeout=20 --wait=sb ls-add new-side' },
      { on: 'all', remedy: 'heal' },
      { on: 'follower', do: 'mend', reports: 'old-side' },
    ],
    headline: 'Can lose only',
    warnings: [],
  }),
  exactTrouble({
    name: 'promoted-beside-hang',
    title: 'The active server hangs, and a promotion has to kill it',
    stage: [{ on: 'leader', run: signalNorthboundScript(debianOvnFolders, 'STOP') }],
    ...expectNoWrites,
    warnings: ['database/active-silent'],
    sequel: [
      { on: 'follower', do: 'promote' },
      // Resuming the hung server must fail, because the promotion has killed it.
      { on: 'leader', run: `! ${signalNorthboundScript(debianOvnFolders, 'CONT')}` },
      { writeOn: ['followers'] },
    ],
  }),
  exactTrouble({
    name: 'backup-of-backup',
    title: 'A backup copies from the other one',
    stage: [{ on: 'other', do: 'repoint', with: { source: '$follower' } }],
    headline: 'Can lose only',
    warnings: ['replica/backup-of-backup'],
  }),
  exactTrouble({
    name: 'repointed-backup-hangs',
    title: 'A backup hangs after it was pointed at the active server again',
    stage: [
      ...['$follower', '$leader'].map((source): FaultStep => ({ on: 'other', do: 'repoint', with: { source } })),
      { on: 'other', run: signalNorthboundScript(debianOvnFolders, 'STOP') },
    ],
    headline: 'Can lose only',
    warnings: ['replica/stopped'],
  }),
];
