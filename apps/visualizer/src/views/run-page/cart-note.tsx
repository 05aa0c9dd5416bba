/** The scenes merge a cart as a Node app's list. This note says what Tomcat does instead. */
import type { Launcher } from "../../launcher.js";
import { addressOfLesson } from "../../lesson/address.js";
import { manualPage } from "../../manual.js";
import { openLesson } from "./ideas.js";

export function CartNote(properties: {
  readonly isMerged: boolean;
  readonly launcher: Launcher;
}): preact.JSX.Element {
  const { isMerged, launcher } = properties;
  return (
    <p class="note cart-note">
      This cart is a Node app's list, so additions from both sides merge. With a cart object on
      Tomcat, one side's additions are lost, unless you{" "}
      <a
        href={manualPage("tomcat-application", "a-collection-that-merges")}
        target="_blank"
        rel="noreferrer"
      >
        use a collection that merges
      </a>
      .{" "}
      {isMerged && (
        <a
          href={addressOfLesson({ step: "list", moves: "" })}
          onClick={(event) => {
            if (event.ctrlKey || event.metaKey) return;
            event.preventDefault();
            openLesson(launcher, "list");
          }}
        >
          Why are the items in this order?
        </a>
      )}
    </p>
  );
}
