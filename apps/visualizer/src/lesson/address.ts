/** The lesson in a URL: `?lesson=STEP`, and in the exercise `&moves=d12.x23`. */

export interface LessonAddress {
  /** An unknown name opens the first step. */
  readonly step: string;
  readonly moves: string;
}

/** The lesson's steps that replace the stories of earlier releases. */
const FORMER_STORIES = new Map([
  ["cart", "list"],
  ["logout", "logout"],
]);

export const LESSON_TITLE = "Why the copies agree";

export function lessonIn(search: string): LessonAddress | undefined {
  const query = new URLSearchParams(search);
  const step = query.get("lesson") ?? FORMER_STORIES.get(query.get("story") ?? "");
  return step === undefined ? undefined : { step, moves: query.get("moves") ?? "" };
}

export function addressOfLesson({ step, moves }: LessonAddress = { step: "", moves: "" }): string {
  return `?lesson${step && `=${step}`}${moves && `&moves=${moves}`}`;
}
