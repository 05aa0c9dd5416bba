/** A table of a session's fields with their value on each node. Differences are marked. */
import type { JsonValue } from "@session-mesh/core";
import { useState } from "preact/hooks";
import type { CopyLook } from "../../../sources/source.js";
import { attributesOf } from "../../../sources/changes.js";
import { Field } from "./field.js";
import { type SideWrites, tintsOf } from "./tints.js";
import { Value } from "./value.js";

/** Changes fields of the session on a node. */
export type Write = (node: string, patch: Readonly<Record<string, JsonValue>>) => void;

interface Properties {
  readonly columns: readonly CopyLook[];
  readonly sideWrites: readonly SideWrites[];
  /** Undefined for a read-only source. */
  readonly write: Write | undefined;
  readonly stateOf: ((copy: CopyLook) => string | undefined) | undefined;
}

const STATUS: Readonly<Record<CopyLook["status"], string>> = {
  found: "active",
  absent: "not here",
  expired: "expired",
  destroyed: "logged out",
  unreachable: "out of reach",
  hidden: "values are hidden",
  unseen: "values not seen",
  unknown: "unknown",
};

/** One row for each field. */
export function Attributes(properties: Properties): preact.JSX.Element {
  const { columns, sideWrites, write, stateOf } = properties;
  const values = columns.map(attributesOf);
  const keys = [...new Set(values.flatMap((value) => Object.keys(value)))].toSorted();
  const statuses = new Set(columns.map(({ status }) => status));
  const isPlain = statuses.size === 1 && (statuses.has("found") || statuses.has("unseen"));
  return (
    <tbody>
      {!isPlain && (
        <tr>
          <th scope="row">state</th>
          {columns.map((copy) => (
            <td key={copy.node}>{stateOf?.(copy) ?? STATUS[copy.status]}</td>
          ))}
        </tr>
      )}
      {keys.map((key) => {
        const all = values.map((value) => value[key]);
        // Copies with unknown values are not compared.
        const held = all.filter((_, index) => !isUnknown(columns[index]));
        const differs = new Set(held.map((value) => JSON.stringify(value))).size > 1;
        return (
          <tr key={key} data-differs={differs}>
            <th scope="row">
              {key}
              {differs && <span class="hidden"> (differs)</span>}
            </th>
            {columns.map(({ node, status, isPaused }, index) => {
              const value = all[index];
              const tints = tintsOf(sideWrites, { node, key, value });
              return (
                <td key={node}>
                  {write && status === "found" && !isPaused && isText(value) ? (
                    <Field
                      value={value}
                      label={`${key} on ${node}`}
                      differs={differs}
                      tint={tints[0]}
                      write={(changed) => write(node, { [key]: changed })}
                    />
                  ) : (
                    <Value value={value} others={held} tints={tints} />
                  )}
                </td>
              );
            })}
          </tr>
        );
      })}
      {write && <NewField columns={columns} write={write} />}
    </tbody>
  );
}

/** An empty row that adds a field once it has a name and a value. */
function NewField(properties: {
  readonly columns: readonly CopyLook[];
  readonly write: Write;
}): preact.JSX.Element {
  const { columns, write } = properties;
  const [key, setKey] = useState("");
  return (
    <tr class="new-field">
      <th scope="row">
        <input
          class="field"
          aria-label="Name of a new field"
          placeholder="+"
          value={key}
          onInput={(event) => setKey(event.currentTarget.value)}
        />
      </th>
      {columns.map(({ node, status, isPaused }) => (
        <td key={node}>
          {key && status === "found" && !isPaused && (
            <Field
              value={undefined}
              label={`${key} on ${node}`}
              differs={false}
              write={(value) => {
                write(node, { [key]: value });
                setKey("");
              }}
            />
          )}
        </td>
      ))}
    </tr>
  );
}

/** Whether a text field can edit the value. Undefined is a field that this node lacks. */
function isText(value: JsonValue | undefined): value is string | number | undefined {
  return value === undefined || typeof value === "string" || typeof value === "number";
}

function isUnknown(copy: CopyLook | undefined): boolean {
  return ["unreachable", "hidden", "unseen", "unknown"].includes(copy?.status ?? "");
}
