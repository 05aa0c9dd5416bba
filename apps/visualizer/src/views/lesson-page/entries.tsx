/** Entries and copies, each in the colour of its writer. */
import {
  areEqual,
  clockText,
  type Copy,
  type Entry,
  entryText,
  textOf,
  writerIdText,
} from "../../lesson/copy.js";
import type { Merge } from "../../lesson/slide.js";

/** Renders the terms between asterisks in bold. */
export function withTerms(text: string): preact.ComponentChildren {
  return text.split("*").map((part, at) => (at % 2 === 0 ? part : <b key={at}>{part}</b>));
}

export function Chip({ entry }: { readonly entry: Entry }): preact.JSX.Element {
  return (
    <span class="entry" data-writer={entry.writer}>
      {entryText(entry)}
    </span>
  );
}

/** An entry with the names of its parts. */
export function Anatomy(properties: {
  readonly entry: Entry;
  readonly marked?: Merge["decidedBy"];
}): preact.JSX.Element {
  const { entry, marked = [] } = properties;
  const { kind, field, value, writer, clock, position = "", writerId } = entry;
  const parts: [Merge["decidedBy"][number], name: string, text: string][] = [
    ["field", "field", field],
    ["value", kind, value],
  ];
  if (kind === "item") {
    parts.push(["position", "position", position], ["id", "writer id", writerIdText(writerId)]);
  } else parts.push(["writer", "writer", writer]);
  if (kind === "value") parts.push(["clock", "clock", clockText(clock)]);
  return (
    <dl class="anatomy" data-writer={writer}>
      {parts.map(([part, name, text]) => (
        <div key={part} data-part={part} data-decides={marked.includes(part)}>
          <dt>{name}</dt>
          <dd>{text}</dd>
        </div>
      ))}
    </dl>
  );
}

/** The copies side by side, and whether they are equal. */
export function Copies({ copies }: { readonly copies: readonly Copy[] }): preact.JSX.Element {
  const isEqual = areEqual(copies);
  return (
    <div class="replicas" data-equal={isEqual}>
      <div class="thirds">
        {copies.map((copy) => (
          <CopyCard key={copy.node} copy={copy} />
        ))}
      </div>
      <p class="equality">{isEqual ? "✓ The copies are equal" : "≠ The copies differ"}</p>
    </div>
  );
}

function CopyCard({ copy }: { readonly copy: Copy }): preact.JSX.Element {
  const { node, entries, lacks, checksum, isLoggedOut } = copy;
  const fields = [...new Set(entries.map(({ field }) => field))];
  const others = Object.keys(copy.value).filter((field) => !fields.includes(field));
  return (
    <section class="replica" aria-label={`The copy on ${node}`}>
      <h3 data-writer={node}>{node}'s copy</h3>
      <ul>
        {isLoggedOut && <li class="tombstone">logged out</li>}
        {fields.map((field) => (
          <FieldRow key={field} copy={copy} field={field} />
        ))}
        {lacks.map((entry) => (
          <li key={entry.id} class="lack" data-writer={entry.writer}>
            lacks {entryText(entry)}
          </li>
        ))}
      </ul>
      {others.length > 0 && <p class="others">not shown: {others.join(", ")}</p>}
      <p class="checksum">checksum {checksum.slice(0, 4)}</p>
    </section>
  );
}

function FieldRow({ copy, field }: { readonly copy: Copy; readonly field: string }) {
  const entries = copy.entries.filter((entry) => entry.field === field);
  const [first] = entries as [Entry];
  const isCounter = first.kind === "total";
  const shown = isCounter ? entries.toSorted((a, b) => a.writer.localeCompare(b.writer)) : entries;
  return (
    <li data-field={field}>
      <span class="field-value">
        <span class="quiet">{field}</span>{" "}
        {shown.map(({ id, writer, value }, at) => (
          <span key={id}>
            {at > 0 && (isCounter ? "+" : " ")}
            <span class="entry" data-writer={writer}>
              {value}
            </span>
          </span>
        ))}
        {isCounter && entries.length > 1 && <b> = {textOf(copy.value[field])}</b>}
      </span>
      {!isCounter && entries.length === 1 && (
        <span class="stamp">
          {first.writer} {clockText(first.clock)}
        </span>
      )}
    </li>
  );
}
