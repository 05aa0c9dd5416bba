/** The dark or light theme. It follows the system until the visitor chooses one. */

export type Theme = "light" | "dark";

const KEY = "session-mesh-theme";

/** The theme that the page has. */
export function themeOfPage(): Theme {
  return document.documentElement.dataset["theme"] === "dark" ? "dark" : "light";
}

/** Gives the page a theme; one that was chosen is kept for the next visit. */
export function setTheme(theme: Theme, isChosen: boolean): void {
  if (isChosen) localStorage.setItem(KEY, theme);
  document.documentElement.dataset["theme"] = theme;
}

/** Applies the saved theme, or else the system's, and reports changes. */
export function followTheme(changed: () => void): void {
  const system = window.matchMedia("(prefers-color-scheme: dark)");
  const apply = (): void => {
    const chosen = localStorage.getItem(KEY) ?? (system.matches ? "dark" : "light");
    setTheme(chosen === "dark" ? "dark" : "light", false);
    changed();
  };
  apply();
  system.addEventListener("change", apply);
}
