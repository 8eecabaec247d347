<script lang="ts">
  import AddNodeDialog from './add-node-dialog.svelte';
  import RemoveNodeDialog from './remove-node-dialog.svelte';
  import RollLayerDialog from './roll-layer-dialog.svelte';
  import ChooseDataDialog from '../data/choose-dialog.svelte';
  import LoadDialog from '../data/load-dialog.svelte';
  import SaveDataDialog from '../data/save-dialog.svelte';
  import DownloadDialog from '../downloads/download-dialog.svelte';
  import ForwardDialog from '../forwards/forward-dialog.svelte';
  import ApplyDialog from '../lab-files/apply-dialog.svelte';
  import SaveLabFileDialog from '../lab-files/save-dialog.svelte';
  import { setDialogLab } from '../lib/dialog-lab.ts';
  import { getShell } from '../lib/shell.svelte.ts';

  // Mounts the dialog that `shell.labDialogs` asks for, and follows the backend's list of open forwards.
  const shell = getShell();
  const { labDialogs } = shell;
  setDialogLab(shell, () => labDialogs.current?.lab);

  $effect(() => shell.client.subscribe('forwards', {}, (forwards) => (labDialogs.forwards = forwards)));
</script>

<!-- Each dialog is an item of its own, so that work which outlasts it cannot close a later dialog. -->
{#each labDialogs.current === null ? [] : [labDialogs.current] as dialog (dialog)}
  {@const props = { lab: dialog.lab, onClose: () => labDialogs.close(dialog) }}
  {#if dialog.kind === 'choose-data'}<ChooseDataDialog {...props} />
  {:else if dialog.kind === 'load-data'}<LoadDialog {...props} sources={dialog.sources} canAdd={dialog.canAdd} />
  {:else if dialog.kind === 'save-data'}<SaveDataDialog {...props} />
  {:else if dialog.kind === 'save-lab-file'}<SaveLabFileDialog {...props} />
  {:else if dialog.kind === 'apply-lab-file'}<ApplyDialog {...props} file={dialog.file} />
  {:else if dialog.kind === 'add-node'}<AddNodeDialog {...props} view={dialog.view} />
  {:else if dialog.kind === 'roll-layer'}<RollLayerDialog {...props} view={dialog.view} />
  {:else if dialog.kind === 'remove-node'}
    <RemoveNodeDialog {...props} node={dialog.node} force={dialog.force} hasContainer={dialog.hasContainer} />
  {:else if dialog.kind === 'forward'}<ForwardDialog {...props} node={dialog.node} />
  {:else if dialog.kind === 'download'}<DownloadDialog {...props} node={dialog.node} />{/if}
{/each}
