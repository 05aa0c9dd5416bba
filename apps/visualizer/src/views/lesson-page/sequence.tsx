/** A sequence diagram: a line for each node, and the messages between them from top to bottom. */
import type { Arrow, Row } from "../../lesson/slide.js";
import { NODES } from "../../lesson/trio.js";
import { Chip } from "./entries.js";

export function Sequence(properties: {
  readonly rows: readonly Row[];
  readonly isCut?: boolean | undefined;
  /** Stands between the nodes and the messages. */
  readonly children?: preact.ComponentChildren;
}): preact.JSX.Element {
  const { rows, isCut = false, children } = properties;
  return (
    <div class="sequence" data-cut={isCut}>
      <div class="thirds heads" aria-hidden="true">
        {NODES.map((node) => (
          <span key={node} data-writer={node}>
            {node}
          </span>
        ))}
      </div>
      {isCut && <p class="cut-label">network cut</p>}
      {children}
      <ol aria-label="Messages">
        {rows.map((row, at) => (
          <li key={at} style={{ "--row": at }}>
            {"notes" in row ? <NoteRow notes={row.notes} /> : <Message arrow={row} />}
          </li>
        ))}
      </ol>
    </div>
  );
}

function NoteRow({ notes }: { readonly notes: Readonly<Record<string, string>> }) {
  return (
    <div class="thirds opinions">
      {NODES.map((node) => (
        <div key={node}>
          {notes[node] && (
            <p>
              <span class="hidden">{node}: </span>
              {notes[node]}
            </p>
          )}
        </div>
      ))}
    </div>
  );
}

function Message({ arrow }: { readonly arrow: Arrow }) {
  const { from, to, text, entries = [], isLost = false } = arrow;
  const [start = 0, end = 0] = [from, to].map((name) => NODES.findIndex((node) => node === name));
  return (
    <div
      class="message"
      data-leftwards={end < start}
      data-lost={isLost}
      style={{ "--first": Math.min(start, end), "--span": Math.abs(end - start) }}
    >
      <p>
        <span class="hidden">
          {from} to {to}
          {isLost && ", lost"}:{" "}
        </span>
        <span>{text}</span>
        {entries.map((entry) => (
          <Chip key={entry.id} entry={entry} />
        ))}
      </p>
      <span class="shaft" aria-hidden="true" />
    </div>
  );
}
