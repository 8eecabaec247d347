import { observeWith } from '../../core/observers/life-cycle.ts';
import { watchLxd } from './observe/observe-lxd.ts';
import { incusSources, lxdSources } from './observe/sources.ts';
import { defineRecipe } from '../../core/recipes/define-recipe.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';
import { on } from '../../core/recipes/commands.ts';
import { deploySteps } from './deploy.ts';
import type { Dialect } from './dialect.ts';
import { documentsOf } from './documents.ts';
import { lxdActions } from './actions/index.ts';
import { infoOf } from './info.ts';
import { lxdNetworks } from './nodes.ts';
import { addSteps, removeSteps } from './resize.ts';
import { checkSettings, settingsFrom } from './settings.ts';
import { apiClient } from './test-client.ts';
import { logOf } from './logs.ts';
import { apiPort } from './commands.ts';
import { troublesOf } from './troubles/troubles.ts';
import { versionsOf } from './actions/upgrade.ts';
import { keepStored } from './stored.ts';

/** Creates the recipe for LXD or Incus. Both use the same plans; `dialect` supplies the names and paths that differ. */
export function recipeOf(dialect: Dialect): Recipe {
  return defineRecipe({
    info: infoOf(dialect),
    programs: /^(?:lx[cd]|incus)$/,
    image: dialect.kind,
    logs: [logOf(dialect.kind)],
    ports: () => [{ transport: 'TCP', port: apiPort, name: 'API, dqlite' }],
    upgrade: { image: `${dialect.kind}-next`, trace: { file: dialect.localDatabase, text: dialect.nextPatch } },
    versions: versionsOf(dialect),
    disk: {
      parts: [{ folders: [dialect.folder], user: null }],
      whyNotReal: 'dqlite writes its log with asynchronous I/O, which Quorate can neither delay nor take back',
      beforeWipe: (lab, consent) => keepStored(dialect, lab, 'unknown', consent),
    },
    check: (request) => checkSettings(dialect, request),
    settingsFrom: (text) => settingsFrom(dialect, text),
    networks: lxdNetworks,
    deploy: (lab) => deploySteps(dialect, lab),
    addMember: (lab) => addSteps(dialect, lab),
    removeMember: (lab) => removeSteps(dialect, lab),
    actions: lxdActions(dialect),
    canary: {
      database: 'dqlite',
      client: (from) => apiClient(from, dialect.socket),
      // Latency weighs more than usual, because a follower sends each statement of a transaction to the leader and
      // waits for its result.
      linkWeight: 5,
      // runit restarts the daemon after the kill.
      killServer: (node) => on(node, 'sv', 'kill', dialect.service),
    },
    troubles: troublesOf(dialect),
    documents: (lab) => documentsOf(dialect, lab),
    observe: observeWith((lab) => watchLxd(lab, dialect.kind === 'lxd' ? lxdSources : incusSources)),
    respondsUnformed: true,
    formsCluster: ({ settings }) => settings['form'] !== false,
  });
}
