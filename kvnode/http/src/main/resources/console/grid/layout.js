// Where the grid's rows and columns lie, in pixels.

/**
 * @typedef {import('../app/types.js').Shard} Shard
 * @typedef {{ shard: Shard, x: number, width: number }} Column
 * @typedef {{ keyspace: string, x: number, width: number, columns: Column[] }} Group
 */

export const HEAD_HEIGHT = 30;
export const ROW_HEIGHT = 44;
/** A narrower column is a stripe, without shapes and number. */
export const COLUMN_MIN = 30;

const COLUMN_MAX = 320;
const STRIPE_MIN = 1;
const GROUP_MIN = 52;
const GROUP_GAP = 12;
/** Up to so many shards, the grid scrolls and doesn't shrink. */
const UNSHRUNK_MAX = 32;

/**
 * Shards that keep their width among stripes, the worst first.
 * @type {((shard: Shard) => boolean)[]}
 */
const NOTABLE = [
  (shard) => shard.health === "unavailable",
  (shard) => shard.replicas.some((replica) => replica.state === "suspect"),
  (shard) => shard.operation !== undefined,
  (shard) => shard.health === "at-risk",
];

/** The shards that own keys. The node's sentence on health counts only these. */
export function serving(/** @type {Shard[]} */ shards) {
  return shards.filter(({ phase }) => !["planned", "founding", "absorbed"].includes(phase));
}

/** Nodes by zone, and then by ordinal. */
export function rowsOf(/** @type {import('../app/types.js').ClusterNode[]} */ nodes) {
  return nodes.toSorted((a, b) => a.zone.localeCompare(b.zone) || a.ordinal - b.ordinal);
}

/**
 * @param {Shard[]} shards by keyspace, and then by hash
 * @param {number} available the width to fill; the groups may need more
 * @param {string} [selected]
 * @returns {Group[]}
 */
export function groupsOf(shards, available, selected) {
  /** @type {Map<string, Shard[]>} */
  const byKeyspace = new Map(shards.map((shard) => [shard.keyspace, []]));
  shards.forEach((shard) => byKeyspace.get(shard.keyspace)?.push(shard));
  const sizes = [...byKeyspace.values()].map((members) => members.length);
  const space = available - GROUP_GAP * (sizes.length - 1);
  const mayShrink = sizes.length > 1 && shards.length > UNSHRUNK_MAX;
  const wide = mayShrink ? notable(shards, space, selected) : new Set(shards);

  const widthOf = (/** @type {Shard} */ shard, /** @type {number} */ usual) =>
    Math.max(
      usual,
      wide.has(shard) ? COLUMN_MIN : STRIPE_MIN,
      GROUP_MIN / (byKeyspace.get(shard.keyspace)?.length ?? 1),
    );
  const usual = largest(
    (width) => shards.reduce((sum, shard) => sum + widthOf(shard, width), 0) <= space,
  );

  let x = 0;
  return [...byKeyspace].map(([keyspace, members]) => {
    const start = x;
    const columns = members.map((shard) => {
      const column = { shard, x, width: widthOf(shard, usual) };
      x += column.width;
      return column;
    });
    const width = x - start;
    x += GROUP_GAP;
    return { keyspace, x: start, width, columns };
  });
}

/** A kind of trouble that half of the width can't hold stays in stripes, which its colour marks. */
function notable(
  /** @type {Shard[]} */ shards,
  /** @type {number} */ space,
  /** @type {string=} */ selected,
) {
  let wide = new Set(shards.filter((shard) => shard.id === selected));
  for (const isNotable of NOTABLE) {
    const more = new Set([...wide, ...shards.filter(isNotable)]);
    if (more.size * COLUMN_MIN <= space / 2) wide = more;
  }
  return wide;
}

/** The largest width that fits, by bisection. */
function largest(/** @type {(width: number) => boolean} */ fits) {
  let width = 0;
  for (let step = COLUMN_MAX / 2; step > 0.001; step /= 2) {
    if (fits(width + step)) width += step;
  }
  return width;
}
