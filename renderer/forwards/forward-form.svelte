<script lang="ts">
  import { untrack } from 'svelte';
  import type { ForwardablePort } from '../../shared/model/forward.ts';
  import { InlineFailure } from '../lib/inline-failure.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import ErrorNotice from '../parts/error-notice.svelte';
  import Field from '../parts/field.svelte';
  import ParameterField from '../parts/parameter-field.svelte';
  import { listForwardTargets, parsePort } from './choices.ts';

  /** The form that opens a forward: a port of the lab, its node or role, and the local port. */
  interface Props {
    /** The id of the form element, for a submit button outside it. */
    id: string;
    lab: string;
    initialNode: string | undefined;
    ports: readonly ForwardablePort[];
    isOpening: boolean;
  }
  let { id: formId, lab, initialNode, ports, isOpening = $bindable() }: Props = $props();
  const shell = getShell();
  const forwardWords = words.forward;
  const failure = new InlineFailure();
  const otherPortChoice = 'other';

  let portChoice = $state(untrack(() => String(ports[0]?.port ?? otherPortChoice)));
  let chosenTarget = $state(untrack(() => initialNode));
  let typed = $state({ port: '', localPort: '' });
  let wasSubmitted = $state(false);

  const port = $derived(parsePort(portChoice === otherPortChoice ? typed.port : portChoice));
  const localPort = $derived(typed.localPort.trim() === '' ? undefined : parsePort(typed.localPort));
  const targets = $derived(
    listForwardTargets(
      shell.stores.lab(lab),
      ports.find((one) => one.port === port),
    ),
  );
  // Another port can have other roles, so the chosen one may no longer be offered.
  const target = $derived((targets.find(({ value }) => value === chosenTarget) ?? targets[0])?.value ?? '');
  const localPortFailure = $derived(failure.error?.field === 'localPort' ? failure.error : null);

  async function open(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    wasSubmitted = true;
    if (port === null || localPort === null || isOpening) return;
    isOpening = true;
    const request = { lab, target, port, ...(localPort === undefined ? {} : { localPort }) };
    if (await failure.attempt(shell.client.call('forward.open', request))) typed.localPort = '';
    isOpening = false;
  }
</script>

{#snippet portField(key: keyof typeof typed, title: string, error: string | undefined, placeholder = '')}
  <Field {title} {error} fix={key === 'localPort' ? localPortFailure?.fix : undefined}>
    {#snippet control({ id, describedBy, invalid })}
      <input
        {id}
        bind:value={typed[key]}
        {placeholder}
        inputmode="numeric"
        autocomplete="off"
        aria-describedby={describedBy}
        aria-invalid={invalid}
      />
    {/snippet}
  </Field>
{/snippet}

<form id={formId} novalidate onsubmit={(event) => void open(event)}>
  <ParameterField
    parameter={{
      key: 'port',
      type: 'choice',
      title: forwardWords.port,
      help: '',
      default: otherPortChoice,
      choices: [
        ...ports.map((one) => ({ value: String(one.port), title: forwardWords.portChoice(one.port, one.title) })),
        { value: otherPortChoice, title: forwardWords.otherPort },
      ],
    }}
    value={portChoice}
    onValue={(value) => (portChoice = String(value))}
  />
  {#if portChoice === otherPortChoice}
    {@render portField(
      'port',
      forwardWords.portNumber,
      wasSubmitted && port === null ? forwardWords.invalidPort : undefined,
    )}
  {/if}
  <ParameterField
    parameter={{ key: 'target', type: 'choice', title: forwardWords.target, help: '', default: '', choices: targets }}
    value={target}
    onValue={(value) => (chosenTarget = String(value))}
  />
  {@render portField(
    'localPort',
    forwardWords.localPort,
    localPort === null ? forwardWords.invalidPort : localPortFailure?.message,
    forwardWords.localPortPlaceholder,
  )}
  {#if failure.error !== null && localPortFailure === null}<ErrorNotice error={failure.error} />{/if}
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    padding-top: 4px;
  }
  input {
    width: 96px;
  }
</style>
