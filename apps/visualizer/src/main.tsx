/** The page's entry point: opens the source that the URL names. */
import { render } from "preact";
import { App } from "./app.js";
import { type Idea, IDEAS } from "./first-visit.js";
import { lessonIn } from "./lesson/address.js";
import { addressOfRoom, roomIn } from "./room/room-address.js";
import { planIn } from "./simulation/run-address.js";
import { liveAddress } from "./sources/live-address.js";
import { suiteRunIn } from "./sources/suite-address.js";
import { STORIES } from "./stories/stories.js";
import "./style/theme.css";
import "./style/page.css";
import "./style/headline.css";
import "./style/mesh.css";
import "./style/session.css";
import "./style/timeline.css";
import "./style/violation.css";
import { Launcher } from "./launcher.js";
import { followTheme } from "./theme.js";
import { showDetails } from "./views/top-bar.js";

const root = document.getElementById("app") as HTMLElement;
let count = 0;

const launcher = new Launcher((player) => {
  count += 1;
  render(<App run={count} player={player} launcher={launcher} />, root);
});

followTheme(() => launcher.repaint());

// Browsers also send this event when the visitor edits the fragment.
window.addEventListener("popstate", () => {
  const { search, hash } = window.location;
  // The lesson follows its own steps, so that it keeps the focus.
  if (!(launcher.isInLesson && lessonIn(search) && hash === "")) openAddress();
});
openAddress();

function openAddress(): void {
  launcher.close();
  open().catch((error: Error) => launcher.fallBack("This address cannot be opened", error.message));
}

async function open(): Promise<void> {
  const query = new URLSearchParams(window.location.search);
  if (query.has("details")) showDetails(true);
  const room = roomIn(window.location);
  if (room) {
    // The page's address is the invitation to the room.
    window.history.replaceState(null, "", addressOfRoom(room));
    return launcher.enter(room);
  }
  const cluster = liveAddress(window.location);
  if (cluster) return launcher.watch(cluster);
  const story = STORIES.find(({ id }) => id === query.get("story"));
  const idea = (Object.keys(IDEAS) as Idea[]).find((each) => each === query.get("idea"));
  if (query.has("story") && !story) throw new Error("it names a story that does not exist");
  if (query.has("idea") && !idea) throw new Error("it names a scene that does not exist");
  const { plan, atMs, build } = planIn(window.location);
  const suiteRun = suiteRunIn(window.location.search);
  const session = query.get("session") ?? undefined;
  if (plan.suite !== undefined || plan.actions.length > 0)
    launcher.simulate(plan, atMs, {
      madeWith: build,
      session,
      ...(story && { story }),
      ...(idea && { idea }),
    });
  else if (lessonIn(window.location.search)) launcher.openLesson();
  else if (suiteRun) {
    render(
      <p class="wait">Seed {suiteRun.seed} is being replayed. This takes a few seconds.</p>,
      root,
    );
    await launcher.rerun(suiteRun, session);
  } else if (story) launcher.openStory(story);
  else launcher.visit(plan, idea ?? "crash", atMs);
}
