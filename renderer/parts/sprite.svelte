<script lang="ts">
  /**
   * The SVG sprite with the shapes of all role glyphs and status marks, included once per page. `glyph.svelte` and
   * `mark.svelte` refer to them by id.
   */
</script>

<svg xmlns="http://www.w3.org/2000/svg" width="0" height="0" class="sprite" aria-hidden="true">
  <!--
    Role glyphs, 16 x 16. A round one has a vote, and a square one has none. A solid one is the leader, and a hollow one
    a follower. The symbol inside shows its current state.
  -->
  <symbol id="g-leader" viewBox="0 0 16 16">
    <path
      fill="currentColor"
      fill-rule="evenodd"
      d="M8 .75a7.25 7.25 0 1 1 0 14.5A7.25 7.25 0 0 1 8 .75zM4.7 11.2h6.6l.7-5.4-2.35 1.75L8 4.4 6.35 7.55 4 5.8z"
    />
  </symbol>
  <symbol id="g-voter" viewBox="0 0 16 16">
    <circle cx="8" cy="8" r="6.25" fill="none" stroke="currentColor" stroke-width="1.5" /><circle
      cx="8"
      cy="8"
      r="2.25"
      fill="currentColor"
    />
  </symbol>
  <symbol id="g-candidate" viewBox="0 0 16 16">
    <circle cx="8" cy="8" r="6.25" fill="none" stroke="currentColor" stroke-width="1.5" /><path
      fill="currentColor"
      d="M8 3.8 11.9 10.9H4.1z"
    />
  </symbol>
  <symbol id="g-joining" viewBox="0 0 16 16">
    <circle
      cx="8"
      cy="8"
      r="6.25"
      fill="none"
      stroke="currentColor"
      stroke-width="1.5"
      stroke-dasharray="29.3 10"
      transform="rotate(-90 8 8)"
    /><path fill="none" stroke="currentColor" stroke-width="1.5" stroke-linecap="round" d="M8 5.2v5.6M5.2 8h5.6" />
  </symbol>
  <symbol id="g-frozen" viewBox="0 0 16 16">
    <circle cx="8" cy="8" r="6.25" fill="none" stroke="currentColor" stroke-width="1.5" /><path
      fill="none"
      stroke="currentColor"
      stroke-width="1.75"
      d="M6.25 5v6M9.75 5v6"
    />
  </symbol>
  <symbol id="g-unknown" viewBox="0 0 16 16">
    <circle
      cx="8"
      cy="8"
      r="6.25"
      fill="none"
      stroke="currentColor"
      stroke-width="1.5"
      stroke-dasharray="2.6 2.31"
    /><path
      fill="none"
      stroke="currentColor"
      stroke-width="1.5"
      stroke-linecap="round"
      d="M6.2 6.5C6.2 5.4 7 4.7 8 4.7s1.85.7 1.85 1.7C9.85 7.6 8 7.7 8 9"
    /><circle cx="8" cy="11.2" r=".95" fill="currentColor" />
  </symbol>
  <symbol id="g-gone" viewBox="0 0 16 16">
    <circle cx="8" cy="8" r="6.25" fill="none" stroke="currentColor" stroke-width="1.5" /><path
      stroke="currentColor"
      stroke-width="1.75"
      d="M3.6 3.6l8.8 8.8"
    />
  </symbol>
  <symbol id="g-stopped" viewBox="0 0 16 16">
    <rect
      x="1.75"
      y="1.75"
      width="12.5"
      height="12.5"
      rx="2.5"
      fill="none"
      stroke="currentColor"
      stroke-width="1.5"
    /><path stroke="currentColor" stroke-width="1.75" d="M2.6 2.6l10.8 10.8" />
  </symbol>
  <symbol id="g-active" viewBox="0 0 16 16">
    <path
      fill="currentColor"
      fill-rule="evenodd"
      d="M4 1h8a3 3 0 0 1 3 3v8a3 3 0 0 1-3 3H4a3 3 0 0 1-3-3V4a3 3 0 0 1 3-3zm.7 10.2h6.6l.7-5.4-2.35 1.75L8 4.4 6.35 7.55 4 5.8z"
    />
  </symbol>
  <symbol id="g-standby" viewBox="0 0 16 16">
    <rect
      x="1.75"
      y="1.75"
      width="12.5"
      height="12.5"
      rx="2.5"
      fill="none"
      stroke="currentColor"
      stroke-width="1.5"
    /><rect x="5.75" y="5.75" width="4.5" height="4.5" rx=".75" fill="currentColor" />
  </symbol>
  <symbol id="g-spare" viewBox="0 0 16 16">
    <rect
      x="1.75"
      y="1.75"
      width="12.5"
      height="12.5"
      rx="2.5"
      fill="none"
      stroke="currentColor"
      stroke-width="1.5"
      stroke-dasharray="3.2 2.35"
    />
  </symbol>
  <symbol id="g-none" viewBox="0 0 16 16">
    <path fill="none" stroke="currentColor" stroke-width="1.75" stroke-linecap="round" d="M4.5 8h7" />
  </symbol>
  <!-- Status marks, 16 x 16, e.g. for the headline. -->
  <symbol id="m-ok" viewBox="0 0 16 16">
    <path
      fill="none"
      stroke="currentColor"
      stroke-width="2"
      stroke-linecap="round"
      stroke-linejoin="round"
      d="M3 8.6l3.3 3.2L13 4.6"
    />
  </symbol>
  <symbol id="m-warn" viewBox="0 0 16 16">
    <path fill="none" stroke="currentColor" stroke-width="1.5" stroke-linejoin="round" d="M8 1.9 14.8 13.9H1.2z" /><path
      stroke="currentColor"
      stroke-width="1.6"
      stroke-linecap="round"
      d="M8 6.4v3.2"
    /><circle cx="8" cy="11.8" r=".95" fill="currentColor" />
  </symbol>
  <symbol id="m-danger" viewBox="0 0 16 16">
    <path
      fill="none"
      stroke="currentColor"
      stroke-width="1.5"
      stroke-linejoin="round"
      d="M5.2 1.3h5.6l3.9 3.9v5.6l-3.9 3.9H5.2l-3.9-3.9V5.2z"
    /><path stroke="currentColor" stroke-width="1.75" stroke-linecap="round" d="M5.6 5.6l4.8 4.8M10.4 5.6l-4.8 4.8" />
  </symbol>
  <symbol id="m-run" viewBox="0 0 16 16">
    <circle cx="8" cy="8" r="6" fill="none" stroke="currentColor" stroke-opacity=".25" stroke-width="2" /><path
      fill="none"
      stroke="currentColor"
      stroke-width="2"
      stroke-linecap="round"
      d="M8 2a6 6 0 0 1 6 6"
    />
  </symbol>
  <symbol id="m-run-still" viewBox="0 0 16 16">
    <circle cx="8" cy="8" r="6" fill="none" stroke="currentColor" stroke-opacity=".25" stroke-width="2" /><path
      fill="none"
      stroke="currentColor"
      stroke-width="2"
      stroke-linecap="round"
      d="M8 2a6 6 0 1 1 -6 6"
    />
  </symbol>
  <symbol id="m-next" viewBox="0 0 16 16">
    <path
      d="M2 8h11M9 4l4 4-4 4"
      fill="none"
      stroke="currentColor"
      stroke-width="1.75"
      stroke-linecap="round"
      stroke-linejoin="round"
    />
  </symbol>
  <symbol id="m-todo" viewBox="0 0 16 16"><circle cx="8" cy="8" r="2" fill="currentColor" /></symbol>
  <symbol id="m-stopped" viewBox="0 0 16 16">
    <rect x="3" y="3" width="10" height="10" rx="1.5" fill="none" stroke="currentColor" stroke-width="1.5" />
  </symbol>
  <!-- Quorate's logo: a Q whose ring consists of three arcs. Two of them are solid, as a quorum. -->
  <symbol id="quorate" viewBox="0 0 24 24">
    <g fill="none" stroke="currentColor" stroke-width="3.5" stroke-linecap="butt">
      <path d="M12.9 3.05A9 9 0 0 1 20.25 15.5" /><path d="M11.1 3.05A9 9 0 0 0 3.75 15.5" /><path
        opacity=".38"
        d="M4.65 17.1a9 9 0 0 0 14.7 0"
      />
    </g><path fill="none" stroke="currentColor" stroke-width="3" d="M13.6 13.6l7.4 7.6" />
  </symbol>
</svg>

<style>
  .sprite {
    position: absolute;
  }
</style>
