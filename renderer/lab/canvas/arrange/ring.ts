import { addedHeights, listAllowedForms, minWidthByForm, sizeByForm, type BoxSize } from '../form.ts';
import type { CanvasLayout } from '../layout.ts';
import { getCentredRect, isClearOf, type WorldPoint } from '../rects.ts';
import type { PartitionPicture } from '../sides/partition-picture.ts';
import { sideMargin } from './columns.ts';
import { uplinkHeights } from '../workloads/uplink.ts';

type RingPicture = Extract<PartitionPicture, { kind: 'ring' }>;

const titleHeight = 56;

/** Lays out a ring partition, in the most detailed form that fits. Returns null if none does. */
export function arrangeInRing(ring: RingPicture, screen: BoxSize, hasUplink = false): CanvasLayout | null {
  const bottom = screen.height - (hasUplink ? uplinkHeights.min : 0);
  for (const form of listAllowedForms(ring.members.length + ring.bridgeNodes.length))
    for (const width of [sizeByForm[form].width, minWidthByForm[form]]) {
      const addedHeight = hasUplink && (form === 'card' || form === 'small') ? addedHeights[form] : 0;
      const nodeSize = { width, height: sizeByForm[form].height + addedHeight };
      const positions = placeOnEllipse(ring, nodeSize, form === 'cell' ? 0 : 16, { ...screen, height: bottom });
      if (positions === null) continue;
      return {
        shape: 'ring',
        baseForm: form,
        nodeSize,
        addedHeight,
        positions,
        rowCentresY: [],
        channel: { top: titleHeight, bottom },
        blocks: [],
        sides: [],
        portHeight: 0,
        lowerLayer: null,
        uplinkArea: hasUplink
          ? { left: sideMargin, right: screen.width - sideMargin, top: bottom, bottom: screen.height }
          : null,
        bounds: { left: 0, top: 0, right: screen.width, bottom: screen.height },
      };
    }
  return null;
}

/**
 * Places the members on an ellipse below the title, with the bridge nodes in its centre.
 * @param gap the least distance between neighbours, which keeps their link visible
 */
function placeOnEllipse({ members, bridgeNodes }: RingPicture, box: BoxSize, gap: number, screen: BoxSize) {
  const radiusY = (screen.height - titleHeight - box.height) / 2 - 24;
  const radiusX = Math.min((screen.width - box.width) / 2 - 2 * sideMargin, radiusY + box.width * 1.1);
  const centre = { x: screen.width / 2, y: (screen.height + titleHeight) / 2 };
  const positions = new Map<string, WorldPoint>();
  members.forEach((name, index) => {
    const angle = (2 * Math.PI * index) / members.length;
    positions.set(name, {
      x: Math.round(centre.x + radiusX * Math.sin(angle)),
      y: Math.round(centre.y - radiusY * Math.cos(angle)),
    });
  });
  bridgeNodes.forEach((name, index) =>
    positions.set(name, { x: centre.x, y: centre.y + (index - (bridgeNodes.length - 1) / 2) * (box.height + gap) }),
  );
  const rects = [...positions.values()].map((position) =>
    getCentredRect(position, { width: box.width + gap, height: box.height + gap }),
  );
  return radiusY > 0 && rects.every((rect, index) => isClearOf(rect, rects.slice(0, index))) ? positions : null;
}
