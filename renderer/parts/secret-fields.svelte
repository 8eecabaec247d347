<script lang="ts">
  import { formatSecretMarker, type SecretValues } from '../../shared/model/secret-markers.ts';
  import { words } from '../lib/words.ts';
  import Field from './field.svelte';

  /** A field for the value of each marker in a lab file. */
  interface Props {
    names: readonly string[];
    values: SecretValues;
    /** Whether a secret has several lines, which a password field would join. */
    isMultiline?: (name: string) => boolean;
  }
  let { names, values = $bindable(), isMultiline = () => false }: Props = $props();
</script>

{#each names as name (name)}
  <Field title={name} help={words.options.secretHelp(formatSecretMarker(name))}>
    {#snippet control({ id, describedBy })}
      {@const shared = {
        id,
        'aria-describedby': describedBy,
        required: true,
        autocomplete: 'off' as const,
        spellcheck: false,
        value: Object.hasOwn(values, name) ? values[name] : '',
        oninput: ({ currentTarget }: { currentTarget: { value: string } }) =>
          (values = { ...values, [name]: currentTarget.value }),
      }}
      {#if isMultiline(name)}<textarea {...shared} rows="3"></textarea>{:else}<input type="password" {...shared} />{/if}
    {/snippet}
  </Field>
{/each}

<style>
  input,
  textarea {
    width: 100%;
  }
  textarea {
    padding: 4px 8px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--surface);
    color: var(--ink);
    -webkit-text-security: disc;
  }
</style>
