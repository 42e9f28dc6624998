// The tags with which the library says what a member does, such as job.Invoices=on. The page shows them as words.

const kinds = [
  { title: "Services", pattern: /^service\.(.+)$/s, isFlag: false },
  { title: "Jobs", pattern: /^job\.(.+)$/s, isFlag: true },
  { title: "Caches", pattern: /^(?:fusion-|memory-|output-)?cache\.(.+)$/s, isFlag: true },
];

/**
 * The name in a tag of that kind. A tag such as job.type=batch is the application's own, and has none.
 * @param {(typeof kinds)[number]} kind
 * @param {string} key
 * @param {string} value
 */
const nameIn = (kind, key, value) => (kind.isFlag && value !== "on" ? undefined : kind.pattern.exec(key)?.[1]);

/**
 * Whether a tag names a service, a job or a cache.
 * @param {string} key
 * @param {string} value
 */
export const isFeature = (key, value) => kinds.some((kind) => nameIn(kind, key, value) !== undefined);

/**
 * The sorted names of a member's services, jobs and caches, for each kind of which it has any.
 * @param {Record<string, string>} tags
 */
export const featuresOf = (tags) =>
  kinds
    .map((kind) => {
      const names = Object.entries(tags).flatMap(([key, value]) => nameIn(kind, key, value) ?? []);
      return { title: kind.title, names: [...new Set(names)].sort() };
    })
    .filter(({ names }) => names.length > 0);
