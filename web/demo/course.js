/** The course that visitors complete. It fulfils no obligation, and the demo's own data never uses it. */
export const COURSE = /** @type {const} */ ({
  id: "00000000-0000-4000-8000-000000001082",
  kind: "study_circle",
  always_open: true,
});
