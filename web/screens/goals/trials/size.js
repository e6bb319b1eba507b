/** How many people a trial takes. */

/** The normal quantiles of a two-sided test at 5 %, and of 80 % power. */
const [Z_LEVEL, Z_POWER] = [1.959963984540054, 0.8416212335729143];

/**
 * Returns the size of each group that shows a change between two shares in four trials of five (Fleiss, 1981).
 * @param {number} before
 * @param {number} after
 */
export function groupSize(before, after) {
  const variance = (/** @type {number} */ share) => share * (1 - share);
  const withoutEffect = Math.sqrt(2 * variance((before + after) / 2));
  const withEffect = Math.sqrt(variance(before) + variance(after));
  return Math.ceil(((Z_LEVEL * withoutEffect + Z_POWER * withEffect) / (after - before)) ** 2);
}
