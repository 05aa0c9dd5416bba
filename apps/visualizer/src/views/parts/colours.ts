/** One colour while nodes agree, and a fixed colour for each side while they do not. */
import type { ViewModel, SessionViewModel } from "../../model/view-model.js";
import { sidesOf } from "../../model/sides.js";

/** Blue and orange come first: they stay apart with the common kinds of colour blindness. */
const HUES = [245, 60, 330, 110, 20, 290, 200, 85, 355, 135, 265, 40];

/** The strings are made once, because thousands of cells are painted in a frame. */
const PALETTES = {
  light: { whole: "oklch(0.84 0.06 165)", sides: HUES.map((hue) => `oklch(0.77 0.13 ${hue})`) },
  dark: { whole: "oklch(0.72 0.06 165)", sides: HUES.map((hue) => `oklch(0.73 0.13 ${hue})`) },
};

export type Palette = keyof typeof PALETTES;

/** Running nodes that reach one another. */
export interface Side {
  readonly nodes: readonly string[];
  readonly colour: string;
}

/** Colours that are easy to tell apart. */
export function colourAt(index: number, theme: Palette): string {
  return PALETTES[theme].sides[index % HUES.length] as string;
}

/** The backgrounds that stand for equal and for different copies in a legend. */
export function copyColours(theme: Palette): { equal: string; different: string } {
  const { whole, sides } = PALETTES[theme];
  const stripes = `${sides[0]} 33%, ${sides[1]} 33% 67%, ${sides[2]} 67%`;
  return { equal: whole, different: `linear-gradient(90deg, ${stripes})` };
}

/** Blues and greens, far from the red of a failure. Neighbours also differ in lightness. */
const RELEASES = ["0.72 0.13 250", "0.86 0.14 155", "0.7 0.11 200", "0.86 0.07 265"];

/** The colour of an application's first, second or later release, in both themes. */
export function releaseColour(index: number): string {
  return `oklch(${RELEASES[index % RELEASES.length]})`;
}

/** The sides of the network: a single one unless it is partitioned. */
export function colouredSides(viewModel: ViewModel, theme: Palette): Side[] {
  return sidesOf(viewModel).map((nodes, index, all) => ({
    nodes,
    colour: all.length > 1 ? colourAt(index, theme) : PALETTES[theme].whole,
  }));
}

/** The colour of each running node's side. */
export function nodeColours(sides: readonly Side[]): Map<string, string> {
  return new Map(sides.flatMap(({ nodes, colour }) => nodes.map((node) => [node, colour])));
}

/** A colour for each running node that holds the session. Equal copies have equal colours. */
export function coloursOf(
  session: SessionViewModel | undefined,
  nodes: ViewModel["nodes"],
  theme: Palette,
): Map<string, string> {
  const colours = new Map<string, string>();
  if (!session) return colours;
  const versions: (string | undefined)[] = [];
  for (const { name, state } of nodes.values()) {
    if (state === "down") continue;
    const copy = session.copies.get(name);
    if (!versions.includes(copy)) versions.push(copy);
    if (copy === undefined || copy === "destroyed") continue;
    colours.set(
      name,
      session.isDiverged ? colourAt(versions.indexOf(copy), theme) : PALETTES[theme].whole,
    );
  }
  return colours;
}
