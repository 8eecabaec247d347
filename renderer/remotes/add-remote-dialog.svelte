<script lang="ts">
  import type { AddedRemote } from '../../shared/model/remote.ts';
  import { InlineFailure } from '../lib/inline-failure.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import ErrorNotice from '../parts/error-notice.svelte';
  import Field from '../parts/field.svelte';
  import Mark from '../parts/mark.svelte';
  import Notice from '../parts/notice.svelte';

  /** The dialog that registers a cluster with a trust token, and then shows whether labs can run there. */
  interface Props {
    /** Called with the name of the new engine target. */
    onAdded?: (target: string) => void;
    onClose: () => void;
  }
  let { onAdded, onClose }: Props = $props();
  const shell = getShell();
  const remoteWords = words.remote;
  const formId = $props.id();
  const failure = new InlineFailure();
  const fields = [
    { key: 'name', title: remoteWords.name, help: remoteWords.nameHelp },
    { key: 'token', title: remoteWords.token, help: remoteWords.tokenHelp },
    { key: 'project', title: remoteWords.project, help: remoteWords.projectHelp },
  ] as const;

  let typed = $state({ name: '', token: '', project: '' });
  let isAdding = $state(false);
  let added = $state.raw<AddedRemote | null>(null);
  const isComplete = $derived(typed.name.trim() !== '' && typed.token.trim() !== '');

  async function add(event: SubmitEvent): Promise<void> {
    // The dialog can be opened from another form, which must not be submitted too.
    event.preventDefault();
    event.stopPropagation();
    if (!isComplete || isAdding) return;
    isAdding = true;
    const project = typed.project.trim();
    const request = { name: typed.name.trim(), token: typed.token, ...(project === '' ? {} : { project }) };
    const adding = shell.client.call('remote.add', request).then((remote) => (added = remote));
    const isShown = await failure.attempt(adding);
    isAdding = false;
    if (added === null) return;
    typed.token = '';
    if (isShown) onAdded?.(added.target);
    else shell.toasts.show({ mark: 'ok', title: remoteWords.added(added.target) });
  }
</script>

<Dialog open title={remoteWords.title} lead={remoteWords.lead} width={600} {onClose}>
  {#if added === null}
    <form id={formId} class="parts" novalidate onsubmit={(event) => void add(event)}>
      {#each fields as { key, title, help } (key)}
        {@const error = failure.error?.field === key ? failure.error : undefined}
        <Field {title} {help} error={error?.message} fix={error?.fix}>
          {#snippet control({ id, describedBy, invalid })}
            <input
              {id}
              type={key === 'token' ? 'password' : 'text'}
              bind:value={typed[key]}
              readonly={isAdding}
              autocomplete="off"
              spellcheck="false"
              aria-describedby={describedBy}
              aria-invalid={invalid}
            />
          {/snippet}
        </Field>
      {/each}
      {#if failure.error !== null && !fields.some(({ key }) => key === failure.error?.field)}
        <ErrorNotice error={failure.error} />
      {/if}
    </form>
  {:else}
    {@const { state, message, fix, notes = [] } = added.health}
    <div class="parts" role="status">
      <p class="row"><Mark kind="ok" /><b>{remoteWords.added(added.target)}</b></p>
      {#if state === 'ready'}<p class="sub">{message}</p>
      {:else}<Notice
          kind="danger"
          title={remoteWords.notReady}
          text={fix === '' ? message : `${message} \`${fix}\``}
        />{/if}
      {#each notes as note (note.message)}
        <Notice kind="warn" title={note.message} text={note.fix === '' ? note.why : `${note.why} \`${note.fix}\``} />
      {/each}
    </div>
  {/if}
  {#snippet actions()}
    <Button onclick={onClose}>{added === null && !isAdding ? words.common.cancel : words.common.close}</Button>
    {#if added === null}
      <Button kind="primary" type="submit" form={formId} disabled={!isComplete} busy={isAdding}>
        {remoteWords.submit}
      </Button>
    {/if}
  {/snippet}
</Dialog>

<style>
  .parts {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
    padding-top: 4px;
  }
  input {
    width: 100%;
  }
</style>
