/** The scenes merge a cart as a Node app's list. This note says what Tomcat does instead. */
import { addressOfLesson } from "../../lesson/address.js";
import { manualPage } from "../../manual.js";

export function CartNote({ isMerged }: { readonly isMerged: boolean }): preact.JSX.Element {
  return (
    <p class="note cart-note">
      This cart is a Node app's list, so additions from both sides merge. With a cart object on
      Tomcat, one side's additions are lost, unless you{" "}
      <a
        href={manualPage("tomcat-application", "a-collection-that-merges")}
        target="_blank"
        rel="noreferrer"
      >
        store each item in its own attribute
      </a>
      .{" "}
      {isMerged && (
        <a href={addressOfLesson({ step: "list", moves: "" })}>Why are the items in this order?</a>
      )}
    </p>
  );
}
