<script lang="ts">
  import Glyph from '../../parts/glyph.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { getCanvas } from './canvas-state.svelte.ts';
  import { getRoleGlyph, type CardRole } from './role.ts';
  import NodeField from './node-field.svelte';

  /** The field on a node's card with its role in one database. A click selects that replica. */
  interface Props {
    /** The name of the node. */
    node: string;
    role: CardRole;
    /** Whether there is room for the role's name. */
    worded: boolean;
  }
  let { node, role, worded }: Props = $props();

  const lab = getLab();
  const canvas = getCanvas();

  function onclick(event: MouseEvent): void {
    event.stopPropagation();
    canvas.focused = node;
    lab.selectDatabase(role.id, node);
  }
</script>

<NodeField
  as="button"
  of="role"
  tone={role.tone}
  name={role.short}
  word={worded ? role.word : undefined}
  linked={lab.database === role.id}
  chosen={lab.nodes.includes(node)}
  tabindex={-1}
  title={role.label}
  aria-label={role.accessibleName}
  {onclick}
>
  {#snippet icon()}<Glyph kind={getRoleGlyph(role)} size={22} disagrees={role.tone === 'warn'} />{/snippet}
</NodeField>
