<script lang="ts">
  import type { CardJoin } from './join.ts';

  /** The body of a node's card while the node has no servers, and so no roles to show. */
  interface Props {
    body: NonNullable<CardJoin['body']>;
    hasFailed: boolean;
    isFullSize: boolean;
  }
  let { body, hasFailed, isFullSize }: Props = $props();
</script>

<div class:failed={hasFailed} title={[body.title, body.detail].join('\n').trim()}>
  {#if body.title !== ''}<b class="cut">{body.title}</b>{/if}
  {#if isFullSize || body.title === ''}
    <!-- The end of an error says the most, so its start is cut off. -->
    {#if hasFailed}<code class="cut"><bdi>{body.detail}</bdi></code>{:else}<span class="cut t12">
        {body.detail}
      </span>{/if}
  {/if}
</div>

<style>
  div {
    display: grid;
    flex: 1;
    grid-template-columns: minmax(0, 1fr);
    align-content: center;
    min-height: 0;
    padding: 0 12px 4px;
    color: var(--ink-2);
    text-align: center;
  }
  b {
    color: var(--ink);
    font-weight: var(--regular);
  }
  .failed {
    border-radius: 0 0 7px 7px;
    background: var(--danger-soft);
    text-align: left;
  }
  .failed b {
    color: var(--danger);
    font-weight: var(--strong);
  }
  code {
    direction: rtl;
    font-size: 11px;
  }
</style>
