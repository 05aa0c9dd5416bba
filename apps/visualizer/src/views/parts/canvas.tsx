/**
 * A canvas that is sharp on every screen and is drawn at most once a frame.
 */
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import type { Player } from "../../player.js";
import type { Theme } from "../../theme.js";
import type { Size } from "./mesh-layout.js";

/** Draws on a canvas. */
export type Pen = CanvasRenderingContext2D | OffscreenCanvasRenderingContext2D;

/** The drawing context, with its size and colours. */
export interface Paper {
  readonly pen: Pen;
  readonly size: Size;
  readonly theme: Theme;
  /** One of the page's colours (style/theme.css), by its name without `--`. */
  readonly colour: (name: string) => string;
}

interface Properties {
  readonly player: Player;
  readonly draw: (paper: Paper) => void;
  /**
   * Keeps the previous drawing, and redraws together with the text around it. Such a canvas is
   * rendered separately; without a GPU, others are copied in every frame.
   */
  readonly isKept?: boolean;
  readonly onSize?: (size: Size) => void;
}

/** Decorative: all interaction goes through other elements. */
export function Canvas({ player, draw, isKept = false, onSize }: Properties): preact.JSX.Element {
  const element = useRef<HTMLCanvasElement>(null);
  const latest = useRef({ draw, onSize });
  latest.current = { draw, onSize };
  const paintKept = useRef<(() => void) | null>(null);

  useEffect(() => {
    const shown = element.current;
    const canvas = isKept ? shown?.transferControlToOffscreen() : shown;
    const pen = canvas?.getContext("2d") as Pen | undefined;
    if (!shown || !canvas || !pen) return undefined;
    let size: Size = { width: 0, height: 0 };
    const observer = new ResizeObserver(([entry]) => {
      if (!entry) return;
      const { width, height } = entry.contentRect;
      size = { width, height };
      latest.current.onSize?.(size);
      player.tellSoon();
    });
    observer.observe(shown);
    const colours = coloursOfPage(shown, player);
    const paint = (): void => {
      if (size.width === 0) return;
      const density = window.devicePixelRatio;
      const [width, height] = [size.width * density, size.height * density].map(Math.round);
      if (canvas.width !== width) canvas.width = width as number;
      if (canvas.height !== height) canvas.height = height as number;
      pen.setTransform(density, 0, 0, density, 0, 0);
      if (!isKept) pen.clearRect(0, 0, size.width, size.height);
      latest.current.draw({ pen, size, theme: player.theme, colour: colours });
    };
    if (isKept) paintKept.current = paint;
    const stopDrawing = isKept ? undefined : player.onFrame(paint);
    return () => {
      observer.disconnect();
      stopDrawing?.();
    };
  }, [player, isKept]);

  useLayoutEffect(() => paintKept.current?.());
  useEffect(() => player.redraw());
  return <canvas ref={element} aria-hidden="true" />;
}

/** Reads colours once a theme: asking for a computed style in each frame would cost a layout. */
function coloursOfPage(canvas: HTMLCanvasElement, player: Player): Paper["colour"] {
  let theme: Theme | undefined;
  const known = new Map<string, string>();
  return (name) => {
    if (theme !== player.theme) {
      theme = player.theme;
      known.clear();
    }
    let colour = known.get(name);
    if (colour === undefined) {
      colour = getComputedStyle(canvas).getPropertyValue(`--${name}`);
      known.set(name, colour);
    }
    return colour;
  };
}
