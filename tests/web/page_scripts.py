"""Scripts that imitate an old or a sleeping browser, or read what a browser has stored."""

SAFARI_15 = """
delete AbortSignal.timeout;
delete AbortSignal.any;
delete Object.groupBy;
delete HTMLFormElement.prototype.requestSubmit;
for (const name of ["toSorted", "toReversed", "toSpliced", "with"]) delete Array.prototype[name];
"""

SLEEP = """() => {
  const now = Date.now;
  Date.now = () => now() + 10 * 60_000;
  document.dispatchEvent(new Event("visibilitychange"));
}"""
"""The tab wakes up after ten minutes."""

STORED = """async () => [document.cookie, ...Object.values({...localStorage, ...sessionStorage}),
    ...(await indexedDB.databases()).map((database) => database.name),
    ...(await caches.keys())].join("")"""
