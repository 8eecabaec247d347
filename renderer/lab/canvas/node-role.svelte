<script lang="ts">
  import Glyph from '../../parts/glyph.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { getCanvas } from './canvas-state.svelte.ts';
  import { getReplicaFill, getRoleGlyph, type CardRole } from './role.ts';
  import NodeField from './node-field.svelte';

  /** The field on a node's card with its role in one database. A click selects that replica. */
  interface Props {
    /** The name of the node. */
    node: string;
    role: CardRole;
    /** Whether there is room to show the role as text beside its glyph. */
    showsRoleName: boolean;
  }
  let { node, role, showsRoleName }: Props = $props();

  const lab = getLab();
  const canvas = getCanvas();
  const databaseId = $derived(role.databaseId);
  const isWide = $derived(canvas.nodeForm === 'card' && lab.view?.databases.length === 1);
  const roleText = $derived(
    isWide && role.kind === 'spare' ? labWords.replication.withoutCopy(role.roleName) : role.roleName,
  );

  function onclick(event: MouseEvent): void {
    event.stopPropagation();
    canvas.focusedNode = node;
    lab.selectDatabase(databaseId, node);
  }
</script>

<NodeField
  as="button"
  of="role"
  tone={role.tone}
  name={role.databaseShortTitle}
  word={showsRoleName ? roleText : undefined}
  fill={lab.drawnDatabase?.id === databaseId ? getReplicaFill(role) : null}
  isSelected={lab.selectedDatabaseId === databaseId && lab.selectedNodes.includes(node)}
  tabindex={-1}
  title={role.tooltip}
  aria-label={role.accessibleName.replace(role.roleName, roleText)}
  {onclick}
>
  {#snippet icon()}<Glyph kind={getRoleGlyph(role)} size={22} disagreesAboutLeader={role.tone === 'warn'} />{/snippet}
</NodeField>
