/** The lesson's steps, in order. A step runs its replicas when it is shown. */
import { everyOrder, exercise, lostMessage } from "./exercise.js";
import * as merges from "./merges.js";
import { type Partition, playPartition } from "./partition.js";
import type { Exchange, Slide, Summary } from "./slide.js";

export interface LessonStep {
  /** Its name in a URL. */
  readonly id: string;
  readonly chapter: string;
  readonly title: string;
  readonly slide: (moves: string) => Slide;
}

let played: Partition | undefined;
const partition = (): Partition => (played ??= playPartition());

const ANSWERS: Summary["answers"] = [
  {
    question: "Why does the order not matter?",
    answer:
      "Each rule keeps a maximum or keeps both, and gives the same result in any order and with any repeats.",
    step: "order",
  },
  {
    question: "How is a lost message repaired?",
    answer:
      "After a reconnection, the writer sends it again. Regular comparisons of checksums find whatever is still missing.",
    step: "repair",
  },
  {
    question: "Which write wins a conflict?",
    answer:
      "For one field, the write with the higher clock. Counters add up, lists keep all additions, and a logout beats everything.",
    step: "conflict",
  },
];

const SUMMARY: Slide = {
  says: "Once the network works, every change reaches every node, and nodes with the same entries show the same session. That is why the copies agree, without a leader or a lock.",
  figure: {
    kind: "summary",
    answers: ANSWERS,
  },
  links: [{ text: "Convergence: the full argument, and its exceptions", page: "convergence" }],
};

function opening(): Slide {
  const { says, figure } = partition().slides.copies;
  const questions = ANSWERS.map(({ question }) => question);
  return { says, figure: { ...(figure as Exchange), questions } };
}

function chapter(name: string, ...steps: [string, string, LessonStep["slide"]][]): LessonStep[] {
  return steps.map(([id, title, slide]) => ({ id, chapter: name, title, slide }));
}

export const STEPS: readonly LessonStep[] = [
  ...chapter(
    "A write",
    ["copies", "Why do the copies agree?", opening],
    ["entry", "A write becomes an entry", () => partition().slides.entry],
    ["push", "Only the entry travels", () => partition().slides.push],
  ),
  ...chapter(
    "The network fails",
    ["gossip", "The nodes notice the silence", () => partition().slides.gossip],
    ["apart", "Both sides keep writing", () => partition().slides.apart],
  ),
  ...chapter(
    "It returns",
    ["compare", "The nodes compare", () => partition().slides.compare],
    ["catch-up", "They send what is missing", () => partition().slides["catch-up"]],
  ),
  ...chapter(
    "The rules",
    ["fields", "Different fields: both stay", () => merges.differentFields(partition())],
    ["conflict", "The same field: the higher clock wins", () => merges.sameField(partition())],
    ["clocks", "A wrong clock still gives one winner", merges.wrongClock],
    ["counter", "A counter adds up", merges.counter],
    ["list", "A list keeps both items", merges.list],
    ["logout", "A logout beats a later write", merges.logout],
  ),
  ...chapter(
    "Break it",
    ["break", "Try to break it", exercise],
    ["order", "Why the order does not matter", everyOrder],
    ["repair", "How a lost message is repaired", lostMessage],
  ),
  ...chapter(
    "The limits",
    ["tomcat", "A Java object is one value", merges.attribute],
    ["code", "A one-time code works on each side", merges.oneTimeCode],
    ["summary", "Why the copies agree", () => SUMMARY],
  ),
];
