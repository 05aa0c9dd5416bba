/** All guided stories, in the order in which they are best read. */
import { KINDS } from "./partitions.js";
import { CLOCKS, DEATH, DEPLOY } from "./servers.js";
import type { Story } from "./story.js";

export const STORIES: readonly Story[] = [DEPLOY, DEATH, CLOCKS, KINDS];
