<script lang="ts">
  import Glyph from '../../../parts/glyph.svelte';
  import Mark from '../../../parts/mark.svelte';
  import { getLab } from '../../lab-state.svelte.ts';
  import { labWords } from '../../words.ts';
  import Lines from '../lines.svelte';
  import { formatRoundedPath } from '../paths.ts';
  import { formatRectStyle } from '../rects.ts';
  import { describeGatewayRole } from './gateway-role.ts';
  import { hostSize, type UplinkPicture } from './uplink.ts';

  /** The uplink below the nodes, with a solid line from each active gateway and a dotted one from each standby. */
  interface Props {
    picture: UplinkPicture;
    hasHost: boolean;
  }
  let { picture, hasHost }: Props = $props();

  const lab = getLab();
  const words = labWords.workloads.uplink;
  const { left, right, y, hostCentre } = $derived(picture);
  const uplink = $derived(lab.view?.workloads?.uplink ?? null);
  const drops = $derived(
    picture.drops.flatMap((drop) => {
      const role = describeGatewayRole(uplink?.gateways ?? [], drop.node);
      return role === null ? [] : [{ ...drop, role }];
    }),
  );
  const cutOffNetworks = $derived(uplink?.gateways.filter(({ node }) => node === null).map((one) => one.network) ?? []);
  const caption = $derived({ left, right: hostCentre.x - hostSize.width / 2, top: y + 6, bottom: y + 26 });
</script>

<Lines>
  <path class="bus" class:planned={uplink === null && lab.view?.concealed !== true} d="M{left} {y}H{right}" />
  {#if hasHost}<path d="M{hostCentre.x} {y}V{hostCentre.y}" />{/if}
  {#each drops as { node, x, parts, role } (node)}
    <path class={role.isActive ? 'active' : 'standby'} d={parts.map((part) => formatRoundedPath(part)).join('')} />
    <circle class:active={role.isActive} cx={x} cy={y} r="4" />
  {/each}
</Lines>
<div role="group" aria-label={words.title}>
  {#each drops as { node, label, role } (node)}
    {@const width = label.right - label.left}
    {@const isRoomy = width >= 150 && label.bottom - label.top >= 46}
    {@const hasRoomForShort = width >= (role.isActive ? 150 : 80)}
    <div class="place" style={formatRectStyle(label)}>
      <span
        class="role t12"
        class:active={role.isActive}
        class:roomy={isRoomy}
        data-gateway={node}
        role="img"
        aria-label={role.label}
        title={role.label}
      >
        {#if role.isActive && width >= 80}<Glyph kind="active" size={isRoomy ? 18 : 14} />{/if}
        <span class="lines">
          <b class="cut">{isRoomy ? role.title.long : hasRoomForShort ? role.title.short : role.title.tiny}</b>
          {#if isRoomy}<span class="cut">{role.detail}</span>{/if}
        </span>
      </span>
    </div>
  {/each}
  <p class="caption t12" style={formatRectStyle(caption)}>
    <b class="cut">{uplink?.name ?? words.title}</b>
    {#if uplink !== null}<code class="dim">{uplink.subnet}</code>{/if}
    {#if cutOffNetworks.length > 0}
      {@const text = words.noGateway(cutOffNetworks)}
      <Mark kind="danger" size={14} /><b class="fault cut" title={text}>{text}</b>
    {/if}
  </p>
</div>

<style>
  .bus {
    stroke-width: 3;
    stroke-linecap: round;
  }
  .planned {
    stroke: var(--line-2);
    stroke-dasharray: 6 8;
  }
  path.standby {
    stroke-dasharray: 0.1 5;
    stroke-width: 2;
    stroke-linecap: round;
  }
  path.active,
  circle.active {
    stroke: var(--accent);
    stroke-width: 2;
  }
  circle {
    fill: var(--surface);
  }
  .place,
  .caption {
    position: absolute;
    display: flex;
    align-items: center;
    white-space: nowrap;
  }
  .place {
    justify-content: center;
  }
  .role {
    display: flex;
    align-items: center;
    gap: 4px;
    min-width: 0;
    padding: 0 4px;
    background: var(--sunken);
    color: var(--ink-3);
    text-align: center;
    pointer-events: auto;
  }
  .lines {
    display: grid;
  }
  .role.active {
    padding: 1px 8px;
    border: 1px solid var(--accent);
    border-radius: 20px;
    background: var(--surface);
    text-align: left;
  }
  .role.active.roomy {
    gap: 8px;
    padding: 2px 14px 2px 10px;
  }
  .active b,
  .active > :global(svg) {
    flex: none;
    color: var(--accent);
  }
  .caption {
    gap: 8px;
  }
  .fault {
    color: var(--danger);
  }
</style>
