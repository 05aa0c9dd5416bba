/**
 * The menu of one node: its actions, its links, and how its peers see it. Keyboard users cut links
 * here.
 */
import { useEffect, useRef } from "preact/hooks";
import type { NodeViewModel } from "../../../model/view-model.js";
import type { Action } from "../../../sources/source.js";
import type { Player } from "../../../player.js";
import { isCutLink } from "../../../model/sides.js";

/** The actions on a single node, with their labels and conditions. */
const NODE_ACTIONS: readonly {
  readonly action: Extract<Action, { node: string }>["do"] &
    ("kill" | "start" | "pause" | "resume" | "deploy");
  readonly text: string;
  readonly when: readonly NodeViewModel["state"][];
}[] = [
  { action: "pause", text: "Pause", when: ["running", "draining"] },
  { action: "resume", text: "Resume", when: ["paused"] },
  { action: "deploy", text: "Deploy", when: ["running"] },
  { action: "kill", text: "Kill", when: ["running", "draining", "paused"] },
  { action: "start", text: "Start", when: ["down"] },
];

/** The clock offsets that the visitor can choose. */
const CLOCKS_MS = [-30_000, 0, 30_000];

interface Properties {
  readonly player: Player;
  readonly node: NodeViewModel;
  /** The side of the node on which the menu opens. */
  readonly isLeft: boolean;
  readonly close: () => void;
}

export function NodeMenu({ player, node, isLeft, close }: Properties): preact.JSX.Element {
  const element = useRef<HTMLDivElement>(null);
  const { actions } = player.source;
  useEffect(() => {
    element.current?.querySelector<HTMLElement>(".row button")?.focus();
    // Restore the keyboard focus.
    return () => document.querySelector<HTMLElement>(`.node[aria-label^="${node.name},"]`)?.focus();
  }, [node.name]);
  useLeaving(close);
  const links = player.viewModel.links.filter(({ a, b }) => a === node.name || b === node.name);
  return (
    <div
      ref={element}
      class="menu"
      role="dialog"
      aria-label={`Node ${node.name}`}
      data-left={isLeft}
    >
      <header>
        <strong>{node.name}</strong>
        <span class="quiet">
          {node.version && `version ${node.version} `}
          <span class="detail">incarnation {node.incarnation}</span>
        </span>
        <button type="button" class="plain" aria-label="Close" onClick={close}>
          ×
        </button>
      </header>
      <div class="row">
        {NODE_ACTIONS.filter(
          ({ action, when }) => actions.has(action) && when.includes(node.state),
        ).map(({ action, text }) => (
          <button
            type="button"
            key={action}
            onClick={() => {
              player.act({ do: action, node: node.name });
              close();
            }}
          >
            {text}
          </button>
        ))}
      </div>
      {actions.has("cut") && (
        <fieldset>
          <legend>Links</legend>
          {links.map((link) => (
            <LinkSwitch key={link.a + link.b} player={player} link={link} node={node.name} />
          ))}
        </fieldset>
      )}
      {actions.has("clock") && <ClockSwitch player={player} node={node.name} />}
    </div>
  );
}

/** Escape or a click outside closes the menu. */
function useLeaving(close: () => void): void {
  useEffect(() => {
    const leave = (event: Event): void => {
      const target = event.target as HTMLElement;
      const isEscape = event instanceof KeyboardEvent && event.key === "Escape";
      const isOutside = event.type === "pointerdown" && !target.closest(".menu, .node");
      if (isEscape || isOutside) close();
    };
    document.addEventListener("keydown", leave);
    document.addEventListener("pointerdown", leave);
    return () => {
      document.removeEventListener("keydown", leave);
      document.removeEventListener("pointerdown", leave);
    };
  });
}

function LinkSwitch(properties: {
  readonly player: Player;
  readonly link: Player["viewModel"]["links"][number];
  readonly node: string;
}): preact.JSX.Element {
  const { player, link, node } = properties;
  const isCut = isCutLink(link);
  return (
    <button
      type="button"
      aria-pressed={isCut}
      onClick={() => player.act({ do: isCut ? "mend" : "cut", a: link.a, b: link.b })}
    >
      {isCut ? "mend" : "cut"} {link.a === node ? link.b : link.a}
    </button>
  );
}

function ClockSwitch(properties: {
  readonly player: Player;
  readonly node: string;
}): preact.JSX.Element {
  const { player, node } = properties;
  return (
    <fieldset>
      <legend>Its clock</legend>
      {CLOCKS_MS.map((aheadMs) => (
        <button
          type="button"
          key={aheadMs}
          onClick={() => player.act({ do: "clock", node, aheadMs })}
        >
          {aheadMs === 0 ? "right" : `${aheadMs > 0 ? "+" : "−"}${Math.abs(aheadMs) / 1000} s`}
        </button>
      ))}
    </fieldset>
  );
}
