/** The lesson in a URL: `?lesson=STEP`, and in the exercise `&moves=d12.x23`. */

export interface LessonAddress {
  /** An unknown name opens the first step. */
  readonly step: string;
  readonly moves: string;
}

export const LESSON_TITLE = "Why the copies agree";

export function lessonIn(search: string): LessonAddress | undefined {
  const query = new URLSearchParams(search);
  const step = query.get("lesson");
  return step === null ? undefined : { step, moves: query.get("moves") ?? "" };
}

export function addressOfLesson({ step, moves }: LessonAddress = { step: "", moves: "" }): string {
  return `?lesson${step && `=${step}`}${moves && `&moves=${moves}`}`;
}
