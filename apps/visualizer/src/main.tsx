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
window.addEventListener("popstate", openAddress);
openAddress();

function openAddress(): void {
  launcher.close();
  const query = new URLSearchParams(window.location.search);
  const story = STORIES.find(({ id }) => id === query.get("story"));
  const idea = (Object.keys(IDEAS) as Idea[]).find((each) => each === query.get("idea"));
  const { plan, atMs, build } = planIn(window.location);
  const suiteRun = suiteRunIn(window.location.search);
  const room = roomIn(window.location);
  const cluster = liveAddress(window.location);
  const isMade = plan.suite !== undefined || plan.actions.length > 0;
  const session = query.get("session") ?? undefined;
  if (query.has("details")) showDetails(true);
  if (room) {
    // The page's address is the invitation to the room.
    window.history.replaceState(null, "", addressOfRoom(room));
    void launcher.enter(room);
  } else if (cluster) launcher.watch(cluster);
  else if (isMade)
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
    void launcher.rerun(suiteRun, session);
  } else if (story) launcher.openStory(story);
  else launcher.visit(plan, idea ?? "crash", atMs);
}
