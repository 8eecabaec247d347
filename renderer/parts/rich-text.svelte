<script lang="ts">
  import { parseRemedyCommand } from '../../shared/verdict/remedy.ts';
  import { splitCodeSpans } from '../lib/code-spans.ts';
  import RemedyLink from '../lib/remedy-link.svelte';
  import { adaptForUser } from '../lib/user-shell.svelte.ts';
  import Unbroken from './unbroken.svelte';

  /** Renders a sentence with inline code, and optionally turns suggested commands into buttons. */
  interface Props {
    /** A sentence. Text in backticks is shown as code. */
    text: string;
    /**
     * Whether the text is Quorate's own advice, in which case the `quorate` commands in it become buttons, or are
     * adapted to the user's shell. Never set it for text that quotes a file or a command's output.
     */
    isAdvice?: boolean;
    /** The commands that already have a button nearby. They are shown by name, without a second button. */
    commandsWithButton?: readonly string[];
  }
  let { text, isAdvice = false, commandsWithButton = [] }: Props = $props();
</script>

{#each splitCodeSpans(text) as piece, index (index)}{@const remedyCommand =
    isAdvice && piece.isCode ? parseRemedyCommand(piece.text) : null}{#if remedyCommand !== null}<RemedyLink
      {...remedyCommand}
      isName={commandsWithButton.includes(piece.text)}
    />{:else if piece.isCode}{@const { command, note } = isAdvice
      ? adaptForUser(piece.text)
      : { command: piece.text, note: undefined }}<code><Unbroken text={command} /></code>{note === undefined
      ? ''
      : ` (${note})`}{:else}<Unbroken text={piece.text} />{/if}{/each}

<style>
  code {
    overflow-wrap: anywhere;
  }
</style>
