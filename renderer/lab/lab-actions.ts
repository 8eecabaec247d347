import type { PaletteAction } from '../lib/actions.svelte.ts';
import { formatShortcut } from '../lib/keys.ts';
import { words as pageWords } from '../lib/words.ts';
import { describeLeadership, listDatabaseLeaders } from './breaking/forecast.ts';
import type { NodeTasks } from './breaking/node-tasks.svelte.ts';
import type { DockState } from './dock/dock-state.svelte.ts';
import { dockWords } from './dock/words.ts';
import type { ActionTasks } from './actions/action-tasks.svelte.ts';
import { listCanvasLayers } from './canvas/layers.ts';
import type { LabState } from './lab-state.svelte.ts';
import { labWords } from './words.ts';

const words = labWords.palette;

/**
 * Builds the command palette's actions for the open lab: those for its nodes and databases, the recipe's actions, and
 * the canvas and dock toggles. The run page opens a shell by requesting the id `shell:NODE`, so that id must not
 * change.
 */
export function buildLabPaletteActions(
  lab: LabState,
  dock: DockState,
  nodeTasks: NodeTasks,
  recipeActions: ActionTasks,
  openers: { openShell(node: string): void; openLogs(node: string): void; openUpload(node: string): void },
): readonly PaletteAction[] {
  const view = lab.liveView;
  if (view === null) return [];
  const runningNodes = view.nodes.filter((node) => node.state === 'running').map((node) => node.name);
  const nodeActions = view.nodes.flatMap((node): readonly PaletteAction[] => {
    const name = node.name;
    const leadershipNote = describeLeadership(view, name);
    const ledDatabases = listDatabaseLeaders(view).filter((one) => one.node === name);
    return [
      {
        id: `shell:${name}`,
        title: words.openShell(name),
        group: name,
        keyboardShortcuts: formatShortcut('node', 'shell'),
        run: () => openers.openShell(name),
      },
      {
        id: `select:${name}`,
        title: words.show(name),
        group: name,
        run: () => lab.selectNode(name),
      },
      { id: `logs:${name}`, title: dockWords.showLogs(name), group: name, run: () => openers.openLogs(name) },
      ...(node.state === 'running'
        ? [
            {
              id: `upload:${name}`,
              title: `${labWords.upload.title(name)}…`,
              group: name,
              run: () => openers.openUpload(name),
            },
            {
              id: `download:${name}`,
              title: `${pageWords.download.title(name)}…`,
              group: name,
              keywords: pageWords.download.paletteKeywords,
              run: () => nodeTasks.openDownload(name),
            },
          ]
        : []),
      ...nodeTasks.listPaletteItems(name).map((item): PaletteAction => ({
        id: `${item.id}:${name}`,
        title: item.title,
        group: leadershipNote === null ? name : `${name}, ${leadershipNote}`,
        keywords: ledDatabases.map(({ short }) => `${short} ${words.leaderKeywords}`).join(' '),
        run: item.run,
      })),
    ];
  });
  const databaseActions = view.databases.map((database): PaletteAction => ({
    id: `database:${database.id}`,
    title: (database.traits.leaderless ? words.show : words.leaderByNode)(database.short),
    group: words.groups.databases,
    run: () => lab.selectDatabase(database.id),
  }));
  const toggleableLayers = lab.canvasMode === 'cluster' ? listCanvasLayers(view, lab.recipe) : [];
  const isDockSplit = dock.tabs.right !== null;
  const screenActions: readonly PaletteAction[] = [
    ...toggleableLayers.map(([layer, title]): PaletteAction => ({
      id: `layer:${layer}`,
      title: (lab.layers[layer] ? words.hide : words.show)(words.layerNoun(title)),
      group: words.groups.canvas,
      ...(layer === 'logical' ? { keyboardShortcuts: formatShortcut('lab', 'logical') } : {}),
      run: () => lab.toggleLayer(layer),
    })),
    {
      id: 'dock',
      title: (lab.sizes.dockShown ? words.hide : words.show)(words.dockNoun),
      group: words.groups.dock,
      keyboardShortcuts: formatShortcut('dock', 'toggle'),
      run: () => lab.updateLayout({ dockShown: !lab.sizes.dockShown }),
    },
    {
      id: 'dock:maximise',
      title: lab.isDockMaximised ? dockWords.unmaximise : dockWords.maximise,
      group: words.groups.dock,
      keyboardShortcuts: formatShortcut('dock', 'maximise'),
      run: () => lab.maximiseDock(!lab.isDockMaximised),
    },
    {
      id: 'dock:recorder',
      title: words.show(words.recorderNoun),
      group: words.groups.dock,
      run: () => {
        lab.updateLayout({ dockShown: true });
        dock.selectTab('recorder');
      },
    },
    {
      id: 'select:lab',
      title: labWords.lab.showDetails(view.name),
      group: view.name,
      run: () => lab.setLabSelected(true),
    },
    {
      id: 'dock:history',
      title: dockWords.showHistory,
      group: words.groups.dock,
      run: () => {
        lab.updateLayout({ dockShown: true });
        dock.selectTab('history');
      },
    },
    {
      id: 'dock:split',
      title: isDockSplit ? words.unsplitDock : words.splitDock,
      group: words.groups.dock,
      run: () => dock.toggleSplit(runningNodes),
    },
    {
      id: 'dock:all',
      title: dock.isBroadcasting ? words.stopBroadcast : words.startBroadcast,
      group: words.groups.dock,
      run: () => dock.toggleBroadcast(runningNodes),
    },
    ...dock.options.availableOptions.map((option): PaletteAction => ({
      id: `dock:${option}`,
      title: words.terminalOption(dockWords.menu.option[option], dock.options.values[option]),
      group: words.groups.dock,
      run: () => dock.toggleOption(option),
    })),
  ];
  const addNodeActions: readonly PaletteAction[] =
    lab.recipe?.canResize === true
      ? [
          {
            id: 'member:add',
            title: words.addNode,
            group: view.name,
            keyboardShortcuts: formatShortcut('lab', 'addNode'),
            run: () => nodeTasks.addMember(),
          },
        ]
      : [];
  return [
    ...nodeActions,
    ...databaseActions,
    ...recipeActions.listPaletteActions(),
    ...addNodeActions,
    ...screenActions,
  ];
}
