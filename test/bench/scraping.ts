/** Reads the nodes' metrics during a benchmark, as a real site's Prometheus does. */

const INTERVAL_MS = 15_000;

async function scrape(admin: string): Promise<void> {
  const signal = AbortSignal.timeout(INTERVAL_MS);
  const response = await fetch(new URL("/metrics", admin), { signal });
  if (!response.ok) throw new Error(`/metrics answers ${response.status}`);
  await response.text();
}

/**
 * Like Prometheus, it spreads the targets over the interval. A failed scrape fails the run.
 * Returns a function that stops scraping.
 */
export function startScraping(admins: readonly string[]): () => void {
  if (admins.length === 0) return () => {};
  let count = 0;
  let isStopped = false;
  const timer = setInterval(() => {
    const admin = admins[count++ % admins.length]!;
    scrape(admin).catch((error: Error) => {
      if (isStopped) return;
      console.warn(`Could not scrape ${admin}: ${error.message}`);
      process.exitCode = 1;
    });
  }, INTERVAL_MS / admins.length).unref();
  return () => {
    isStopped = true;
    clearInterval(timer);
  };
}
