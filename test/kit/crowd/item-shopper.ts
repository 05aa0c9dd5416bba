/** A user of the application `carts`, whose items have names. */
import { type Answer, Browser } from "session-mesh/testing";

export class ItemShopper {
  readonly browser = new Browser();
  /** The additions that were answered with 200. */
  readonly added: string[] = [];
  readonly #nextUrl: () => string;
  #count = 0;

  /** `nextUrl` gives the application's URL for each request. */
  constructor(nextUrl: () => string) {
    this.#nextUrl = nextUrl;
  }

  /** Throws unless the page answers 200. */
  async ask(page: string): Promise<Answer> {
    const answer = await this.browser.post(`${this.#nextUrl()}/${page}`);
    if (answer.status !== 200) throw new Error(`${page} answers ${answer.status}`);
    return answer;
  }

  async add(work = ""): Promise<Answer> {
    const item = String(++this.#count);
    const answer = await this.ask(`add?item=${item}&${work}`);
    this.added.push(item);
    return answer;
  }

  /** The additions that the user's next page lacks. */
  async lost(): Promise<string[]> {
    const shown = (await this.ask("show")).text.split(" ");
    return this.added.filter((item) => !shown.includes(item));
  }
}

/** Whether these requests were answered by more than one Tomcat. */
export async function areSplit(...requests: Promise<Answer>[]): Promise<boolean> {
  return (
    new Set((await Promise.all(requests)).map(({ headers }) => headers.get("tomcat"))).size > 1
  );
}
