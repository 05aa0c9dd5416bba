/** Generates readable names for tabs. */

const ANIMALS = [
  ...["bison", "camel", "crane", "finch", "gecko", "hare", "heron", "hippo", "koala", "lemur"],
  ...["llama", "lynx", "moose", "mouse", "otter", "panda", "raven", "robin", "sloth", "squid"],
  ...["stork", "swan", "tapir", "toad", "viper", "whale", "wren", "zebra"],
];

/** A random suffix keeps the names in a room unique. */
const SUFFIX_LENGTH = 4;

/** The storage key for the animal name of this browser's latest tab. */
const LAST_ANIMAL = "session-mesh room animal";

/** A unique name. Tabs that are opened one after another get different animals. */
export function nameTab(): string {
  const [random = 0, suffix = 0] = crypto.getRandomValues(new Uint32Array(2));
  const last = Number.parseInt(localStorage.getItem(LAST_ANIMAL) ?? String(random), 10);
  const animal = (last + 1) % ANIMALS.length;
  localStorage.setItem(LAST_ANIMAL, String(animal));
  const text = suffix.toString(36).padStart(SUFFIX_LENGTH, "0").slice(-SUFFIX_LENGTH);
  return `${ANIMALS[animal]}-${text}`;
}
