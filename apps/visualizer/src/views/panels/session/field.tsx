/** Edits a field's value in place. Enter or leaving the input saves it. */
import type { JsonValue } from "@session-mesh/core";
import { useState } from "preact/hooks";

interface Properties {
  readonly value: string | number | undefined;
  readonly label: string;
  /** Whether another node has something else there. */
  readonly differs: boolean;
  /** The colour of the side that wrote the value. */
  readonly tint?: string | undefined;
  /** Null deletes the field. */
  readonly write: (value: JsonValue) => void;
}

export function Field({ value, label, differs, tint, write }: Properties): preact.JSX.Element {
  // Incoming changes must not overwrite the visitor's typing.
  const [draft, setDraft] = useState<string>();
  const shown = String(value ?? "");
  const commit = (): void => {
    setDraft(undefined);
    if (draft === undefined || draft === shown) return;
    const isNumber = typeof value === "number" && draft !== "" && !Number.isNaN(Number(draft));
    write(draft === "" ? null : isNumber ? Number(draft) : draft);
  };
  return (
    <input
      class={tint ? "field tinted" : "field"}
      style={{ "--tint": tint }}
      aria-label={label}
      title="Type a new value, and press Enter"
      data-differs={differs}
      placeholder="–"
      value={draft ?? shown}
      onInput={(event) => setDraft(event.currentTarget.value)}
      onBlur={commit}
      onKeyDown={(event) => {
        if (event.key === "Enter") commit();
        if (event.key === "Escape") setDraft(undefined);
      }}
    />
  );
}
