<script lang="ts">
  import KeyRound from '@lucide/svelte/icons/key-round';
  import { formatRoughDuration } from '../../lib/format.ts';
  import Icon from '../../parts/icon.svelte';
  import { formingWords as words } from '../forming/words.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { getCanvas } from './canvas-state.svelte.ts';
  import Lines from './lines.svelte';

  // Draws each unused join token as a dotted arrow from the member that has issued it.
  const lab = getLab();
  const canvas = getCanvas();

  const arrows = $derived(
    (lab.view?.forming?.nodes ?? []).flatMap(({ node, token }) => {
      const [from, to] = [canvas.positions.get(token?.from ?? ''), canvas.positions.get(node)];
      if (token === undefined || from === undefined || to === undefined) return [];
      const { shape, nodeSize, channel } = canvas.layout;
      const channelY = (channel.top + channel.bottom) / 2;
      const isLevel = shape === 'direct' && from.y === to.y;
      // In a triangle, the arrow leaves the upper card at its side. In rows, it runs through the channel.
      const turnY = shape === 'direct' ? from.y : channelY;
      const down = Math.sign(to.y - turnY);
      const right = Math.sign(to.x - from.x);
      const tip = isLevel
        ? { x: to.x - (right * nodeSize.width) / 2, y: to.y }
        : { x: to.x, y: to.y - (down * nodeSize.height) / 2 };
      const head = isLevel ? `l${-8 * right} -5v10z` : `l-5 ${-8 * down}h10z`;
      const label = isLevel
        ? { x: (from.x + to.x) / 2, y: to.y }
        : { x: to.x, y: shape === 'direct' ? (turnY + tip.y) / 2 + down * 16 : turnY };
      const path = `M${from.x} ${from.y}V${turnY}H${tip.x}V${tip.y}`;
      return [{ node, expiresAt: token.expiresAt, path, head: `M${tip.x} ${tip.y}${head}`, label }];
    }),
  );
</script>

<Lines>
  {#each arrows as { node, path, head } (node)}<path class="dots" d={path} /><path class="head" d={head} />{/each}
</Lines>
{#if canvas.nodeForm === 'card' || canvas.nodeForm === 'small'}
  {#each arrows as { node, expiresAt, label } (node)}
    <div class="token t12" style="left:{label.x}px;top:{label.y}px">
      <Icon icon={KeyRound} size={14} />
      <p>
        <b>{words.token(node)}</b>
        <span>
          {words.tokenLife(expiresAt === null ? null : formatRoughDuration(Math.max(0, expiresAt - lab.shownTime)))}
        </span>
      </p>
    </div>
  {/each}
{/if}

<style>
  .dots {
    stroke: var(--accent);
    stroke-width: 2;
    stroke-dasharray: 0 6;
    stroke-linecap: round;
  }
  .head {
    fill: var(--accent);
    stroke: none;
  }
  .token {
    position: absolute;
    display: flex;
    gap: 8px;
    align-items: center;
    padding: 4px 14px;
    border: 1px solid var(--accent);
    border-radius: 22px;
    background: var(--surface);
    color: var(--accent);
    white-space: nowrap;
    transform: translate(-50%, -50%);
  }
  span {
    display: block;
    color: var(--ink-2);
  }
</style>
